/* page.c - runs as one HTML page.
 * Layer: tester/debug/view. See page.h. The page is play.html, its style,
 * the runs as JSON, and the scripts that draw them. */
#include "tester/debug/view/page.h"

#include <inttypes.h>
#include <string.h>

#include "base/assert.h"
#include "base/owned.h"
#include "lincheck/explain.h"
#include "tester/cluster/scenario/format/scenario.h"
#include "tester/cluster/tape/settings_table.h"
#include "tester/debug/variables/views.h"
#include "tester/debug/view/facts.h"
#include "tester/debug/view/quote.h"
#include "tester/debug/view/rows.h"
#include "tester/run/report/findings.h"
#include "tester/util/text.h"

/* These files are part of the program, so that it works wherever it is. */
#define FILE_TEXT(name) ".incbin \"tester/debug/view/" name "\"\n"
/* clang-format off */
__asm__(".pushsection .rodata\n"
        "page_html:\n" FILE_TEXT("play.html") ".byte 0\n"
        "page_style:\n" FILE_TEXT("play.css") FILE_TEXT("page.css")
        FILE_TEXT("story.css") ".byte 0\n"
        "page_scripts:\n" FILE_TEXT("model.js") FILE_TEXT("story.js")
        FILE_TEXT("groups.js") FILE_TEXT("ring.js") FILE_TEXT("update.js")
        FILE_TEXT("variables.js") FILE_TEXT("chart.js") FILE_TEXT("panels.js")
        FILE_TEXT("page.js") FILE_TEXT("moment.js") FILE_TEXT("film.js")
        FILE_TEXT("session.js") FILE_TEXT("player.js") FILE_TEXT("timers.js")
        FILE_TEXT("controls.js") FILE_TEXT("messages.js") FILE_TEXT("stage.js")
        FILE_TEXT("network.js") FILE_TEXT("logs.js") FILE_TEXT("clerks.js")
        FILE_TEXT("clients.js") FILE_TEXT("claims.js") FILE_TEXT("lesson.js")
        FILE_TEXT("lecture.js") FILE_TEXT("caption.js") FILE_TEXT("menu.js")
        FILE_TEXT("entries.js") FILE_TEXT("play.js")
        ".byte 0\n"
        ".popsection");
/* clang-format on */
extern const char page_html[], page_style[], page_scripts[];

/* For the rows. With scripts and verdicts, the page of a shrunk run stays near
 * 300 kB at most, and any page below 2 MB. */
enum { SHRUNK_BYTES = 75000, WHOLE_BYTES = 1680000, TEXT_MOST = 6000 };

/* Variables add this much at most, which the tabs share. */
enum { VARIABLES_BYTES = 990000 };

static void write_scenario(const char *text, FILE *to)
{
    char error[SCENARIO_ERROR_BYTES], sentence[256];
    struct scenario scenario;
    if (!text || !scenario_parse("", bytes_of_text(text), &scenario, error)) {
        return;
    }
    quote_member("scenario", text, SCENARIO_BYTES_MAX, to);
    fputs(",\"steps\":[", to);
    for (size_t i = 0; i < scenario.count; i++) {
        step_sentence(&scenario.steps[i], sentence, sizeof(sentence));
        fputs(i > 0 ? "," : "", to);
        quote_text(sentence, sizeof(sentence), to);
    }
    putc(']', to);
    scenario_release(&scenario);
}

/* The moment at which a tab opens. */
struct opening {
    const char *sentence; /* NULL: none */
    uint64_t ns;
    const struct mistake_kind *kind; /* NULL: it is no forbidden step */
    const char *place;
    struct named_indexes indexes;
};

static struct opening opening_of(const struct page_run *run)
{
    const struct findings *found = run->diagnosis;
    if (findings_mistake(found)) {
        return (struct opening){found->step, found->at, findings_mistake(found),
                                found->place, found->indexes};
    }

    const struct tape_head *head = tape_head(run->tape);
    struct opening opening = {.sentence = head->mistake,
                              .ns = head->mistake_ns,
                              .kind = mistake_kind_named(head->mistake_kind),
                              .place = head->mistake_place};
    if (!opening.kind && run->explanation.sentence) {
        return (struct opening){.sentence = run->explanation.sentence,
                                .ns = run->explanation.at};
    }
    if (!opening.kind && found && found->access_rule[0] != '\0') {
        return (struct opening){.sentence = found->also_found,
                                .ns = found->access_at};
    }
    if (!opening.kind) {
        return (struct opening){.sentence = run->mark, .ns = run->mark_ns};
    }

