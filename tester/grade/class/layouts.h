/* layouts.h - how each platform names the entries of a download.
 * Layer: tester/grade/class. Thread-safe; nothing blocks. */
#ifndef TESTER_GRADE_CLASS_LAYOUTS_H
#define TESTER_GRADE_CLASS_LAYOUTS_H

#include "tester/grade/class/ids.h"
#include "tester/grade/class/roster.h"

enum { LAYOUT_TEXT_BYTES = 256 }; /* holds any entry of a folder */

/* What the name of one entry says. Texts that it does not give are "". */
struct entry_name {
    char student[LAYOUT_TEXT_BYTES]; /* the same for all entries of a person */
    char name[LAYOUT_TEXT_BYTES], id[LAYOUT_TEXT_BYTES];
    char file[LAYOUT_TEXT_BYTES]; /* as the student called it */
    char time[LAYOUT_TEXT_BYTES];
    bool is_late;
    bool is_aside; /* not the work: a text entry, or a receipt */
};

/* For messages: "Canvas". */
const char *layout_name(enum layout layout);

/* The kind of the id that its downloads have; ID_KINDS if that does not last.
 */
enum id_kind layout_id_kind(enum layout layout);

/* False: this layout has no such entry. folder: the base name of the download's
 * folder. */
[[nodiscard]] bool layout_parse(enum layout layout, const char *folder,
                                const char *entry, struct entry_name *parsed);

#endif
