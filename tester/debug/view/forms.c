/* forms.c - what the methods and fields of an unknown Raft mean.
 * Layer: tester/debug/view. See forms.h. */
#include "tester/debug/view/forms.h"

#include <ctype.h>
#include <stdcountof.h>
#include <string.h>

#include "base/random.h"

enum { SPELLINGS = 5, NAME_BYTES = 64, PAIRS_MAX = 64, LAYOUTS_KEPT = 64 };

#define ANY      (BIT(FORMS) - 1)
#define RECEIPTS (BIT(RECEIPT) | BIT(INSTALLED))
#define POSITION (BIT(INDEX) | BIT(INDEX_TERM))

/* The paper's name comes first. Only a FLAG is a BOOL. */
static const struct spelling {
    unsigned forms; /* bits */
    enum meaning meaning;
    const char *names[SPELLINGS];
    bool is_vague; /* it counts only as the record's only BOOL */
} spellings[] = {
#define NAMES(...) .names = {__VA_ARGS__}
    {BIT(SAVED), TERM, NAMES("current_term")},
    {ANY, TERM, NAMES("term", "current_term")},
    {ANY, HARMLESS, NAMES("leader_id", "leader", "from", "sender")},
    {BIT(ENTRY), HARMLESS, NAMES("index")},
    {BIT(VOTE), INDEX, NAMES("last_log_index", "last_index")},
    {BIT(VOTE), INDEX_TERM, NAMES("last_log_term", "last_term")},
    {BIT(VOTE), CANDIDATE, NAMES("candidate_id", "candidate")},
    {BIT(VOTE), FLAG, NAMES("pre_vote", "is_pre_vote", "pre", "is_pre")},
    {BIT(VOTE), HARMLESS, NAMES("transfer", "is_transfer")},
    {BIT(BALLOT), FLAG, NAMES("vote_granted", "granted", "is_granted")},
    {BIT(APPEND), INDEX, NAMES("prev_log_index", "prev_index")},
    {BIT(APPEND), INDEX_TERM, NAMES("prev_log_term", "prev_term")},
    {BIT(APPEND), COMMIT,
     NAMES("leader_commit", "commit", "commit_index", "leader_commit_index")},
    {RECEIPTS, FLAG, NAMES("success")},
    {RECEIPTS | BIT(BALLOT), FLAG, NAMES("ok", "accepted", "success", "yes"),
     .is_vague = true},
    {RECEIPTS, HARMLESS, NAMES("conflict_index", "conflict_term")},
    {BIT(SNAPSHOT), INDEX,
     NAMES("last_included_index", "last_index", "snapshot_index")},
    {BIT(SNAPSHOT), INDEX_TERM,
     NAMES("last_included_term", "last_term", "snapshot_term")},
    {BIT(SNAPSHOT), OFFSET, NAMES("offset")},
    {BIT(SNAPSHOT), FLAG, NAMES("done")},
    {BIT(SAVED), CANDIDATE, NAMES("voted_for", "vote")},
    {BIT(SAVED), INDEX,
     NAMES("last_included_index", "snapshot_index", "base_index", "base")},
    {BIT(SAVED), INDEX_TERM,
     NAMES("last_included_term", "snapshot_term", "base_term")},
#undef NAMES
};
enum { SPELLING_COUNT = countof(spellings) };

/* What may stand for a word of those names. */
static const char *const variants[][2] = {
    {"index", "idx"},     {"index", "ix"},          {"candidate", "cand"},
    {"prev", "previous"}, {"current", "cur"},       {"current", "curr"},
    {"snapshot", "snap"}, {"included", "incl"},     {"included", "inc"},
    {"leader", "ldr"},    {"granted", "grant"},     {"request", "req"},
    {"entries", "entry"}, {"success", "succeeded"},
};
enum { VARIANT_COUNT = countof(variants) };

/* The fields that the paper gives each record, without those of the sender. */
static const unsigned wanted[FORMS] = {
    [ENTRY] = BIT(TERM) | BIT(DATA),
    [VOTE] = BIT(TERM) | POSITION,
    [BALLOT] = BIT(TERM) | BIT(FLAG),
    [APPEND] = BIT(TERM) | POSITION | BIT(COMMIT) | BIT(ENTRIES),
    [RECEIPT] = BIT(TERM) | BIT(FLAG),
    [SNAPSHOT] = BIT(TERM) | POSITION | BIT(DATA),
    [INSTALLED] = BIT(TERM),
    [SAVED] = BIT(TERM) | BIT(CANDIDATE) | BIT(ENTRIES),
};

static struct {
    char text[DECLARED_BYTES];
    size_t count;
    struct pair {
        char own[NAME_BYTES], paper[NAME_BYTES];
        bool is_negated, is_guessed;
    } pairs[PAIRS_MAX];
} declared;