    struct named_indexes *indexes = &opening.indexes;
    for (size_t i = 0;
         i < head->mistake_indexes_count && i < NAMED_INDEXES_MOST; i++) {
        indexes->at[indexes->count++] = head->mistake_indexes[i].index;
    }
    return opening;
}

static void write_opening(const struct opening *opening, FILE *to)
{
    fprintf(to, ",\"mark_at\":%" PRIu64, opening->ns / SIM_US);
    quote_member("mark", opening->sentence, TEXT_MOST, to);
    quote_member("mark_place", opening->place, TEXT_MOST, to);
    if (!opening->kind) {
        return;
    }

    fputs(",\"mistake\":{\"indexes\":[", to);
    for (size_t i = 0; i < opening->indexes.count; i++) {
        fprintf(to, "%s%" PRIu64, i > 0 ? "," : "", opening->indexes.at[i]);
    }
    putc(']', to);
    quote_member("kind", opening->kind->name, TEXT_MOST, to);
    quote_member("says", opening->kind->says, TEXT_MOST, to);
    quote_member("rule", opening->kind->rule, TEXT_MOST, to);
    quote_member("where", opening->kind->where, TEXT_MOST, to);
    putc('}', to);
}

static void write_explanation(const struct page_explanation *explanation,
                              FILE *to)
{
    const struct told_turn *turn = &explanation->turn;
    if (!explanation->passages) {
        return;
    }

    fputs(",\n\"passages\":", to);
    passages_write(explanation->passages, to);
    fputs(",\n\"code\":", to);
    listed_code_write(explanation->code, to);
    fprintf(to, ",\"isNumbered\":%d", explanation->is_numbered);
    if (turn->end > 0) {
        fprintf(to, ",\"turn\":{\"begin\":%" PRIu64 ",\"end\":%" PRIu64 "}",
                turn->begin, turn->end);
    }
    if (turn->has_message) {
        fprintf(to,
                ",\"in_hand\":{\"lane\":%d,\"to\":%d,\"sent\":%" PRIu64
                ",\"isReply\":%d}",
                turn->from, turn->to, turn->sent, turn->is_reply);
    }
}

/* The options with which a changed scenario runs as this one has. */
static void write_options(const struct tape_head *head, FILE *to)
{
    struct run_settings settings = {.race = head->race,
                                    .state_warns = head->state_warns};
    json_auto_t *stored =
        head->settings ? json_loads(head->settings, 0, NULL) : NULL;

    /* Before version 0.7, a tape had only the single fields. */
    policy_named(head->policy ? head->policy : "", &settings.policy);
    settings_read(stored, &settings);
    settings.branch = NULL; /* it belongs to the unchanged steps */

    OWNED char *options =
        settings_options(settings, (struct run_settings){}, ' ');
    quote_member("options", options, TEXT_MOST, to);
}

static void write_head(const struct page *page, const struct page_run *run,
                       FILE *to)
{
    const struct tape_head *head = tape_head(run->tape);
    const char *const texts[][2] = {
        {"program", page->program},
        {"impl_path", page->impl},
        {"test", page->title ? page->title : head->test},
        {"driver", head->driven ? "a program" : NULL},
        {"policy", head->policy},
        {"impl", head->impl},
        {"verdict", head->verdict},
        {"rule", head->rule},
        {"what", head->what},
        {"file", head->file},
        {"notes", head->notes},
        {"threads", head->threads},
        {"where", head->where},
        {"places", head->places},
        {"again", run->again},
        {"advice", head->advice},
    };
    fprintf(to,
            "{\"seed\":\"%" PRIu64 "\",\"servers\":%d,\"line\":%d,\"race\":%d,"
            "\"end\":%" PRIu64,
            head->seed, facts_servers(run->tape), head->line, head->race,
            head->end_ns / SIM_US);
    for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
        quote_member(texts[i][0], texts[i][1], TEXT_MOST, to);
    }
    if (head->code_ran && head->code_ran[0] != '\0') {
        quote_member("code_ran", head->code_ran, TEXT_MOST, to);
    }
    if (run->shrink) {
        quote_member("shrink", run->shrink, TEXT_MOST, to);
    }
    if (page->program) {
        write_options(head, to);
    }
    write_scenario(head->scenario, to);
}

