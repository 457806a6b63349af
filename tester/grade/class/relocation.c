/* relocation.c - where the inputs of a batch are after its folder has moved.
 * Layer: tester/grade/class. See relocation.h. */
#include "tester/grade/class/relocation.h"

#include <string.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "tester/util/text.h"

const char *relocation_below(const char *path, const char *folder)
{
    size_t length = strlen(folder);
    return strncmp(path, folder, length) == 0 &&
                   (path[length] == '/' || !path[length])
               ? path + length
               : NULL;
}

/* If /a/term/grades is now /b/term/grades, then /a has become /b. An earlier
 * release did not record that path, so the current folder stands in. */
static struct places roots_of(const json_t *command, const char *folder)
{
    const char *before = member_text(command, "out");
    const char *directory = member_text(command, "directory");
    char *now = realpath(folder, NULL);

    if (before[0] != '/' || !now) {
        bool has_stayed = now && relocation_below(now, directory);
        char *here = has_stayed ? lab_xstrdup(directory) : getcwd(NULL, 0);
        free(now);
        return (struct places){lab_xstrdup(directory),
                               here ? here : lab_xstrdup(".")};
    }

    struct places roots = {lab_xstrdup(before), now};
    for (char *a, *b; (a = strrchr(roots.old, '/')) &&
                      (b = strrchr(roots.moved, '/')) && strcmp(a, b) == 0;) {
        *a = *b = '\0';
    }
    return roots;
}

struct places relocation_places(const json_t *command, const char *folder,
                                const char *path)
{
    const char *directory = member_text(command, "directory");
    char *old = path[0] == '/' || !directory[0]
                    ? lab_xstrdup(path)
                    : text_of("%s/%s", directory, path);

    struct places roots = roots_of(command, folder);
    const char *rest = relocation_below(old, roots.old);
    char *moved = rest ? text_of("%s%s", roots.moved, rest) : lab_xstrdup(old);

    free(roots.moved);
    free(roots.old);
    return (struct places){old, moved};
}

char *relocation_find(const json_t *command, const char *folder,
                      const char *path)
{
    struct places places = relocation_places(command, folder, path);
    bool has_stayed =
        access(places.moved, F_OK) != 0 && access(places.old, F_OK) == 0;
    char *found = relocation_label(has_stayed ? places.old : places.moved);

    free(places.moved);
    free(places.old);
    return found;
}

char *relocation_label(const char *real)
{
    OWNED char *here = getcwd(NULL, 0);
    const char *rest = here ? relocation_below(real, here) : NULL;
    return lab_xstrdup(rest && rest[0] ? rest + 1 : real);
}
