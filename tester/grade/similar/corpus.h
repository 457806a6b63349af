/* corpus.h - the sources of many authors, and which pairs share the most.
 * Layer: tester/grade/similar; includes base. One thread at a time. */
#ifndef TESTER_GRADE_SIMILAR_CORPUS_H
#define TESTER_GRADE_SIMILAR_CORPUS_H

#include "base/bytes.h"

/* What more than so many authors have, and more than half of all, is idiom. */
enum { CORPUS_IDIOM = 10 };

enum author_kind {
    AUTHOR_NEW,  /* is compared with every other */
    AUTHOR_OLD,  /* is compared with the new ones */
    AUTHOR_BASE, /* what it has counts for nobody */
};

/* One half of a pair. The texts live as long as the corpus. */
struct likeness_side {
    const char *author;
    int percent;      /* of its fingerprints that count are shared */
    const char *file; /* with the lines: the longest common passage */
    uint32_t first_line, last_line;
};

struct likeness {
    size_t shared; /* different fingerprints */
    struct likeness_side sides[2];
};

struct corpus *corpus_new(void);
void corpus_free(struct corpus *corpus);

/* Add an author, and then the files of that author. Nothing is borrowed. */
void corpus_add_author(struct corpus *corpus, const char *name,
                       enum author_kind kind);
void corpus_add_file(struct corpus *corpus, const char *name,
                     struct bytes source);

/* Store the pairs that share the most fingerprints, `most` at most, the first
 * first; return how many. By number, not by share, which padding would lower.
 */
size_t corpus_rank(const struct corpus *corpus, struct likeness *pairs,
                   size_t most);

#endif
