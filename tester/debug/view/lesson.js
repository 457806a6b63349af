// lesson.js - checks a run against the story that it plays.
//
// A story is a scenario whose steps have further members, which only this page reads:
//     expect   facts that hold after the step for every correct design
//     usually  further facts that its note states, in which designs may differ
//     differs  how designs differ there; such a step may also be impossible
//     ask      a question before the step: [question, right answer, wrong answer]
//     without  the note for a Raft that lacks the story's `rule`
/* global capitalized, paragraph, data, session, stateAt, knownLog, commandName, cursorAt, stepAt, utf8, renamed, gist, legsAt, html, put, byId */
/* exported STORIES, storyScenario, storyStep, findDifference, noteOf, showDifference, questionNow */

const STORIES = data.stories ?? [];

// A Raft of another design may refuse a step.
function storyScenario(story) {
    const without = (object, ...keys) => Object.fromEntries(Object.entries(object).filter(([key]) => !keys.includes(key)));
    return {...without(story, 'rule'), steps: story.steps.map(step =>
        ({...without(step, 'expect', 'usually', 'differs', 'ask', 'without'), may_refuse: true}))};
}

// The story's step with this number, if all steps until then are the story's.
function storyStep(number, {title, steps} = session.scenario) {
    const story = STORIES.find(other => other.title === title), told = story && storyScenario(story).steps;
    const isSame = (step, i) => told[i] && Object.keys(told[i]).every(key => `${told[i][key]}` === `${step[key]}`);
    return story && number <= steps.length && steps.slice(0, number).every(isSame) ? story.steps[number - 1] : undefined;
}

function hasSaved({run, state, server, at}, name) {
    return !run.hasLogs && !run.variables?.log || state.save?.snapshot ? undefined
        : knownLog(run, server, state, at).some(entry => commandName(run, entry.command) === name);
}

const hasApplied = ({run, server, cursor}, name) => run.events.slice(0, cursor.id + 1).some(event =>
    event.kind === 'apply' && event.lane === server && commandName(run, event.command) === name);
const lastCall = ({run, server, at}) => session.film.calls.findLast(op => op.lane === run.servers + server && op.sent <= at);
const not = truth => truth === undefined ? undefined : !truth;

const answers = ({run, server, legs}, yes) =>
    legs.some(leg => leg.from === server && leg.isReply && gist(run, leg.message).yes === yes);

// In some designs, a yes is only a pre-vote or an acknowledgement. It counts as a second vote if two leaders follow.
const keepsVote = moment => answers(moment, false) ? true
    : answers(moment, true) && moment.run.rule === 'election safety' ? false : undefined;

// A fact is [kind, servers, value]. Each kind has its claim, and a test that is undefined if the run does not tell.
const FACTS = {
    leads: ['server $s leads', ({state}) => state.role === 'leader'],
    follows: ['server $s does not lead', ({state}) => state.role !== 'leader'],
    down: ['server $s is down', ({state}) => state.role === 'down'],
    term: ['server $s is in term $v', ({state}, term) => state.term === term],
    term_from: ['server $s has reached term $v', ({state}, term) => state.term >= term],
    has: ['server $s has $v in its log', hasSaved],
    lacks: ['server $s does not have $v in its log', (moment, name) => not(hasSaved(moment, name))],
    applied: ['server $s has applied $v', hasApplied],
    unapplied: ['server $s has not applied $v', (moment, name) => !hasApplied(moment, name)],
    snapshot: ['server $s has saved a snapshot', ({state}) => state.save?.snapshot > 0],
    sends: ['server $s sends $v', ({run, server, legs}, entries) => legs.some(leg =>
        leg.from === server && !leg.isReply && leg.message.reach && (gist(run, leg.message).entries ?? '') === entries)],
    answers: ['server $s answers $v', answers],
    keeps_vote: ['server $s has refused a second vote in this term', keepsVote],
    waits: ['clerk $s has no answer', moment => !(lastCall(moment)?.returned <= moment.at)],
    done: ['clerk $s has its answer', moment => lastCall(moment)?.returned <= moment.at],
};

// Each fact for each of its servers, at the end of a step.
function judge(facts = [], number) {
    const {film} = session, {run} = film, at = film.steps[number].end, cursor = cursorAt(film, number, at);
    return facts.flatMap(([kind, servers, value]) => servers.map(server => {
        const [claim, test] = FACTS[kind], state = stateAt(run, server, cursor);
        return {server, kind, state, claim: claim.replace('$s', server).replace('$v', value),
                holds: test({run, server, state, at, cursor, legs: legsAt(film, number, at)}, value)};
    }));
}

function describe({server, kind, state}) {
    const {run} = session.film;
    if (kind === 'waits' || kind === 'done') return `Clerk ${server} ${kind === 'done' ? 'still waits' : 'has an answer'}.`;
    if (kind === 'keeps_vote') return `Server ${server} has granted it.`;
    const log = knownLog(run, server, state, Math.min(state.at + 1000, run.end)).map(entry => commandName(run, entry.command));
    return state.role === 'down' ? `Server ${server} is down.` : `Server ${server} is a ${state.role} in term ${state.term}` +
        `${log.length ? `, with the log ${log.join(' ')}` : ''}, and has applied ${state.applied?.index ?? 0} entries.`;
}

// The first step at which the run leaves its story: {number, expected, did, server, at, place, isLegal}.
function findDifference() {
    const {film, ends, result: {forbidden}} = session;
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

// The note of a story's step, unless the run contradicts it; and what can be said of the step's facts.
function noteOf(number) {
    const step = storyStep(number), {difference, ends} = session;
    if (!step) return {note: session.scenario.steps[number - 1].note};
    if (data.saved?.isRemoved && STORIES[0].steps.slice(0, number).some(({without}) => without)) return {note: step.without};
    if (number >= difference?.number || !ends[number]) return {};
    const [expected, usual] = [step.expect, step.usually].map(facts => judge(facts, number));
    const isUsual = !ends[number].refused && usual.every(fact => fact.holds !== false);
    const remark = !isUsual ? `Designs may differ here. ${step.differs ?? ''}` : !data.impl ? ''
        : !expected.length ? 'Designs may differ here, so nothing is checked.'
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
    if (difference?.number !== position || now < Infinity || data.saved?.isRemoved) return;
    const {expected, did, isLegal} = difference, lines = !isLegal && linesOf(difference);
    const titled = (title, text) => paragraph('', html('b', {}, title), text);
    byId('head').hidden = false;
    put('head', html('h2', {class: isLegal ? '' : 'wrong'}, isLegal ? 'Your design may differ here, so the story cannot go on' : 'Your code does not do what the story expects'),
        titled('Expected: ', expected), titled('Your code: ', did),
        isLegal ? paragraph('', storyStep(position).differs) : titled('Your lines: ', lines));
}

// A story of the manual asks before it shows a step.
const questionNow = () => data.saved?.planted && !data.saved.isRemoved && session.now === Infinity &&
    session.guess?.number !== session.position + 1 && storyStep(session.position + 1)?.ask;
