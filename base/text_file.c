/* text_file.c - reads text as editors, shells and spreadsheets save it.
 * Layer: base. See text_file.h. It does not use iconv, which loads its
 * converters from files that a sandboxed process cannot open. */
#include "base/text_file.h"

#include <errno.h>
#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/text.h"

enum { KIB = 1024, MIB = 1024 * 1024, REPLACEMENT = 0xfffd };

/* ---- Encodings -----------------------------------------------------------*/

struct encoding {
    size_t width; /* of a code unit, in bytes */
    bool big_endian;
};

static uint32_t unit_at(const uint8_t *at, struct encoding encoding)
{
    uint32_t unit = 0;
    for (size_t i = 0; i < encoding.width; i++) {
        unit = unit << 8 | at[encoding.big_endian ? i : encoding.width - 1 - i];
    }
    return unit;
}

/* Without a mark, UTF-16 is evident if most of its first units are ASCII, and
 * none is a control character. Text in other encodings has no zero bytes. */
static bool is_unmarked_utf16(struct bytes raw, struct encoding encoding)
{
    size_t units = raw.size / 2 < KIB ? raw.size / 2 : KIB, ascii = 0;
    for (size_t i = 0; i < units; i++) {
        uint32_t unit = unit_at(raw.data + 2 * i, encoding);
        if (unit < ' ' && (unit < '\t' || unit > '\r')) {
            return false;
        }
        ascii += unit < 0x7f;
    }
    return raw.size % 2 == 0 && 2 * ascii > units;
}

static struct encoding encoding_of(struct bytes raw)
{
    /* UTF-32 comes first: its little-endian mark begins like UTF-16's. */
    static const struct encoding wide[] = {
        {4, false}, {4, true}, {2, false}, {2, true}};
    for (size_t i = 0; i < countof(wide); i++) {
        if (raw.size >= wide[i].width &&
            (unit_at(raw.data, wide[i]) == 0xfeff ||
             (wide[i].width == 2 && is_unmarked_utf16(raw, wide[i])))) {
            return wide[i];
        }
    }
    return (struct encoding){1, false};
}

/* Decode the character at *at, and advance past it. */
static uint32_t next_character(struct bytes raw, struct encoding encoding,
                               size_t *at)
{
    if (raw.size - *at < encoding.width) {
        *at = raw.size;
        return REPLACEMENT;
    }
    uint32_t code = unit_at(raw.data + *at, encoding);
    *at += encoding.width;
    if (encoding.width == 2 && code >> 10 == 0xd800 >> 10 &&
        raw.size - *at >= 2) {
        uint32_t low = unit_at(raw.data + *at, encoding);
        if (low >> 10 == 0xdc00 >> 10) {
            *at += 2;
            return 0x10000 + ((code & 0x3ff) << 10 | (low & 0x3ff));
        }
    }
    return code > 0x10ffff || code >> 11 == 0xd800 >> 11 ? REPLACEMENT : code;
}

/* Write raw as UTF-8 and return the size; only measure it if `to` is NULL. */
static size_t to_utf8(struct bytes raw, struct encoding encoding, char *to)
{
    static const uint8_t lead[] = {0, 0xc0, 0xe0, 0xf0};
    size_t size = 0;
    for (size_t at = 0; at < raw.size;) {
        uint32_t code = next_character(raw, encoding, &at);
        size_t more = (size_t)(code > 0x7f) + (code > 0x7ff) + (code > 0xffff);
        if (to) {
            for (size_t i = more; i > 0; i--, code >>= 6) {
                to[size + i] = (char)(0x80 | (code & 0x3f));
            }
            to[size] = (char)(lead[more] | code);
        }
        size += more + 1;
    }
    return size;
}

/* Drop the byte order mark, unify the line ends and add the final zero. */
static char *normalized(char *text, size_t length, size_t *size)
{
    const char *from = text, *end = text + length;
    char *to = text;
    while (end - from >= 3 && memcmp(from, "\xef\xbb\xbf", 3) == 0) {
        from += 3;
    }
    while (from < end) {
        const char *cr = memchr(from, '\r', (size_t)(end - from));
        size_t run = (size_t)((cr ? cr : end) - from);
        if (to != from) {
            memmove(to, from, run);
        }
        to += run;
        from += run;
        if (cr) {
            from += from + 1 < end && from[1] == '\n' ? 2 : 1;
            *to++ = '\n';
        }
    }
    *to = '\0';
    if (size) {
        *size = (size_t)(to - text);
    }
    return text;
}

/* Like text_decode(), but NULL if `allocate` fails. */
static char *decoded(struct bytes raw, size_t *size, void *(*allocate)(size_t))
{
    struct encoding encoding = encoding_of(raw);
    size_t length =
        encoding.width > 1 ? to_utf8(raw, encoding, NULL) : raw.size;
    char *text = allocate(length + 1);
    if (!text) {
        return NULL;
    }
    if (encoding.width > 1) {
        to_utf8(raw, encoding, text);
    } else if (length > 0) {
        memcpy(text, raw.data, length);
    }
    return normalized(text, length, size);
}

