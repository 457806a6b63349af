/* command.c - encoding and decoding of commands.
 * Layer: tester/cluster/oracle. Stateless. */
#include "tester/cluster/oracle/command.h"

#include <endian.h>
#include <string.h>

#include "base/assert.h"
#include "base/random.h"

#define SALT UINT64_C(0x636f6d6d616e6431)

void put_u64(uint8_t *to, uint64_t value)
{
    value = htole64(value);
    memcpy(to, &value, sizeof(value));
}

uint64_t take_u64(const uint8_t *from)
{
    uint64_t value;
    memcpy(&value, from, sizeof(value));
    return le64toh(value);
}

static uint64_t check_word(uint64_t value)
{
    return random_mix(value ^ SALT);
}

/* Write the bytes from 8 * word on, behind the first 16: letters from a to p,
 * as the random strings of the Go labs are printable. */
static void fill(uint64_t value, size_t word, uint8_t to[8])
{
    uint64_t draws = random_at(value ^ SALT, word);
    put_u64(to, (draws & UINT64_C(0x0f0f0f0f0f0f0f0f)) +
                    UINT64_C(0x6161616161616161));
}

static size_t word_size(size_t size, size_t at)
{
    return size - at < 8 ? size - at : 8;
}

void command_pack_plain(uint64_t value, uint8_t to[COMMAND_BYTES])
{
    put_u64(to, value);
    put_u64(to + 8, check_word(value));
}

struct bytes command_pack(struct command command)
{
    LAB_ASSERT(command.size >= COMMAND_BYTES);
    struct bytes packed = {lab_xmalloc(command.size), command.size};
    command_pack_plain(command.value, packed.data);
    for (size_t i = COMMAND_BYTES; i < command.size; i += 8) {
        uint8_t word[8];
        fill(command.value, i / 8, word);
        memcpy(packed.data + i, word, word_size(command.size, i));
    }
    return packed;
}

bool command_unpack(struct bytes from, struct command *command)
{
    if (from.size < COMMAND_BYTES) {
        return false;
    }
    uint64_t value = take_u64(from.data);
    if (take_u64(from.data + 8) != check_word(value)) {
        return false;
    }
    for (size_t i = COMMAND_BYTES; i < from.size; i += 8) {
        uint8_t word[8];
        fill(value, i / 8, word);
        if (memcmp(from.data + i, word, word_size(from.size, i)) != 0) {
            return false;
        }
    }
    *command = (struct command){value, from.size};
    return true;
}

bool command_next(struct bytes *rest, uint64_t *value)
{
    for (size_t end = COMMAND_BYTES; end <= rest->size; end++) {
        const uint8_t *at = rest->data + end - COMMAND_BYTES;
        if (take_u64(at + 8) == check_word(take_u64(at))) {
            *value = take_u64(at);
            *rest = (struct bytes){rest->data + end, rest->size - end};
            return true;
        }
    }
    return false;
}
