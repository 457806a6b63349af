/* packed.inc - lets a correct Paxos send each letter in 7 bits, so that no
 * message contains a value, and a message can be shorter than its value. */
#include "labs/paxos/paxos.h"

/* A final bit of 1 marks the end of the packed form. The caller frees the
 * result. */
static struct bytes repacked(struct bytes in, size_t from_bits, size_t to_bits)
{
    struct bytes out = {lab_xcalloc(2, in.size + 1), 0};
    size_t bits = in.size * from_bits;
    for (bool is_end = from_bits == 7; !is_end;) {
        bits--;
        is_end = in.data[bits / 8] >> bits % 8 & 1;
    }
    for (size_t bit = 0; bit < bits + (from_bits == 7); bit++) {
        if (bit == bits || in.data[bit / from_bits] >> bit % from_bits & 1) {
            out.data[bit / to_bits] |= (uint8_t)(1 << bit % to_bits);
        }
        out.size = bit / to_bits + 1;
    }
    return out;
}