char *text_decode(struct bytes raw, size_t *size)
{
    return decoded(raw, size, lab_xmalloc);
}

char *text_as_utf8(const char *text)
{
    /* From 0xa0 on, Windows-1252 agrees with Unicode. */
    static const uint16_t from_0x80[] = {
        0x20ac, 0xfffd, 0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021,
        0x02c6, 0x2030, 0x0160, 0x2039, 0x0152, 0xfffd, 0x017d, 0xfffd,
        0xfffd, 0x2018, 0x2019, 0x201c, 0x201d, 0x2022, 0x2013, 0x2014,
        0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0xfffd, 0x017e, 0x0178};
    const uint8_t *at = (const uint8_t *)text, *end = at + strlen(text);
    char *copy = lab_xmalloc(3 * strlen(text) + 1), *to = copy;
    while (at < end) {
        size_t size = utf8_character(at, (size_t)(end - at));
        if (size > 0) {
            memcpy(to, at, size);
            to += size;
            at += size;
        } else {
            uint16_t code = *at < 0xa0 ? from_0x80[*at - 0x80] : *at;
            uint8_t unit[] = {(uint8_t)code, (uint8_t)(code >> 8)};
            char character[4];
            size = to_utf8(bytes_of(unit, 2), (struct encoding){.width = 2},
                           character);
            memcpy(to, character, size);
            to += size;
            at++;
        }
    }
    *to = '\0';
    return copy;
}

size_t text_trim_lines(char *text, size_t size)
{
    size_t kept = 0;
    for (size_t i = 0; i <= size; i++) {
        if (i == size || text[i] == '\n') {
            while (kept > 0 &&
                   (text[kept - 1] == ' ' || text[kept - 1] == '\t')) {
                kept--;
            }
        }
        text[kept++] = text[i];
    }
    return kept - 1;
}

/* ---- Files ---------------------------------------------------------------*/

/* Read to the end, leaving room for a final zero. Returns 0 or an errno value,
 * which is EFBIG past the limit. The caller frees *raw in either case. */
static int read_within(FILE *file, size_t limit, struct bytes *raw)
{
    struct stat about;
    size_t room = (size_t)64 * KIB;
    if (fstat(fileno(file), &about) == 0 && S_ISREG(about.st_mode)) {
        if ((uintmax_t)about.st_size > limit) {
            return EFBIG;
        }
        room = (size_t)about.st_size + 1;
    }
    for (;; room *= 2) {
        room = room > limit ? limit + 1 : room;
        uint8_t *larger = realloc(raw->data, room);
        if (!larger) {
            return ENOMEM;
        }
        raw->data = larger;
        raw->size += fread(larger + raw->size, 1, room - raw->size, file);
        if (raw->size > limit) {
            return EFBIG;
        }
        if (raw->size < room) {
            return ferror(file) ? errno : 0;
        }
    }
}

static void explain(int problem, const char *name, const char *kind,
                    size_t limit, char *error, size_t error_bytes)
{
    size_t unit = limit % MIB == 0 ? MIB : limit % KIB == 0 ? KIB : 1;
    const char *units = unit == MIB ? "MiB" : unit == KIB ? "KiB" : "bytes";
    if (problem == EFBIG) {
        snprintf(error, error_bytes,
                 "%s: the file is larger than %zu %s, the limit for %s", name,
                 limit / unit, units, kind);
    } else if (problem == ENOMEM) {
        snprintf(error, error_bytes,
                 "%s: there is not enough memory to read the file (the limit "
                 "for %s is %zu %s)",
                 name, kind, limit / unit, units);
    } else {
        snprintf(error, error_bytes, "%s: %s", name, strerror(problem));
    }
}

static const char *name_of(const char *path)
{
    return strcmp(path, "-") == 0 ? "stdin" : path;
}

bool text_file_read_raw(const char *path, const char *kind, size_t limit_bytes,
                        struct bytes *raw, char *error, size_t error_bytes)
{
    bool is_stdin = strcmp(path, "-") == 0;
    FILE *file = is_stdin ? stdin : fopen(path, "re");
    *raw = (struct bytes){NULL, 0};
    int problem = file ? read_within(file, limit_bytes, raw) : errno;
    if (file && !is_stdin) {
        fclose(file);
    }

    if (problem == 0 && raw->data) {
        return true;
    }
    free(raw->data);
    *raw = (struct bytes){NULL, 0};
    explain(problem, name_of(path), kind, limit_bytes, error, error_bytes);
    return false;
}

char *text_file_read(const char *path, const char *kind, size_t limit_bytes,
                     size_t *size, char *error, size_t error_bytes)
{
    struct bytes raw;
    if (!text_file_read_raw(path, kind, limit_bytes, &raw, error,
                            error_bytes)) {
        return NULL;
    }
    if (encoding_of(raw).width == 1) {
        return normalized((char *)raw.data, raw.size, size); /* no copy */
    }
    char *text = decoded(raw, size, malloc);
    free(raw.data);
    if (!text) {
        explain(ENOMEM, name_of(path), kind, limit_bytes, error, error_bytes);
    }
    return text;
}
