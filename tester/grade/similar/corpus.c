/* corpus.c - the sources of many authors, and which pairs share the most.
 * Layer: tester/grade/similar. See corpus.h. An inverted index leads from each
 * fingerprint to its authors, so pairs that share nothing cost next to nothing.
 */
#include "tester/grade/similar/corpus.h"

#include <stdlib.h>
#include <uthash.h>

#include "base/assert.h"
#include "tester/grade/similar/winnow.h"
#include "tester/util/append.h"

/* Where an author has a fingerprint for the first time. */
struct holder {
    size_t author, use;
};

struct print {
    uint64_t hash;
    bool in_base;
    struct holder *holders;
    size_t holder_count;
    UT_hash_handle hh;
};

struct use {
    const struct print *print;
    const char *file;
    uint32_t first_line, last_line;
    bool repeated; /* the author has it in an earlier place */
};

struct author {
    const char *name;
    enum author_kind kind;
    struct use *uses; /* in the order of the text */
    size_t use_count;
};

struct corpus {
    struct print *prints;
    struct author *authors;
    size_t author_count;
    char **names;
    size_t name_count;
};

struct pair {
    size_t a, b, shared;
};

/* ---- Collecting ---------------------------------------------------------*/

struct corpus *corpus_new(void)
{
    return lab_xcalloc(1, sizeof(struct corpus));
}

void corpus_free(struct corpus *corpus)
{
    while (corpus->prints) {
        struct print *print = corpus->prints;
        HASH_DEL(corpus->prints, print);
        free(print->holders);
        free(print);
    }
    for (size_t i = 0; i < corpus->author_count; i++) {
        free(corpus->authors[i].uses);
    }
    for (size_t i = 0; i < corpus->name_count; i++) {
        free(corpus->names[i]);
    }
    free(corpus->authors);
    free(corpus->names);
    free(corpus);
}

static const char *keep_name(struct corpus *corpus, const char *name)
{
    return *APPEND_TO(corpus->names, corpus->name_count) = lab_xstrdup(name);
}

void corpus_add_author(struct corpus *corpus, const char *name,
                       enum author_kind kind)
{
    struct author author = {.name = keep_name(corpus, name), .kind = kind};
    *APPEND_TO(corpus->authors, corpus->author_count) = author;
}

static struct print *print_of(struct corpus *corpus, uint64_t hash)
{
    struct print *print;
    HASH_FIND(hh, corpus->prints, &hash, sizeof(hash), print);
    if (!print) {
        print = lab_xcalloc(1, sizeof(*print));
        print->hash = hash;
        HASH_ADD(hh, corpus->prints, hash, sizeof(hash), print);
    }
    return print;
}

static void add_use(struct corpus *corpus, const char *file, struct gram gram)
{
    size_t number = corpus->author_count - 1;
    struct author *author = &corpus->authors[number];
    struct print *print = print_of(corpus, gram.hash);
    bool repeated = print->holder_count > 0 &&
                    print->holders[print->holder_count - 1].author == number;
    print->in_base |= author->kind == AUTHOR_BASE;
    if (!repeated) {
        *APPEND_TO(print->holders, print->holder_count) =
            (struct holder){number, author->use_count};
    }
    struct use use = {print, file, gram.first_line, gram.last_line, repeated};
    *APPEND_TO(author->uses, author->use_count) = use;
}

/* Of the base every run counts: next to new code, winnowing picks others. */
void corpus_add_file(struct corpus *corpus, const char *name,
                     struct bytes source)
{
    LAB_ASSERT(corpus->author_count > 0);
    bool base = corpus->authors[corpus->author_count - 1].kind == AUTHOR_BASE;
    const char *file = keep_name(corpus, name);
    size_t count;
    struct gram *grams = winnow(source, base ? 1 : WINNOW_WINDOW, &count);
    for (size_t i = 0; i < count; i++) {
        add_use(corpus, file, grams[i]);
    }
    free(grams);
}

/* ---- One pair -----------------------------------------------------------*/

