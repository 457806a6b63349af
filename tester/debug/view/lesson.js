// lesson.js - checks a run against the story that it plays.
//
// tester/debug/README.md describes a story. The page gets it as a plain `scenario`, and for each
// step a lesson with the members expect, usually, differs, ask and without.
/* global nameOf, withNames, capitalized, paragraph, data, session, display, judge, knownLog, commandName, stepAt, utf8, renamed, html, put, byId */
/* exported STORIES, storyNow, storyStep, isWholeStory, isTelling, serverLabel, findDifference, noteOf,
            showDifference, questionBefore */

const STORIES = (data.lectures ?? []).flatMap(lecture => lecture.stories);

const isSameStep = (told, step) => !!told && !!step && Object.keys(told).every(key => `${told[key]}` === `${step[key]}`);

// A file that was saved from an earlier release may have a story's title, but other steps.
function storyNow({title, steps} = session.scenario) {
    return STORIES.find(({scenario}) => scenario.title === title && isSameStep(scenario.steps[0], steps[0]));
}

// The story's step with this number, and its lesson, if all steps until then are the story's.
function storyStep(number, scenario = session.scenario) {
    const story = storyNow(scenario), lesson = story?.lessons[number - 1], told = story?.scenario.steps.slice(0, number);
    return lesson && told.every((step, i) => isSameStep(step, scenario.steps[i])) ? {...told.at(-1), ...lesson} : undefined;
}

const isWholeStory = (scenario = session.scenario) =>
    !!storyNow(scenario)?.intro && scenario.steps.length === storyNow(scenario).lessons.length &&
    !!storyStep(scenario.steps.length, scenario);

// The page then has the large layout of story.css.
const isTelling = () => display.pane === 'sent' && isWholeStory();

const serverLabel = server => nameOf(session.film.run, server);

function describe({server, kind, state}) {
    const {run} = session.film;
    if (kind === 'waits' || kind === 'done') return `Clerk ${server} ${kind === 'done' ? 'still waits' : 'has an answer'}.`;
    if (kind === 'keeps_vote') return `Server ${server} has granted it.`;
    const {entries, unknown} = knownLog(run, server, state, Math.min(state.at + 1000, run.end));
    const log = unknown.length || !run.hasLogs && !run.variables?.log ? [] : entries.map(entry => commandName(run, entry.command));
    return state.role === 'down' ? `Server ${server} is down.` : `Server ${server} is a ${state.role} in term ${state.term}` +
        `${log.length ? `, with the log ${log.join(' ')}` : ''}, and has applied ${state.applied?.index ?? 0} entries.`;
}

// The first step at which the run leaves its story: {number, expected, did, server, at, place, isLegal}.
function findDifference() {
    const {film, ends, isRemoved, result: {forbidden}} = session;
    if (isRemoved) return undefined;
    for (let number = 1, step; number <= ends.begun && (step = storyStep(number)); number++) {
        const missed = ends[number] && judge(step.expect, number).find(fact => fact.holds === false);
        const refused = ends[number]?.refused;
        if (forbidden && stepAt(film, forbidden.at) === number) {
            return {...forbidden, number, expected: step.note, did: `${capitalized(renamed(film.run, utf8(forbidden.what)))}.`};
        }
        if (refused && step.expect) {
            return {number, server: step.server ?? step.to, expected: step.note, isLegal: !!step.differs,
                    did: `The step could not be played: ${refused}.`};
        }
        if (missed) return {number, server: missed.server, expected: `After this step, ${missed.claim}.`, did: describe(missed)};
    }
}

// Without the rule, a step keeps its usual note only where all of that note's facts still hold.
function noteWithoutRule({without, note, expect = [], usually = []}, number) {
    const [text, ...facts] = without ?? [note, ...expect, ...usually];
    return judge(facts, number).every(fact => fact.holds) ? text : undefined;
}

// The note of a story's step, unless the run contradicts it; and what can be said of the step's facts.
function noteOf(number) {
    const step = storyStep(number), {difference, ends, isRemoved} = session;
    if (!step) return {note: session.scenario.steps[number - 1].note};
    if (isRemoved) return {note: noteWithoutRule(step, number)};
    if (number >= difference?.number || !ends[number]) return {};

    const [expected, usual] = [step.expect, step.usually].map(facts => judge(facts, number));
    const isUsual = !ends[number].refused && usual.every(fact => fact.holds !== false);
    const remark = !isUsual ? `Designs may differ here. ${step.differs ?? ''}` : !data.impl ? ''
        : !expected.length ? 'Designs may differ here, so only the rules of Raft are checked.'
        : expected.every(fact => fact.holds) ? '✓ Your code does what is expected.' : 'The logs could not be checked.';
    return {note: isUsual ? step.note : undefined, remark};
}

// The last thread that changed a variable of the server in the step, and the lines that did so.
function linesOf({number, server, at, place}) {
    const {variables} = session.film.run, {begin, end} = session.film.steps[number];
    const index = variables?.steps.findLastIndex(([from, to, of]) => of === server && to >= begin && from <= (at ?? end));
    const sites = index >= 0 ? variables.writes.filter(write => write[4] === index && write[5] >= 0).slice(-3)
        .map(([, , name, , , site]) => `${variables.names[name]} at ${variables.texts[site]}`) : [];
    return [place && `${utf8(place)}.`,
            sites.length ? `${variables.texts[variables.steps[index][3]]} wrote ${[...new Set(sites)].join('; ')}.` : !place && (variables?.note ||
                index < 0 && `No line changed a variable of server ${server} in this step.`)].filter(Boolean).join(' ');
}

function showDifference() {
    const {difference, position, now} = session;
    if (difference?.number !== position || now < Infinity) return;
    const {expected, did, isLegal} = difference, lines = !isLegal && linesOf(difference);
    const titled = (title, text) => paragraph('', html('b', {}, title), text && withNames(session.film.run, text));
    byId('head').hidden = false;
    put('head', html('h2', {class: isLegal ? '' : 'wrong'}, isLegal ? 'Your design may differ here, so the story cannot go on' : 'Your code does not do what the story expects'),
        titled('Expected: ', expected), titled('Your code: ', did),
        isLegal ? paragraph('', storyStep(position).differs) : titled('Your lines: ', lines));
}

// A question is asked only if this run will bear out its answer.
function questionBefore(number) {
    const {ask} = storyStep(number) ?? {};
    return ask && !session.isRemoved && isWholeStory() && noteOf(number).note ? ask : undefined;
}
