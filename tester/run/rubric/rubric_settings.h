/* rubric_settings.h - every member that a rubric's file may have.
 * Layer: tester/run/rubric. Thread-safe; nothing blocks.
 *
 * The reader, the hashes, --expand and the warning of a regrade all follow this
 * table. A new setting needs a field in struct item or struct rubric, a row in
 * rubric_settings.c, and the code that obeys it. */
#ifndef TESTER_RUN_RUBRIC_RUBRIC_SETTINGS_H
#define TESTER_RUN_RUBRIC_RUBRIC_SETTINGS_H

#include "tester/run/rubric/rubric.h"

/* A part takes over the values of the top, and a row those of its part. */
enum setting_place { AT_TOP = 1, IN_PART = 2, IN_ROW = 4 };

enum setting_type {
    SETTING_SPECIAL, /* the reader and the writer have code for it */
    SETTING_FLAG,    /* bool */
    SETTING_NUMBER,  /* double */
    SETTING_WHOLE,   /* uint64_t */
    SETTING_WORD,    /* an enum, which indexes `words` */
    SETTING_TEXT,    /* const char * */
    SETTING_TIME,    /* time_t; 0: none */
};

/* These are exceptions, so that a new setting counts everywhere by default. */
enum setting_trait {
    KEEPS_RUNS = 1,      /* a regrade reuses the runs of an item */
    KEEPS_SCORE = 2,     /* a regrade does not warn of a change */
    HASHED_IN_PLACE = 4, /* it has a fixed place in the hash of 0.8 */
    ALWAYS_EXPANDED = 8, /* --expand writes it even if it has its default */
    OPPOSITE_FOR_SCENARIOS = 16, /* a flag whose default is the other there */
    NOT_KEPT = 32,    /* the rubric that a batch keeps lacks its content */
    NEEDS_BUILD = 64, /* after a change, all code must be compiled again */
};

struct setting {
    const char *name; /* NULL ends the table */
    unsigned places;
    enum setting_type type;
    bool of_rubric;      /* its field is in struct rubric, not in struct item */
    size_t offset, size; /* of that field; size 0: it has none */
    double least, most, otherwise;
    const char *const *words;
    const char *otherwise_text;
    unsigned traits;
    /* A bit for each kind of item that obeys it, and their words; 0: all do. */
    unsigned kinds;
    const char *belongs_to;
};

extern const struct setting rubric_settings[];

/* The names that a place allows, between spaces, for the caller to free. */
char *setting_names(enum setting_place place);

/* NULL: the place allows no such member. */
const struct setting *setting_named(const char *name, enum setting_place place);

/* The address of the field. Only the struct that has it must be given. */
void *setting_field(const struct setting *setting, const struct rubric *rubric,
                    const struct item *item);

/* Store a flag, a number or the index of a word in such a field. */
void setting_store(const struct setting *setting, void *field, double number);

/* Store the default for an item of this kind. A special setting has none. */
void setting_reset(const struct setting *setting, void *field,
                   enum item_kind kind);

/* The value of a field, and the default, as a file has them. The caller owns
 * them. NULL: there is none, or the setting is special. */
json_t *setting_value(const struct setting *setting, const void *field);
json_t *setting_default(const struct setting *setting, enum item_kind kind);

/* Does a file mean the default by this value, which may be NULL? */
bool setting_is_default(const struct setting *setting, const json_t *value,
                        enum item_kind kind);

#endif
