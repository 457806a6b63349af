/* gaps.c - what a passing run has not tested.
 * Layer: tester/cluster/harness. See gaps.h. */
#include "tester/cluster/harness/gaps.h"

#include <stdio.h>
#include <string.h>

#include "base/assert.h"

enum { NO_REASON = UINT8_MAX };

void gaps_add_unchecked(struct gaps *gaps, enum unchecked why)
{
    LAB_ASSERT(why < UNCHECKED_KINDS);
    gaps->unchecked |= 1U << why;
}

void gaps_add_idle(struct gaps *gaps, size_t at, const char *why)
{
    LAB_ASSERT(at < GAPS_STEPS && why[0] != '\0');
    gaps->idle[at] = NO_REASON;

    for (int i = 0; i < GAPS_REASONS; i++) {
        char *reason = gaps->reasons[i];
        if (reason[0] == '\0') {
            snprintf(reason, GAPS_REASON_BYTES, "%s", why);
        }
        if (strcmp(reason, why) == 0) {
            gaps->idle[at] = (uint8_t)(1 + i);
            return;
        }
    }
}

const char *gaps_idle(const struct gaps *gaps, size_t at)
{
    LAB_ASSERT(at < GAPS_STEPS);
    int reason = gaps->idle[at];
    if (reason == 0) {
        return NULL;
    }
    return reason <= GAPS_REASONS ? gaps->reasons[reason - 1] : "";
}

void gaps_merge(struct gaps *all, const struct gaps *run)
{
    all->unchecked |= run->unchecked;

    for (size_t at = 0; at < GAPS_STEPS; at++) {
        const char *known = gaps_idle(all, at), *other = gaps_idle(run, at);
        if (!known || !other) {
            all->idle[at] = 0;
        } else if (strcmp(known, other) != 0) {
            all->idle[at] = NO_REASON;
        }
    }
}

void gaps_put_unchecked(struct text *to, const struct gaps *gaps)
{
    static const char *const sentences[UNCHECKED_KINDS] = {
        [UNCHECKED_AS_GRADED] = "anything that the file does not ask for, as "
                                "in a grade (--require-optional)",
        [UNCHECKED_GROUPS] =
            "the saved logs, the timers and the lag of followers, because "
            "there are several groups",
        [UNCHECKED_SAVING_OPTIONAL] = "that committed commands stay saved, "
                                      "because this test needs no saving",
        [UNCHECKED_NOT_SAVED] = "that committed commands stay saved, because "
                                "some were not found in any saved state",
        [UNCHECKED_UNSEARCHABLE] =
            "that committed commands stay saved, because some were too plain "
            "to look for, or the saved state was too large",
        [UNCHECKED_TIMERS] = "Raft's timers, because the policy stalls threads",
        [UNCHECKED_HELD_UP] = "the timers of a server that a step held up",
        [UNCHECKED_NO_TIME] = "that the followers catch up by themselves, "
                              "because the time limit is too short",
        [UNCHECKED_NOT_ELECTED] = "that every server can take over, because "
                                  "one could not be made the leader",
        [UNCHECKED_NO_TIME_TO_LEAD] = "that every server can take over, "
                                      "because the time limit is too short",
    };

    const char *separator = "";
    for (int why = 0; why < UNCHECKED_KINDS; why++) {
        if (gaps->unchecked >> why & 1) {
            text_put(to, "%s%s", separator, sentences[why]);
            separator = "; ";
        }
    }
}
