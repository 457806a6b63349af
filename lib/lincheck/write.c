/* write.c - histories as JSON, one operation per line.
 * Layer: lincheck. Without a JSON library: the same bytes for the same history,
 * and as fast as the disk. Withdrawn operations are left out. */
#include <inttypes.h>
#include <string.h>

#include "base/assert.h"
#include "base/text.h"
#include "lincheck/model.h"
#include "lincheck/read.h"

/* ---- Bytes ---------------------------------------------------------------*/

static void write_hex(struct bytes bytes, FILE *to)
{
    static const char digits[] = "0123456789abcdef";
    fputs("{\"hex\": \"", to);
    for (size_t i = 0; i < bytes.size; i++) {
        putc(digits[bytes.data[i] >> 4], to);
        putc(digits[bytes.data[i] & 15], to);
    }
    fputs("\"}", to);
}

static bool needs_escape(uint8_t c)
{
    return c < ' ' || c == '"' || c == '\\' || c == 0x7f;
}

static void write_text(struct bytes text, FILE *to)
{
    putc('"', to);
    for (size_t i = 0, next; i < text.size; i = next) {
        for (next = i; next < text.size && !needs_escape(text.data[next]);) {
            next++;
        }
        fwrite(text.data + i, 1, next - i, to);
        if (next == text.size) {
            break;
        }
        uint8_t c = text.data[next++];
        if (c == '"' || c == '\\') {
            fprintf(to, "\\%c", c);
        } else if (c == '\n') {
            fputs("\\n", to);
        } else {
            fprintf(to, "\\u%04x", c);
        }
    }
    putc('"', to);
}

static void write_value(struct values *values, const char *name,
                        uint32_t number, FILE *to)
{
    fprintf(to, ", \"%s\": ", name);
    if (number == VALUE_NIL) {
        fputs("null", to);
        return;
    }
    struct bytes bytes = values_bytes(values, number);
    if (is_utf8(bytes)) {
        write_text(bytes, to);
    } else {
        write_hex(bytes, to);
    }
}

/* ---- Operations ----------------------------------------------------------*/

/* Many JSON parsers do not read integers above INT64_MAX. */
static void write_version(uint64_t version, FILE *to)
{
    const char *quote = version > INT64_MAX ? "\"" : "";
    fprintf(to, ", \"version\": %s%" PRIu64 "%s", quote, version, quote);
}

static void write_op(const struct lin_history *history, const struct lin_op *op,
                     FILE *to)
{
    static const char *const outcomes[] = {
        [LIN_MISMATCH] = "mismatch",
        [LIN_MAYBE] = "maybe",
    };
    struct values *values = history->values;
    const struct lin_signature *signature = signature_of(history->model, op);
    bool is_open = op->ret == LIN_OPEN;
    fputs("{\"client\": ", to);
    if (op->client_name != VALUE_NIL &&
        is_utf8(values_bytes(values, op->client_name))) {
        write_text(values_bytes(values, op->client_name), to);
    } else {
        fprintf(to, "%" PRIu32, op->client);
    }
    fprintf(to, ", \"call\": %" PRId64, op->call);
    if (!is_open) {
        fprintf(to, ", \"return\": %" PRId64, op->ret);
    }
    fprintf(to, ", \"f\": \"%s\"", signature->name);
    if (history->model->needs_key || op->key != VALUE_EMPTY) {
        write_value(values, "key", op->key, to);
    }
    if (signature->takes == LIN_CHANGE) {
        write_value(values, "expected", op->expected, to);
    }
    if (signature->takes || (signature->returns && !is_open)) {
        write_value(values, "value", op->value, to);
        if (history->model == &lin_versioned) {
            write_version(op->version, to);
        }
    }
    if (!is_open && op->outcome != LIN_OK && signature->has_outcomes) {
        fprintf(to, ", \"outcome\": \"%s\"", outcomes[op->outcome]);
    }
    fputs("}\n", to);
}

bool lin_write(const struct lin_history *history, FILE *to)
{
    fprintf(to, "{\"history\": \"raftlab\", \"version\": 1, \"model\": \"%s\"",
            lin_model_name(history->model));
    if (history->has_initial) {
        write_value(history->values, "initial", history->initial, to);
    }
    fputs("}\n", to);
    for (size_t i = 0; i < history->count && !ferror(to); i++) {
        if (!history->ops[i].withdrawn) {
            write_op(history, &history->ops[i], to);
        }
    }
    /* After an error, flushing the rest of the buffer would fail as well. */
    return !ferror(to) && fflush(to) == 0;
}
