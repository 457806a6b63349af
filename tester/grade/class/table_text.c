/* table_text.c - turns the bytes of a CSV file into text, without a guess.
 * Layer: tester/grade/class. See table_text.h.
 *
 * Nearly any bytes are valid in each of the code pages that Excel uses, so no
 * test can tell them apart, and a wrong one changes people's names. */
#include "tester/grade/class/table_text.h"

#include <iconv.h>
#include <string.h>

#include "base/text.h"
#include "base/text_file.h"
#include "tester/util/advice.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

#define SAVE_AS_UTF8 "in a spreadsheet, save it as \"CSV UTF-8\""

enum {
    GROWTH_MAX = 4, /* bytes of UTF-8 for one byte of any encoding */
    SHOWN_BYTES = 40
};

static bool is_converter(iconv_t converter)
{
    return (intptr_t)converter != -1;
}

/* A suffix such as "//IGNORE" would let iconv() drop characters. */
bool table_text_knows(const char *encoding)
{
    iconv_t converter = iconv_open("UTF-8", encoding);
    if (is_converter(converter)) {
        iconv_close(converter);
    }
    return is_converter(converter) && !strchr(encoding, '/');
}

static bool is_text(struct bytes text)
{
    return !memchr(text.data, '\0', text.size) && is_utf8(text);
}

static bool begins_with(struct bytes raw, const char *mark)
{
    return raw.size >= strlen(mark) &&
           memcmp(raw.data, mark, strlen(mark)) == 0;
}

/* NULL: a line says that the bytes are not text in that encoding. */
static char *converted(const char *path, struct bytes raw, const char *encoding)
{
    size_t left = raw.size, room = GROWTH_MAX * raw.size;
    char *from = (char *)raw.data, *utf8 = lab_xcalloc(room + 1, 1), *to = utf8;
    iconv_t converter = iconv_open("UTF-8", encoding);
    bool is_whole = is_converter(converter) &&
                    iconv(converter, &from, &left, &to, &room) != (size_t)-1 &&
                    iconv(converter, NULL, NULL, &to, &room) != (size_t)-1;
    if (is_converter(converter)) {
        iconv_close(converter);
    }

    struct bytes result = bytes_of(utf8, (size_t)(to - utf8));
    char *text = is_whole && is_text(result) ? text_decode(result, NULL) : NULL;
    if (!text) {
        complain("%s is not a text file in %s; " SAVE_AS_UTF8, path, encoding);
    }
    free(utf8);
    return text;
}

/* What the lines of a file say about its encoding. */
struct survey {
    size_t in_utf8; /* lines of UTF-8 that are not ASCII */
    size_t others;  /* lines that are not UTF-8 */
    size_t first_number;
    char first[SHOWN_BYTES + 1]; /* how the first of those begins, in ASCII */
};

static void survey_line(struct survey *survey, struct bytes line, size_t number)
{
    if (is_text(line)) {
        bool is_ascii = true;
        for (size_t i = 0; i < line.size; i++) {
            is_ascii &= line.data[i] < 0x80;
        }
        survey->in_utf8 += !is_ascii;
    } else if (survey->others++ == 0) {
        survey->first_number = number;
        for (size_t i = 0; i < line.size && i < SHOWN_BYTES; i++) {
            uint8_t byte = line.data[i];
            survey->first[i] = (char)(byte >= ' ' && byte <= '~' ? byte : '?');
        }
    }
}

static struct survey survey_of(struct bytes raw)
{
    struct survey survey = {.others = 0};
    size_t start = 0, number = 1;
    for (size_t end = 0; end <= raw.size; end++) {
        if (end < raw.size && raw.data[end] != '\r' && raw.data[end] != '\n') {
            continue;
        }

        survey_line(&survey, bytes_of(raw.data + start, end - start), number);
        start = end + 1;
        number +=
            !begins_with(bytes_of(raw.data + end, raw.size - end), "\r\n");
    }
    return survey;
}

/* For bytes that are not UTF-8. A code page would garble the rest of a file
 * that is mostly UTF-8, whereas a few lines of a code page may look so by
 * chance. */
static char *from_code_page(struct table_file file, struct bytes raw,
                            bool has_utf8_mark)
{
    struct survey survey = survey_of(raw);
    bool is_binary = memchr(raw.data, '\0', raw.size) != NULL;

    if (!is_binary && (has_utf8_mark || survey.in_utf8 >= survey.others)) {
        complain("%s:%zu: the row '%s' is not UTF-8, although other parts of "
                 "the file are; type that row again, and save the file as "
                 "\"CSV UTF-8\"",
                 file.path, survey.first_number, survey.first);
        return NULL;
    }
    if (!file.encoding) {
        complain(
            "%s:%zu: the row '%s' is not UTF-8%s; save the file as \"CSV "
            "UTF-8\", or name its code page, as in %s",
            file.path, survey.first_number, survey.first,
            is_binary
                ? ", so this is not a text file, or is UTF-16 without its mark"
                : "",
            advice_on(is_binary ? ADVICE_UTF16 : ADVICE_CODE_PAGE));
        return NULL;
    }
    return converted(file.path, raw, file.encoding);
}

static char *from_old_file(struct table_file file, struct bytes raw)
{
    size_t size;
    char *text = text_decode(raw, &size);
    if (is_text(bytes_of(text, size))) {
        return text;
    }

    if (file.encoding) {
        complain("note: %s is read as Windows-1252, as when an earlier release "
                 "graded this batch; %s",
                 file.path, advice_on(ADVICE_REREAD));
    }
    char *result = converted(file.path, bytes_of(text, size), "Windows-1252");
    free(text);
    return result;
}

static char *skimmed(struct bytes raw)
{
    char *decoded = text_decode(raw, NULL), *text = text_as_utf8(decoded);
    free(decoded);
    return text;
}

char *table_text(struct table_file file, bool *is_marked)
{
    char error[1024];
    struct bytes raw;
    if (!text_file_read_raw(file.path, "a CSV file",
                            (size_t)TABLE_MIB_MAX << 20, &raw, error,
                            sizeof(error))) {
        complain("%s", error);
        return NULL;
    }

    bool has_utf8_mark = begins_with(raw, "\xef\xbb\xbf");
    bool has_utf16_mark =
        begins_with(raw, "\xff\xfe") || begins_with(raw, "\xfe\xff");
    *is_marked = has_utf8_mark || has_utf16_mark;

    char *text = is_text(raw)      ? text_decode(raw, NULL)
                 : file.is_skimmed ? skimmed(raw)
                 : file.is_old     ? from_old_file(file, raw)
                 : has_utf16_mark  ? converted(file.path, raw, "UTF-16")
                                   : from_code_page(file, raw, has_utf8_mark);
    free(raw.data);
    return text;
}
