/* job.h - the files of a job, its inputs, and the outputs that it must have.
 * It is a part of mapreduce.c.
 *
 * An input is a list of key=value. The result of a key is the count and a
 * checksum of its values. */
#ifndef LABS_MAPREDUCE_JOB_H
#define LABS_MAPREDUCE_JOB_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "labapi/test.h"
#include "labs/mapreduce/mapreduce.h"

enum { WORD_BYTES = 32, WORDS_USUAL = 24, WORDS_MAX = 1200 };

static struct job job;
static struct entry {
    char text[WORD_BYTES];
    int partition;
    uint64_t count, checksum;
} words[WORDS_MAX];
static int word_count;
static bool is_plain; /* keys, values and results are short and unlike */

/* ---- Files ---------------------------------------------------------------*/

/* Never freed: a writer keeps its file when that is renamed or replaced. */
static struct inode {
    struct inode *next;
    char *name; /* NULL: it was replaced */
    struct bytes data;
} *inodes;

static struct inode *find(const char *name)
{
    struct inode *inode = inodes;
    while (inode &&
           (!inode->name || strcmp(inode->name, name ? name : "") != 0)) {
        inode = inode->next;
    }
    return inode;
}

static struct inode *create(const char *name)
{
    struct inode *inode = find(name);
    if (!inode) {
        inode = lab_xcalloc(1, sizeof(*inode));
        *inode = (struct inode){inodes, lab_xstrdup(name ? name : ""), {0}};
        inodes = inode;
    }
    return inode;
}

static void fill(struct inode *inode, const void *data, size_t size)
{
    bytes_free(&inode->data);
    inode->data = bytes_copy(bytes_of(data, size));
}

/* ---- The right output ----------------------------------------------------*/

static uint64_t weight_of(const char *value)
{
    return (uint64_t)partition_of(value ? value : "", 1000003);
}

/* Half of the results have the greatest length. */
static void format_result(char *text, uint64_t count, uint64_t checksum)
{
    int size = snprintf(text, WORD_BYTES, "%u-%u", (unsigned)count,
                        (unsigned)checksum);
    for (; !is_plain && checksum % 2 == 1 && size < WORD_BYTES - 1; size++) {
        memcpy(text + size, "z", 2);
    }
}

static bool has_line(struct bytes data, const char *line)
{
    size_t size = strlen(line);
    for (size_t at = 0; at + size <= data.size;) {
        if (memcmp(data.data + at, line, size) == 0) {
            return true;
        }
        const uint8_t *end = memchr(data.data + at, '\n', data.size - at);
        at = end ? (size_t)(end - data.data) + 1 : data.size;
    }
    return false;
}

/* The file in which flaw_of_output() has found a flaw. */
static char flawed_file[WORD_BYTES];

/* NULL: nothing. The text lasts until the next call. */
static const char *flaw_of_output(void)
{
    static char flaw[256];
    for (int r = 0; r < job.reduces; r++) {
        char *name = flawed_file, result[WORD_BYTES], line[3 * WORD_BYTES];
        size_t size = 0;
        snprintf(name, WORD_BYTES, "out-%d", r);
        struct inode *output = find(name);
        if (!output) {
            snprintf(flaw, sizeof(flaw), "there is no file %s", name);
            return flaw;
        }
        for (int i = 0; i < word_count; i++) {
            if (words[i].partition != r || words[i].count == 0) {
                continue;
            }
            format_result(result, words[i].count, words[i].checksum);
            size += (size_t)snprintf(line, sizeof(line), "%.31s %s\n",
                                     words[i].text, result);
            if (!has_line(output->data, line)) {
                snprintf(flaw, sizeof(flaw),
                         "%s, of %zu bytes, lacks the line \"%.31s %s\"", name,
                         output->data.size, words[i].text, result);
                return flaw;
            }
        }
        if (size != output->data.size) {
            snprintf(flaw, sizeof(flaw), "%s has %zu bytes too many", name,
                     output->data.size - size);
            return flaw;
        }
    }
    return NULL;
}

/* ---- Jobs ----------------------------------------------------------------*/

static char any_letter(struct cluster *c)
{
    static const char letters[] = "abcdefghijklmnopqrstuvwxyz"
                                  "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789---";
    return letters[lab_random(c, sizeof(letters) - 1)];
}

/* The smallest and the largest size are the most likely. */
static int any_size(struct cluster *c, int most)
{
    uint64_t kind = lab_random(c, 4);
    return kind == 0   ? 1
           : kind == 1 ? 1 + (int)lab_random(c, (uint64_t)most)
                       : most;
}

static void draw_text(struct cluster *c, char *text)
{
    int size = !is_plain && lab_random(c, 2) ? any_size(c, WORD_BYTES - 1)
                                             : 2 + (int)lab_random(c, 5);
    for (int i = 0; i < size; i++) {
        text[i] = any_letter(c);
    }
    text[size] = '\0';
}

