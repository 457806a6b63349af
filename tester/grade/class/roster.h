/* roster.h - the submissions of a class, and the people behind them.
 * Layer: tester/grade/class. Not thread-safe. download.h fills a roster, and
 * matching.h finds its people in a table. */
#ifndef TESTER_GRADE_CLASS_ROSTER_H
#define TESTER_GRADE_CLASS_ROSTER_H

#include <jansson.h>
#include <stddef.h>

/* The order matters to download.c, which tries the last one first. From
 * Gradescope on, the entries are folders; from GitHub on, their names depend on
 * that of the download. */
enum layout {
    LAYOUT_PLAIN,
    LAYOUT_CANVAS,
    LAYOUT_MOODLE,
    LAYOUT_BLACKBOARD,
    LAYOUT_GRADESCOPE,
    LAYOUT_GITHUB,
    LAYOUT_CLASSROOM50,
    LAYOUTS,
};

/* One row of the grades: the work of a person or a team. */
struct student {
    char *name;       /* unique, and fit for the name of a folder */
    char *path;       /* a folder, an archive or a .c file; "": they are lost */
    json_t *standing; /* grade/standing.h */
    char *time;       /* from the download, as written there; or NULL */
    bool is_on_time;  /* as Canvas marks it */
    char *upload;     /* Canvas: the file that feedback answers */
    json_t *facts;    /* which upload this is: resubmissions.h */
    bool is_confirmed; /* the staff have given a time for exactly that one */
};

struct person {
    char *name, *id;         /* either may be "" */
    struct student *student; /* NULL: nothing was handed in */
    json_t *ids;             /* all that are known, by kind: matching.c */
    json_t *standing;        /* what concerns this person alone */
    json_t *known;           /* what identifies them in the whole term: ids.h */
    /* Of a member of a team: the team's standing with what concerns them alone,
     * if that makes a difference; else NULL. */
    json_t *alone;
    char *team;      /* its name in a list of the class; or NULL */
    char *feedback;  /* the name of their own folder of it; or NULL */
    bool is_team;    /* the download names a team, not its members */
    bool is_listed;  /* in the class list or the grade book */
    size_t book_row; /* in the grade book; 0: none */
};

struct roster {
    enum layout layout;
    struct student **students; /* sorted by name once the download is read */
    struct person **people;
    size_t student_count, people_count;
    json_t *index;   /* from keys to people: matching.c */
    bool is_of_term; /* where a batch guesses who is who, a term stops */
    char *scratch;   /* holds what had to be unpacked or joined; or NULL */
};

/* The roster owns the results, which stay where they are. Texts are copied. */
struct student *roster_add_student(struct roster *roster, const char *name,
                                   const char *path);
struct person *roster_add_person(struct roster *roster, struct student *student,
                                 const char *name, const char *id);

/* Make a person, given by number, findable by all that an entry of a deadline
 * knows about them (ids.h). */
void roster_learn(struct roster *roster, size_t person, const json_t *known);

/* Give the people of a submission another one, and free the first. */
void roster_replace(struct roster *roster, struct student *old,
                    struct student *kept);

/* That of the person's submission, if there is one. It is borrowed. */
json_t *roster_standing(const struct person *person);

/* The one that decides the person's score, in the same way. */
json_t *roster_own_standing(const struct person *person);

/* How many people have this submission, not counting the name of their team. */
size_t roster_members(const struct roster *roster,
                      const struct student *student);

void roster_sort(struct roster *roster);

/* In a sorted roster. NULL: there is none of this name. */
struct student *roster_find(const struct roster *roster, const char *name);

/* Also removes the scratch folder. */
void roster_free(struct roster *roster);

#endif
