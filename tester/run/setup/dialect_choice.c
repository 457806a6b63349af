/* dialect_choice.c - which dialect applies to a command.
 * Layer: tester/run/setup. See dialect_choice.h. */
#include "tester/run/setup/dialect_choice.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "base/text_file.h"
#include "tester/run/setup/starter.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

/* Beside the program of a handout or an autograder: tools/kit/kit.sh. */
#define KIT_FILE "std.mk"

/* ---- Choosing -----------------------------------------------------------*/

/* As in make, the last assignment counts. */
static bool read_make_line(const char *folder, const char *name,
                           enum dialect *dialect)
{
    enum { BYTES_MAX = 1 << 20 };
    char error[256], word[32];
    size_t size;
    OWNED char *path = text_of("%s/%s", folder, name);
    OWNED char *text = text_file_read(path, "a Makefile", BYTES_MAX, &size,
                                      error, sizeof(error));

    strcpy(word, dialect_words[DIALECT_UNRECORDED]);
    for (char *rest = text, *line; (line = strsep(&rest, "\n"));) {
        (void)sscanf(line, "STD %*[:?=] %31[^ \t\r#]", word);
    }

    bool is_known = dialect_named(word, dialect);
    if (!is_known) {
        complain("%s: STD must be " DIALECT_CHOICES ", not '%s'", path, word);
    }
    return is_known;
}

bool dialect_of_folder(const char *folder, enum dialect *dialect)
{
    return read_make_line(folder, "Makefile", dialect);
}

/* A lab, a later lab below it, or the folder of a protocol or an adapter. */
static bool is_in_own_folder(void)
{
    return file_exists(".", "Makefile") &&
           (file_exists(".", "lab.mk") || file_exists("..", "lab.mk") ||
            file_exists(".", STARTER_LOCAL "/program"));
}

static bool read_place(struct dialect_choice *place)
{
    OWNED char *root = program_root();
    bool is_read = true;

    if (file_exists(root, KIT_FILE)) {
        place->origin = DIALECT_OF_COURSE;
        is_read = read_make_line(root, KIT_FILE, &place->value);
    } else if (is_in_own_folder()) {
        place->origin = DIALECT_OF_MAKEFILE;
        is_read = dialect_of_folder(".", &place->value);
    }

    return is_read;
}

static void override(struct dialect_choice *choice, enum dialect dialect)
{
    if (choice->value != dialect) {
        choice->value = dialect;
        choice->origin = DIALECT_OF_OPTION;
        choice->needs_option = !choice->needs_option; /* there are only two */
    }
}

bool dialect_choose_by_place(struct dialect_choice *choice)
{
    struct dialect_choice place = {.is_typed = choice->is_typed};
    if (!read_place(&place)) {
        return false;
    }

    if (choice->is_typed) {
        override(&place, choice->value);
    }
    *choice = place;
    return true;
}

void dialect_recall(struct dialect_choice *choice, const json_t *stored)
{
    if (!choice->is_typed) {
        override(choice, dialect_recorded(stored));
    }
}

bool dialect_impose(struct dialect_choice *choice, enum dialect dialect,
                    const char *path)
{
    if (choice->is_typed && choice->value != dialect) {
        complain("--std %s contradicts %s, whose dialect is %s; leave out the "
                 "option, or write \"std\": \"%s\" there",
                 dialect_words[choice->value], path, dialect_words[dialect],
                 dialect_words[choice->value]);
        return false;
    }

    override(choice, dialect);
    choice->origin = DIALECT_OF_COURSE;
    return true;
}

/* ---- Messages -----------------------------------------------------------*/

char *dialect_way_out(struct dialect_choice choice)
{
    const char *other = dialect_words[dialect_other(choice.value)];
    switch (choice.origin) {
    case DIALECT_OF_OPTION:
        return text_of(", or pass --std %s", other);
    case DIALECT_OF_MAKEFILE:
        return text_of(", or write " DIALECT_MAKE_LINE " in the Makefile",
                       other);
    case DIALECT_OF_COURSE:
        break;
    }
    return lab_xstrdup("");
}

char *dialect_advice(struct dialect_choice choice, bool cxx)
{
    const struct standard *own = dialect_standard(choice.value, cxx);
    OWNED char *way_out = dialect_way_out(choice);
    return text_of("this code compiles only as %s, but the dialect is %s; %s%s",
                   dialect_standard(dialect_other(choice.value), cxx)->name,
                   own->name, own->cure, way_out);
}

bool dialect_check_compiler(struct dialect_choice choice,
                            struct compiler_version compiler)
{
    if (!dialect_is_beyond(choice.value, compiler)) {
        return true;
    }

    OWNED char *way_out = dialect_way_out(choice);
    complain("the dialect is %s, which %s misreads; set CC to %s or later%s",
             dialect_standard(choice.value, false)->name, compiler.name,
             dialect_oldest(choice.value, compiler).name, way_out);
    return false;
}