/* Turn a key into one that a careless comparison takes for the same. */
static void vary(struct cluster *c, char *text)
{
    size_t size = strlen(text), at = lab_random(c, size);
    uint64_t kind = lab_random(c, 4);
    if (kind == 0 && size < WORD_BYTES - 1) {
        text[size] = any_letter(c);
        text[size + 1] = '\0';
    } else if (kind == 1) {
        text[at + 1] = '\0';
    } else if (kind == 2 && text[at] >= 'A') {
        text[at] ^= 'a' - 'A';
    } else {
        text[size - 1] = any_letter(c);
    }
}

static bool is_new_word(int number)
{
    int i = 0;
    while (strcmp(words[i].text, words[number].text) != 0) {
        i++;
    }
    return i == number;
}

/* Word i is in partition i % filled, so only that many reduce tasks have keys.
 * Many resemble the previous word of their partition. */
static void draw_words(struct cluster *c, int count, int filled)
{
    enum { VARIATIONS_MOST = 100 };
    word_count = count;
    for (int i = 0; i < count; i++) {
        struct entry *word = &words[i];
        int variations =
            !is_plain && i >= filled && lab_random(c, 2) ? VARIATIONS_MOST : 0;
        do {
            if (variations-- > 0) {
                memcpy(word->text, words[i - filled].text, WORD_BYTES);
                vary(c, word->text);
            } else {
                draw_text(c, word->text);
                word->text[0] = is_plain ? (char)('a' + i) : word->text[0];
            }
            word->partition = partition_of(word->text, job.reduces);
        } while (word->partition != i % filled || !is_new_word(i));
    }
}

/* The application's Map depends on the input's name as well as on its data. */
static void tag_value(char *value, const char *name)
{
    if (strlen(value) > 1) {
        value[0] = (char)('a' + partition_of(name, 26));
    }
}

/* The first `every` pairs have the words 0, 1, ... Half of the others have word
 * 0, and many repeat a value. */
static void make_input(struct cluster *c, int number, int pairs, int every)
{
    static const char separators[] = {' ', '\n', '\0'};
    char name[WORD_BYTES], value[WORD_BYTES] = "1";
    char *text = lab_xmalloc((size_t)pairs * 2 * WORD_BYTES + 1), *end = text;
    snprintf(name, sizeof(name), "in-%d", number);
    for (int k = 0; k < pairs; k++) {
        int any = (int)lab_random(c, (uint64_t)word_count);
        struct entry *word = &words[k < every ? k : lab_random(c, 2) ? any : 0];
        if (lab_random(c, 2)) {
            draw_text(c, value);
        }
        end += sprintf(end, "%s=%s", word->text, value);
        *end++ = separators[is_plain ? 0 : lab_random(c, sizeof(separators))];
        tag_value(value, name);
        word->count++;
        word->checksum += weight_of(value);
    }
    fill(create(name), text, (size_t)(end - text));
    free(text);
}

/* A job for the tests that are not about the data. The first input has every
 * word, and the last of several is empty. */
static void make_job(struct cluster *c, int maps, int reduces)
{
    enum { PAIRS = 30 };
    job = (struct job){maps, reduces};
    is_plain = true;
    draw_words(c, WORDS_USUAL, reduces);
    for (int m = 0; m < maps; m++) {
        make_input(c, m, m == 0 || m < maps - 1 ? PAIRS : 0,
                   m == 0 ? WORDS_USUAL : 0);
    }
}

/* ---- Kinds of job --------------------------------------------------------*/

static void usual_job(struct cluster *c)
{
    int reduces = 3 + (int)lab_random(c, 2);
    make_job(c, 5 + (int)lab_random(c, 3), reduces);
}

/* Any input may be empty, or all of them. */
static void any_job(struct cluster *c)
{
    enum { PAIRS_MOST = 60 };
    job.maps = any_size(c, JOB_TASKS_MAX);
    job.reduces = any_size(c, JOB_TASKS_MAX);
    draw_words(c, 2 * WORDS_USUAL, any_size(c, job.reduces));
    int most = lab_random(c, 8) == 0 ? 0 : PAIRS_MOST;
    for (int m = 0; m < job.maps; m++) {
        int pairs = lab_random(c, 4) == 0 ? 0 : any_size(c, PAIRS_MOST);
        make_input(c, m, pairs < most ? pairs : most, 0);
    }
}

static void large_job(struct cluster *c)
{
    enum { PAIRS = 2500 };
    job.maps = 1 + (int)lab_random(c, 2);
    job.reduces = 1 + (int)lab_random(c, 2);
    draw_words(c, WORDS_MAX, job.reduces);
    for (int m = 0; m < job.maps; m++) {
        make_input(c, m, PAIRS, m == 0 ? WORDS_MAX : 0);
    }
}

#endif
