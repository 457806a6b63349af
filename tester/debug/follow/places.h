/* places.h - explains a crash, a deadlock or a bad access by its places.
 * Layer: tester/debug/follow, internal. Such an explanation needs no trace of
 * turns, and so no account. Not on a fiber, and not thread-safe. */
#ifndef TESTER_DEBUG_FOLLOW_PLACES_H
#define TESTER_DEBUG_FOLLOW_PLACES_H

#include "tester/debug/follow/follow.h"
#include "tester/debug/follow/scene.h"

/* Add an item for each place. It may repeat the run once, and waits for that.
 */
void explain_places(struct explanation *to, const struct followed_run *run,
                    const struct inquiry *inquiry,
                    const struct source_lines *sources,
                    const struct locals *locals);

/* ---- scene_quotes.c ------------------------------------------------------*/

/* What the code alone proves of a site. False: its line is not known. */
bool scene_of_site(struct scene *scene, const struct source_lines *sources,
                   const struct code_site *site);

/* The innermost frame that is no small accessor, or else the outermost. */
uint32_t scene_subject(const struct scene *scene,
                       const struct source_lines *sources);

/* Fill an empty excerpt. Its first quote is the innermost unfinished statement,
 * and the subject's frame gets most of the others. */
void scene_quote(struct excerpt *excerpt, const struct scene *scene,
                 const struct source_lines *sources);

#endif
