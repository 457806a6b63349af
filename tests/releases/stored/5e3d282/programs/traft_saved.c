/* Read a saved state of traft from standard input, check it, and write it
 * again. With an argument: write the sample. */
#include <assert.h>
#include <stdio.h>

#include "traft/wire.h"

int main(int argc, char **argv)
{
    static uint8_t input[4096];
    struct tr_saved saved = {0};
    struct tr_ballot ballot = {7, 2};
    struct tr_command set = {
        .kind = TR_NUMBER, .op = "set", .key = "x", .number = -5};
    if (argc > 1) {
        saved.voted_for = saved.committer = ballot;
        for (int slot = 0; slot < 4; slot++) {
            tr_records_add(&saved.records,
                           tr_record_new(ballot, slot, 0, &set));
        }
        tb_set(&saved.committed, 3);
    } else {
        size_t size = fread(input, 1, sizeof(input), stdin);
        assert(tr_wire_decode_saved(bytes_of(input, size), &saved));
    }
    assert(saved.voted_for.term == 7 && tb_has(&saved.committed, 3));
    assert(saved.records.count == 4 && saved.records.at[3]->slot == 3);
    assert(tr_command_equal(&saved.records.at[3]->command, &set));
    struct bytes bytes = tr_wire_encode_saved(&saved, 1);
    return fwrite(bytes.data, bytes.size, 1, stdout) != 1;
}