static void write_run(const struct page *page, const struct page_run *run,
                      size_t budget, FILE *to)
{
    struct view_sheet sheet = {.focus = INT64_MAX,
                               .has_clocks = run->variables &&
                                             variables_exist(run->variables)};
    struct contents contents = {.sheet = &sheet};
    struct lin_history *history = rows_of_tape(&contents, run->tape);
    struct lin_result result;
    lin_check(history, &lin_default_options, &result);
    rows_of_history(&sheet, history, &result, facts_servers(run->tape), SIM_US);
    struct opening opening = opening_of(run);
    if (opening.sentence) {
        sheet.focus = (int64_t)(opening.ns / SIM_US);
    }
    write_head(page, run, to);
    write_opening(&opening, to);
    write_explanation(&run->explanation, to);
    if (sheet.has_clocks || (run->variables && run->variables->note)) {
        size_t tabs = page->shrunk.tape && page->whole.tape ? 2 : 1;
        fputs(",\n\"variables\":", to);
        variables_write_json(run->variables, VARIABLES_BYTES / tabs, to);
    }
    sheet_write(&sheet, budget, to);
    putc('}', to);
    lin_result_release(&result);
    lin_history_free(history);
    contents_release(&contents);
    sheet_release(&sheet);
}

/* Indentation and lines of comments are a sixth of the code, so a page leaves
 * them out. No string in that code spans lines. */
static void write_code(const char *code, FILE *to)
{
    while (*code != '\0') {
        code += strspn(code, " \n");
        size_t size = strcspn(code, "\n");
        if (text_begins_with(code, "/*")) {
            size = (size_t)(strstr(code, "*/") - code) + strlen("*/");
        } else if (size > 0 && !text_begins_with(code, "//")) {
            fprintf(to, "%.*s\n", (int)size, code);
        }
        code += size;
    }
}

/* The members of the page's data go between these two. */
static void begin_page(FILE *to)
{
    fprintf(to, "%s<style>\n", page_html);
    write_code(page_style, to);
    fputs("</style>\n<script id=\"data\" type=\"application/json\">\n{", to);
}

static void end_page(FILE *to)
{
    fputs("}\n</script>\n<script>\n", to);
    write_code(page_scripts, to);
    fputs("</script>\n", to);
}

void page_write_runs(const struct page *page, FILE *to)
{
    LAB_ASSERT(page->shrunk.tape || page->whole.tape);
    fputs("\"runs\":[", to);
    if (page->shrunk.tape) {
        write_run(page, &page->shrunk, SHRUNK_BYTES, to);
    }
    if (page->whole.tape) {
        fputs(page->shrunk.tape ? "," : "", to);
        write_run(page, &page->whole, WHOLE_BYTES, to);
    }
    putc(']', to);
    quote_member("rule_says", page->rule_says, TEXT_MOST, to);
}

void page_write(const struct page *page, FILE *to)
{
    begin_page(to);
    page_write_runs(page, to);
    end_page(to);
}

char *page_live(const char *members, size_t size)
{
    char *page = NULL;
    FILE *to = text_stream(&page, NULL);

    begin_page(to);
    fprintf(to, "\"runs\":[],%.*s", (int)size, members);
    end_page(to);

    int closed = fclose(to);
    LAB_ASSERT(closed == 0);
    return page;
}

void page_write_history(const char *name, const struct lin_history *history,
                        const struct lin_result *result, FILE *to)
{
    struct view_sheet sheet = {.focus = INT64_MAX};
    FILE *notes = sheet_draft(&sheet);
    lin_explain(history, result, NULL, notes);
    fflush(notes);
    begin_page(to);
    fputs("\"runs\":[{\"servers\":0", to);
    quote_member("test", name, TEXT_MOST, to);
    quote_member("verdict", lin_verdict_text(result->verdict), TEXT_MOST, to);
    quote_member("notes", sheet.text, TEXT_MOST, to);
    rows_of_history(&sheet, history, result, 0, 1);
    sheet_write(&sheet, WHOLE_BYTES, to);
    fputs("}]", to);
    end_page(to);
    sheet_release(&sheet);
}
