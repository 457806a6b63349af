/* streams.c - std::ios_base::sync_with_stdio(), as C++ plug-ins see it.
 * Layer: raftapi. Their linker options rename it. The real function would give
 * the streams buffers that are never freed, and that threads cannot share. */

bool sync_with_stdio(bool sync) __asm__(
    "__wrap__ZNSt8ios_base15sync_with_stdioEb");

/* Returns the former setting. */
bool sync_with_stdio(bool)
{
    return true;
}
