/* race_build.h - what a build for --race adds to raftapi.h, which includes it.
 * Layer: raftapi; public to labs, but there is nothing here to call. */
#ifndef RAFTLAB_RACE_BUILD_H
#define RAFTLAB_RACE_BUILD_H

#include "raftapi/raftapi.h"

#ifdef RAFTLAB_RACE

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Marks that tell the tester what the compiler checks (sim/plugin.h) --*/

/* Mere symbols, or they would be shown among the solution's variables. */
#define RAFTLAB_RACE_MARK(name) __asm__(".weak " #name "\n.set " #name ", 1")

RAFTLAB_RACE_MARK(raftlab_race_indexes);
#ifdef RAFTLAB_RACE_ARGUMENTS
RAFTLAB_RACE_MARK(raftlab_race_arguments);
#else /* a plug-in with files in C and in C++ may get both marks */
RAFTLAB_RACE_MARK(raftlab_race_no_arguments);
#endif
#if defined(__clang__) && __clang_major__ < 16
RAFTLAB_RACE_MARK(raftlab_race_trailing);
#endif

/* ---- Structs that are passed to our functions, or returned by them -------*/

/* gcc's thread sanitizer reports neither the read in bytes_copy(entry->command)
 * nor the write of its result, but it does report a copy from or to a local
 * variable. These definitions make such copies. They serve only for inlining
 * ("gnu_inline" in gcc's manual), and call the real function by its symbol. */
#if !defined(__clang__) && !defined(__cplusplus)

#define RAFTLAB_RACE_INLINE(type, name, ...)                                   \
    extern type raftlab_race_##name(__VA_ARGS__) __asm__(#name);               \
    extern __inline                                                            \
        __attribute__((gnu_inline, always_inline, artificial)) type            \
        name(__VA_ARGS__)

#define RAFTLAB_RACE_RETURN(call)                                              \
    struct bytes raftlab_result = raftlab_race_##call;                         \
    return raftlab_result

RAFTLAB_RACE_INLINE(struct bytes, bytes_of, const void *raftlab_data,
                    size_t raftlab_size)
{
    RAFTLAB_RACE_RETURN(bytes_of(raftlab_data, raftlab_size));
}

RAFTLAB_RACE_INLINE(struct bytes, bytes_of_text, const char *raftlab_text)
{
    RAFTLAB_RACE_RETURN(bytes_of_text(raftlab_text));
}

RAFTLAB_RACE_INLINE(struct bytes, bytes_copy, struct bytes raftlab_from)
{
    RAFTLAB_RACE_RETURN(bytes_copy(raftlab_from));
}

RAFTLAB_RACE_INLINE(bool, bytes_equal, struct bytes raftlab_a,
                    struct bytes raftlab_b)
{
    return raftlab_race_bytes_equal(raftlab_a, raftlab_b);
}

RAFTLAB_RACE_INLINE(struct bytes, record_pack, struct record_type *raftlab_type,
                    const void *raftlab_record)
{
    RAFTLAB_RACE_RETURN(record_pack(raftlab_type, raftlab_record));
}

RAFTLAB_RACE_INLINE(enum lab_err, record_unpack,
                    struct record_type *raftlab_type, struct bytes raftlab_from,
                    void *raftlab_record)
{
    return raftlab_race_record_unpack(raftlab_type, raftlab_from,
                                      raftlab_record);
}

RAFTLAB_RACE_INLINE(bool, apply_put, struct apply_channel *raftlab_channel,
                    struct apply_msg raftlab_message)
{
    return raftlab_race_apply_put(raftlab_channel, raftlab_message);
}

RAFTLAB_RACE_INLINE(void, persister_save, struct persister *raftlab_persister,
                    struct bytes raftlab_state, struct bytes raftlab_snapshot)
{
    raftlab_race_persister_save(raftlab_persister, raftlab_state,
                                raftlab_snapshot);
}

RAFTLAB_RACE_INLINE(void, persister_save_state,
                    struct persister *raftlab_persister,
                    struct bytes raftlab_state)
{
    raftlab_race_persister_save_state(raftlab_persister, raftlab_state);
}

RAFTLAB_RACE_INLINE(void, persister_save_end,
                    struct persister *raftlab_persister, size_t raftlab_offset,
                    struct bytes raftlab_end)
{
    raftlab_race_persister_save_end(raftlab_persister, raftlab_offset,
                                    raftlab_end);
}

RAFTLAB_RACE_INLINE(void, persister_begin, struct persister *raftlab_persister,
                    struct persister_write raftlab_write)
{
    raftlab_race_persister_begin(raftlab_persister, raftlab_write);
}

RAFTLAB_RACE_INLINE(struct bytes, persister_state,
                    struct persister *raftlab_persister)
{
    RAFTLAB_RACE_RETURN(persister_state(raftlab_persister));
}

RAFTLAB_RACE_INLINE(struct bytes, persister_snapshot,
                    struct persister *raftlab_persister)
{
    RAFTLAB_RACE_RETURN(persister_snapshot(raftlab_persister));
}

#endif

#ifdef __cplusplus
}
#endif

#endif
#endif