/* Names are compared once for each type, of which each server has a copy. */
static struct layout layouts[FORMS][LAYOUTS_KEPT];

/* ---- Names --------------------------------------------------------------*/

/* What follows a word at the start of a name; NULL: it starts otherwise. */
static const char *after_word(const char *name, const char *word, size_t size)
{
    for (size_t i = 0; i < size; i++, name++) {
        name += strspn(name, "_");
        if (tolower((unsigned char)*name) != word[i]) {
            return NULL;
        }
    }
    return name;
}

/* Capitals and underscores do not count. The recursion is as deep as `as` has
 * words. */
static bool has_words(const char *name, const char *as)
{
    size_t size = strcspn(as, "_");
    const char *next = as + size + (as[size] == '_');
    if (size == 0) {
        return name[strspn(name, "_")] == '\0';
    }
    const char *rest = after_word(name, as, size);
    bool found = rest && has_words(rest, next);
    for (size_t i = 0; i < VARIANT_COUNT && !found; i++) {
        const char *word = variants[i][0], *variant = variants[i][1];
        if (word[0] == as[0] && strncmp(word, as, size) == 0 && !word[size]) {
            rest = after_word(name, variant, strlen(variant));
            found = rest && has_words(rest, next);
        }
    }
    return found;
}

/* A member may have the prefix of m_term or mTerm. */
static bool is_named(const char *name, const char *as)
{
    bool has_prefix =
        name[0] == 'm' && (name[1] == '_' || isupper((unsigned char)name[1]));
    return has_words(name + has_prefix, as);
}

bool is_method(const char *method, const char *as)
{
    const char *dot = strchr(method, '.');
    const char *name = dot ? dot + 1 : method;
    for (size_t i = 0; i < declared.count; i++) {
        if (strcmp(declared.pairs[i].own, name) == 0) {
            return has_words(declared.pairs[i].paper, as);
        }
    }
    return has_words(name, as);
}

enum form form_of(enum request_kind kind, bool is_reply)
{
    static const enum form forms[ASKS][2] = {
        [ASKS_VOTE] = {VOTE, BALLOT},
        [ASKS_APPEND] = {APPEND, RECEIPT},
        [ASKS_SNAPSHOT] = {SNAPSHOT, INSTALLED},
    };
    return forms[kind][is_reply];
}

const char *name_for(enum form form, enum meaning meaning)
{
    for (size_t i = 0; i < SPELLING_COUNT; i++) {
        if (spellings[i].forms & BIT(form) && spellings[i].meaning == meaning) {
            return spellings[i].names[0];
        }
    }
    return meaning == ENTRIES ? "entries" : form == ENTRY ? "command" : "data";
}

/* ---- Fields -------------------------------------------------------------*/

static enum meaning spelled(unsigned forms, const char *name, bool is_bool,
                            bool may_be_vague)
{
    for (const struct spelling *s = spellings; s < spellings + SPELLING_COUNT;
         s++) {
        bool fits = s->forms & forms && (may_be_vague || !s->is_vague) &&
                    (s->meaning == HARMLESS || (s->meaning == FLAG) == is_bool);
        for (size_t i = 0; fits && i < SPELLINGS && s->names[i]; i++) {
            if (is_named(name, s->names[i])) {
                return s->meaning;
            }
        }
    }
    return UNKNOWN;
}

/* A name may be declared several times, since records may share it. The first
 * meaning that this form has counts, and `other` only if there is none. */
static struct sense declared_as(enum form form, struct record_member member)
{
    struct sense sense = {UNKNOWN, false};
    for (size_t i = 0; i < declared.count; i++) {
        const struct pair *pair = &declared.pairs[i];
        if (strcmp(pair->own, member.name) != 0) {
            continue;
        }
        enum meaning meaning = member.kind > RECORD_BOOL
                                   ? UNKNOWN
                                   : spelled(BIT(form), pair->paper,
                                             member.kind == RECORD_BOOL, false);
        if (meaning != UNKNOWN) {
            return (struct sense){meaning, pair->is_negated};
        }
        if (strcmp(pair->paper, "other") == 0) {
            sense.meaning = HARMLESS;
        }
    }
    return sense;
}

struct sense meaning_of(enum form form, struct record_type *type, size_t field)
{
    struct record_member member = record_member(type, field);
    struct sense sense = declared_as(form, member);
    size_t bools = 0;
    if (sense.meaning != UNKNOWN || member.kind == RECORD_TEXT) {
        return sense;
    }
    if (member.kind == RECORD_LIST || member.kind == RECORD_BYTES) {
        enum meaning meaning = member.kind == RECORD_LIST ? ENTRIES : DATA;
        sense.meaning = wanted[form] & BIT(meaning) ? meaning : UNKNOWN;
        return sense;
    }
    for (size_t i = 0; record_member(type, i).name; i++) {
        bools += record_member(type, i).kind == RECORD_BOOL;
    }
    sense.meaning =
        spelled(BIT(form), member.name, member.kind == RECORD_BOOL, bools == 1);
    return sense;
}

