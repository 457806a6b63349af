/* advice.c - tells the user where a setting is given.
 * Layer: tester/util. See advice.h. */
#include "tester/util/advice.h"

static const struct {
    const char *usual, *in_term;
} texts[ADVICE_KINDS] = {
    [ADVICE_DATES] = {"--dates dmy or --dates mdy, or \"dates\": \"dmy\" or "
                      "\"mdy\" in course.json",
                      "\"dates\": \"dmy\" or \"dates\": \"mdy\" to "
                      "course.json"},
    [ADVICE_ZONE] = {"--zone America/New_York, or \"zone\" in course.json",
                     "\"zone\": \"America/New_York\" in course.json"},
    [ADVICE_CODE_PAGE] = {"--encoding windows-1250, or \"encoding\" in "
                          "course.json",
                          "\"encoding\": \"windows-1250\" in course.json"},
    [ADVICE_UTF16] = {"--encoding UTF-16LE, or \"encoding\" in course.json",
                      "\"encoding\": \"UTF-16LE\" in course.json"},
    [ADVICE_REREAD] = {"to apply --encoding, name the file again",
                       "the course's \"encoding\" applies only to the files in "
                       "uploads"},
    [ADVICE_THIS_COURSE] = {"--course .", "a dot for the course"},
    [ADVICE_NO_RUBRIC] = {"name its folder with --course",
                          "name a rubric under \"labs\" instead"},
    [ADVICE_KEY] = {"--seal", "the key"},
};

static bool is_term;

void advice_fit_to_term(void)
{
    is_term = true;
}

const char *advice_on(enum advice what)
{
    return is_term ? texts[what].in_term : texts[what].usual;
}
