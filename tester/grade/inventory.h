/* inventory.h - the hashes of a folder's files, which tell what raftlab has
 * written from what has been damaged, edited or added since.
 * Layer: tester/grade. Not thread-safe; blocks on the disk. */
#ifndef TESTER_GRADE_INVENTORY_H
#define TESTER_GRADE_INVENTORY_H

#include <jansson.h>

/* A folder keeps its inventory in this file, with a line "HASH  PATH" each. */
#define INVENTORY_FILE ".files"

/* Is this entry of a folder hidden, or left by a file manager or an editor? */
bool entry_is_litter(const char *entry);

/* Is a folder missing, or can it be read and has nothing else? */
bool folder_has_only_litter(const char *path);

/* An object, which the caller owns, with the hash of each file below a folder,
 * by its path from there. Litter is left out. The hash of a link, or of what
 * cannot be read, is "". */
json_t *inventory_take(const char *folder);

/* Keep the folder's inventory in it. False: a line says why that failed. */
[[nodiscard]] bool inventory_keep(const char *folder);

/* Has the folder kept an inventory, and has it exactly those files now? */
bool inventory_matches(const char *folder);

/* Has the folder kept an inventory that lacks this file as it is now? */
bool inventory_disowns(const char *folder, const char *name);

#endif