static bool counts(const struct corpus *corpus, const struct use *use)
{
    size_t holders = use->print->holder_count;
    return !use->repeated && !use->print->in_base &&
           (holders <= CORPUS_IDIOM || holders <= corpus->author_count / 2);
}

/* NULL: the author does not have it. */
static const struct holder *holder_of(const struct print *print, size_t author)
{
    for (size_t i = 0; i < print->holder_count; i++) {
        if (print->holders[i].author == author) {
            return &print->holders[i];
        }
    }
    return NULL;
}

/* How many uses are equal from these on, within their files. */
static size_t common_length(const struct author *a, size_t i,
                            const struct author *b, size_t k)
{
    size_t n = 0;
    while (i + n < a->use_count && k + n < b->use_count &&
           a->uses[i + n].print == b->uses[k + n].print &&
           a->uses[i + n].file == a->uses[i].file &&
           b->uses[k + n].file == b->uses[k].file) {
        n++;
    }
    return n;
}

static struct likeness_side side_of(const struct corpus *corpus, size_t shared,
                                    struct holder from, size_t length)
{
    const struct author *author = &corpus->authors[from.author];
    const struct use *passage = &author->uses[from.use];
    size_t all = 0;
    for (size_t i = 0; i < author->use_count; i++) {
        all += counts(corpus, &author->uses[i]);
    }
    LAB_ASSERT(all >= shared && length > 0);
    return (struct likeness_side){author->name, (int)(100 * shared / all),
                                  passage->file, passage->first_line,
                                  passage[length - 1].last_line};
}

static struct likeness describe(const struct corpus *corpus, struct pair pair)
{
    const struct author *a = &corpus->authors[pair.a];
    const struct author *b = &corpus->authors[pair.b];
    struct holder in_a = {pair.a, 0}, in_b = {pair.b, 0};
    size_t longest = 0;
    for (size_t i = 0; i < a->use_count;) {
        const struct holder *other = holder_of(a->uses[i].print, pair.b);
        size_t length = other && counts(corpus, &a->uses[i])
                            ? common_length(a, i, b, other->use)
                            : 0;
        if (length > longest) {
            longest = length;
            in_a.use = i;
            in_b = *other;
        }
        i += length > 0 ? length : 1;
    }
    return (struct likeness){pair.shared,
                             {side_of(corpus, pair.shared, in_a, longest),
                              side_of(corpus, pair.shared, in_b, longest)}};
}

/* ---- All pairs ----------------------------------------------------------*/

/* For each author, how much it shares with this one. The caller frees it. */
static size_t *shared_with(const struct corpus *corpus,
                           const struct author *author)
{
    size_t *shared = lab_xcalloc(corpus->author_count, sizeof(*shared));
    for (size_t i = 0; i < author->use_count; i++) {
        const struct print *print = author->uses[i].print;
        if (counts(corpus, &author->uses[i])) {
            for (size_t k = 0; k < print->holder_count; k++) {
                shared[print->holders[k].author]++;
            }
        }
    }
    return shared;
}

/* best is sorted, and has one place more than `most`. */
static void insert(struct pair *best, size_t most, struct pair pair)
{
    size_t i = most;
    for (; i > 0 && best[i - 1].shared < pair.shared; i--) {
        best[i] = best[i - 1];
    }
    best[i] = pair;
}

size_t corpus_rank(const struct corpus *corpus, struct likeness *pairs,
                   size_t most)
{
    const struct author *authors = corpus->authors;
    struct pair *best = lab_xcalloc(most + 1, sizeof(*best));
    for (size_t a = 0; a < corpus->author_count; a++) {
        size_t *shared = shared_with(corpus, &authors[a]);
        for (size_t b = a + 1; b < corpus->author_count; b++) {
            if (authors[a].kind == AUTHOR_NEW ||
                authors[b].kind == AUTHOR_NEW) {
                insert(best, most, (struct pair){a, b, shared[b]});
            }
        }
        free(shared);
    }
    size_t count = 0;
    for (; count < most && best[count].shared > 0; count++) {
        pairs[count] = describe(corpus, best[count]);
    }
    free(best);
    return count;
}
