/* reader.h - reads the members of a rubric, and names each mistake by its path.
 * Layer: tester/run/rubric, internal to rubric_read.c. Only the first mistake
 * is kept, so these functions go on with `otherwise` where a value is wrong.
 * What they return is borrowed from the document. */
#ifndef TESTER_RUN_RUBRIC_READER_H
#define TESTER_RUN_RUBRIC_READER_H

#include "tester/run/rubric/rubric_settings.h"

struct reader {
    struct rubric *rubric;
    const char *file;
    const char *place; /* of the rubric in a course's file; NULL: it is none */
    bool lenient, failed;
    const json_t *parts;
    size_t part;    /* the number of the one that is being read */
    bool has_total; /* that part has, so points are only weights */
    json_t *object; /* whose members are being read, */
    char path[160]; /* and where it is: ".parts[1].tests[0]" */
};

[[gnu::format(printf, 3, 4)]] void
reader_wrong(struct reader *r, const char *member, const char *format, ...);

/* Begin an object, and refuse the members that its place does not allow. */
void reader_enter(struct reader *r, json_t *object, enum setting_place place);

double reader_number(struct reader *r, const char *member, double least,
                     double most, double otherwise);
uint64_t reader_whole(struct reader *r, const char *member, double least,
                      double most, uint64_t otherwise);
bool reader_flag(struct reader *r, const char *member, bool otherwise);
const char *reader_text(struct reader *r, const char *member,
                        const char *otherwise);
const json_t *reader_list(struct reader *r, const char *member);

/* One string stands for a list of it. NULL if it is wrong. */
const json_t *reader_strings(struct reader *r, const char *member);

/* The "name" of a part, and that of an item. */
const char *reader_part_name(struct reader *r);
const char *reader_name(struct reader *r, const char *otherwise);

/* Read a setting that the object has into its field. */
void reader_value(struct reader *r, const struct setting *setting, void *field);

#endif