static bool is_guessed(const char *name)
{
    bool is = false;
    for (size_t i = 0; i < declared.count; i++) {
        is |= declared.pairs[i].is_guessed &&
              strcmp(declared.pairs[i].own, name) == 0;
    }
    return is;
}

static struct layout lay_out(struct record_type *type, enum form form)
{
    struct layout layout = {.type = type, .form = form};
    int uses[MEANINGS] = {0};
    while (layout.count < FORM_FIELDS_MAX &&
           record_member(type, layout.count).name) {
        struct sense sense = meaning_of(form, type, layout.count);
        layout.meanings[layout.count++] = sense.meaning;
        layout.is_negated |= sense.is_negated;
        uses[sense.meaning]++;
    }
    for (size_t i = 0; i < layout.count; i++) {
        /* Of two fields that could mean the same, neither is certain. */
        if (layout.meanings[i] != HARMLESS && uses[layout.meanings[i]] > 1) {
            layout.meanings[i] = UNKNOWN;
        }
        layout.guessed |= is_guessed(record_member(type, i).name) ? BIT(i) : 0;
        layout.has |= BIT(layout.meanings[i]);
        layout.members[layout.meanings[i]] = record_member(type, i);
    }
    layout.is_negated &= has(&layout, FLAG);
    return layout;
}

const struct layout *layout_of(struct record_type *type, enum form form)
{
    struct layout *layout =
        &layouts[form][random_mix((uintptr_t)type) % LAYOUTS_KEPT];
    if (layout->type != type) {
        *layout = lay_out(type, form);
    }
    return layout;
}

unsigned missing(const struct layout *layout)
{
    return wanted[layout->form] & ~layout->has;
}

/* ---- Declarations -------------------------------------------------------*/

static bool is_paper_name(const struct pair *pair)
{
    static const char *const others[] = {
        "request_vote", "append_entries",   "install_snapshot",
        "pre_vote",     "request_pre_vote", "timeout_now",
        "other"};
    bool found = spelled(ANY, pair->paper, true, false) == FLAG;
    for (size_t i = 0; i < countof(others); i++) {
        found |= !pair->is_negated && has_words(pair->paper, others[i]);
    }
    return found || (!pair->is_negated &&
                     spelled(ANY, pair->paper, false, false) != UNKNOWN);
}

/* False: the word is no "own=paper" or "own=!paper". */
static bool read_pair(const char *word, size_t size, struct pair *pair)
{
    const char *sign = memchr(word, '=', size);
    if (!sign || sign == word || size >= NAME_BYTES) {
        return false;
    }
    *pair = (struct pair){.is_negated = sign[1] == '!'};
    const char *paper = sign + 1 + pair->is_negated;
    memcpy(pair->own, word, (size_t)(sign - word));
    memcpy(pair->paper, paper, (size_t)(word + size - paper));
    return is_paper_name(pair);
}

/* `faults` is NULL once it has its line. */
static void add_pairs(const char *pairs, bool are_guessed, struct text *kept,
                      struct text **faults)
{
    static const char gaps[] = " \t\r\n,;";
    for (size_t size; (size = strcspn(pairs += strspn(pairs, gaps), gaps)) > 0;
         pairs += size) {
        bool fits = declared.count < PAIRS_MAX &&
                    size + 1 < (size_t)(kept->end - kept->at);
        if (fits && read_pair(pairs, size, &declared.pairs[declared.count])) {
            declared.pairs[declared.count].is_guessed = are_guessed;
            text_put(kept, "%s%.*s", declared.count++ > 0 ? " " : "", (int)size,
                     pairs);
        } else if (*faults) {
            text_put(*faults, "`%.*s` in RAFT_NAMES, because %s\n",
                     size < NAME_BYTES ? (int)size : NAME_BYTES, pairs,
                     fits ? "a pair is your name, `=` and the skeleton's name, "
                            "without spaces, as in ok=success"
                          : "the list is too long");
            *faults = NULL;
        }
    }
}

void forms_declare(const char *pairs, const char *guessed, struct text *faults)
{
    struct text kept = {declared.text, declared.text + DECLARED_BYTES};
    memset(&declared, 0, sizeof(declared));
    memset(layouts, 0, sizeof(layouts));
    add_pairs(pairs, false, &kept, &faults);
    add_pairs(guessed, true, &kept, &faults);
}

const char *forms_declared(void)
{
    return declared.text;
}
