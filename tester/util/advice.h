/* advice.h - tells the user where a setting is given.
 * Layer: tester/util. Nothing blocks.
 *
 * "batch" has an option for each of these settings, whereas "term" has only
 * the files of its course. Code that both commands use asks here, so that its
 * messages fit the command that is running. */
#ifndef TESTER_UTIL_ADVICE_H
#define TESTER_UTIL_ADVICE_H

enum advice {
    ADVICE_DATES,       /* after "add" */
    ADVICE_ZONE,        /* after "as in" */
    ADVICE_CODE_PAGE,   /* likewise */
    ADVICE_UTF16,       /* likewise */
    ADVICE_REREAD,      /* a clause: how an old table gets the encoding */
    ADVICE_THIS_COURSE, /* after "write" */
    ADVICE_NO_RUBRIC,   /* a clause: a course was given as a rubric */
    ADVICE_KEY,         /* before the path of the key that signs reports */
    ADVICE_KINDS
};

/* Call this before any thread starts. */
void advice_fit_to_term(void);

/* Static text. */
const char *advice_on(enum advice what);

#endif
