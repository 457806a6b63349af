/* Read a raftcore message from standard input, check it, and write it again.
 * With an argument: write the sample. */
#include <assert.h>
#include <stdio.h>

#include "raftcore/raftcore.h"

int main(int argc, char **argv)
{
    static uint8_t input[4096];
    struct rc_message m = {.type = RC_MSG_APP,
                           .to = 2,
                           .from = 1,
                           .term = 7,
                           .log_term = 6,
                           .index = 1ull << 40,
                           .commit = 9};
    struct rc_entry entry = {7, m.index + 1,
                             rc_payload_of(rc_bytes_of("a\0b", 3))};
    if (argc > 1) {
        m.entries = (struct rc_entries){.at = &entry, .count = 1};
        m.extra = RC_EXTRA(.vote = 3, .reject_hint = 4);
    } else {
        size_t size = fread(input, 1, sizeof(input), stdin);
        m = (struct rc_message){0};
        assert(rc_wire_decode_message(rc_bytes_of(input, size), &m) == RC_OK);
    }
    assert(m.type == RC_MSG_APP && m.to == 2 && m.term == 7 && m.commit == 9);
    assert(m.entries.count == 1 && m.entries.at[0].index == entry.index);
    assert(rc_extra(&m)->vote == 3 && rc_extra(&m)->reject_hint == 4);
    struct rc_bytes bytes = rc_wire_encode_message(&m);
    return fwrite(bytes.data, bytes.size, 1, stdout) != 1;
}
