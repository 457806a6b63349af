// film.js - a run as something to watch: where each message is at any time.
// Times are the tester's microseconds. A leg is a request or a reply on its way.
/* global readRun, runUpTo, search, stateAt, isNews, formOf, fieldsOf, gist */
/* exported makeFilm, stepAt, cursorAt, legsAt, legsSentIn, placeOfLeg, scenesOf, isDirected */

const FLIGHT_US = 24000, LANDING_US = 14000; // typical in a step "run": scenario/steered/live.c
const BEAT_US = 400;        // a message takes about this long in any other step
const HELD_US = 4000;       // and one that takes longer there has been held
const PARKED = .4;          // of its way; in the middle, it would cover one that comes the other way
const LINGERING_US = 100000;
const BEAT_MS = 550, PAUSE_MS = 300, STEP_MOST_MS = 5000; // on the screen

// Such a step names the links that work, and loses what is sent on all others.
const isDirected = step => !!step && !step.at_ns && (!!step.reach ||
    ['elect', 'stand', 'submit', 'release', 'append', 'get', 'change', 'agree', 'catch_up'].includes(step.do));

const stepAt = (film, at) => Math.max(search(film.steps, at, step => step.begin), 0);

// For each step, and for the start as number 0: its first and last time, and its last event.
// `runs` is the time for which it runs the cluster, and `ran` that of all steps before it.
function stepsOf(run, scenario, ends) {
    const begins = [{at: 0}, ...run.events.filter(event => event.kind === 'step').slice(0, ends.begun)];
    let ran = 0;
    return begins.map(({at}, number) => {
        const step = scenario.steps[number - 1], runs = step?.do === 'run' ? step.ms * 1000 : 0;
        const end = ends[number]?.at ?? run.end;
        ran += runs;
        return {begin: at, end, runs, ran: ran - runs, stop: runs ? Math.min(at + runs, end) : end,
                last: (begins[number + 1]?.id ?? run.events.length) - 1};
    });
}

function runningTime(film, at) {
    const {begin, runs, ran} = film.steps[stepAt(film, at)];
    return ran + Math.min(at - begin, runs);
}

function isRunning(film, at) {
    const {begin, runs} = film.steps[stepAt(film, at)];
    return at - begin < runs;
}

// The tape does not say when a message is lost. A held one is lost in the step after the
// last one that lists it, and any other when it would have arrived.
function lossOf(film, leg, heldUntil) {
    if (heldUntil === undefined) return leg.sent + (isRunning(film, leg.sent) ? FLIGHT_US : BEAT_US);
    const next = film.steps[heldUntil + 1];
    return next ? next.begin + Math.min(next.runs, LANDING_US) : Infinity;
}

function legsOf(film, ends) {
    const held = new Map(), legs = [];
    ends.forEach((end, number) => end.held.forEach(({call, isReply}) => held.set(`${call} ${isReply}`, number)));
    const ever = new Set([...held.keys()].map(key => +key.split(',')[2]));
    const add = (message, isReply, from, to, sent, arrived) => {
        const leg = {message, isReply, from, to, sent, until: arrived, arrives: arrived !== undefined};
        if (ever.has(message.sent)) {
            leg.call = `${[message.lane, message.to, message.sent, message.request]} ${isReply}`;
        }
        if (!leg.arrives) leg.until = lossOf(film, leg, held.get(leg.call));
        legs.push(leg);
    };
    for (const message of film.run.events) {
        if (message.kind !== 'message') continue;
        add(message, 0, message.lane, message.to, message.sent, message.arrived);
        if (message.reply) add(message, 1, message.to, message.lane, message.answered, message.returned);
    }
    return legs.sort((a, b) => a.sent - b.sent);
}

// If the field with the term has a name of its own, the candidate's report tells the term.
function ballotOf(film, message) {
    const {term, pre, yes} = gist(film.run, message), {lane, sent} = message;
    const sender = stateAt(film.run, lane, cursorAt(film, stepAt(film, sent), sent));
    return {...message, pre, yes, term: term ?? (sender?.role === 'candidate' ? sender.term : undefined)};
}

// The requests that tell a leader's nextIndex and matchIndex. There are none if some were left out, or if
// their indexes are not those of raft_start(), as with a hidden empty entry.
function appendsOf(run) {
    const appends = run.events.filter(event => event.reach).sort((a, b) => a.sent - b.sent);
    const places = new Set(run.events.filter(event => event.kind === 'submit').map(({command, index}) => `${command} ${index}`));
    const agrees = ({request, reach}) => (fieldsOf(run, request).find(([, value]) => Array.isArray(value))?.[1] ?? [])
        .every((entry, i) => !(entry[1] > 0) || places.has(`${entry[1]} ${reach.previous + 1 + i}`));
    return !run.left_out.some(Boolean) && appends.every(agrees) ? appends : [];
}

function makeFilm(scenario, {runs: [whole]}, ends) {
    // After its last step, a run that passes only shuts the servers down.
    const last = whole.verdict === 'pass' && ends[scenario.steps.length];
    const run = readRun(last ? runUpTo(whole, last) : whole);
    const film = {run, steps: stepsOf(run, scenario, ends)};
    film.legs = legsOf(film, ends);
    film.lingering = film.legs.filter(leg => leg.until - leg.sent > LINGERING_US);
    film.told = run.events.filter(event => !event.dull && isNews(run, event));
    film.ballots = run.events.filter(event => event.request && formOf(run, event.request).vote)
        .map(message => ballotOf(film, message));
    film.appends = appendsOf(run);
    film.calls = run.events.filter(event => event.kind === 'op').sort((a, b) => a.sent - b.sent);
    return film;
}

// Several steps may share an instant, so a moment is a step's number and a time.
function cursorAt(film, number, at) {
    const {events} = film.run;
    return events[Math.max(Math.min(search(events, at), film.steps[number].last), 0)];
}

const legsSentIn = ({legs}, from, to) =>
    legs.slice(search(legs, from - 1, leg => leg.sent) + 1, search(legs, to, leg => leg.sent) + 1);

function legsAt(film, number, at) {
    const recent = at - LINGERING_US;
    return [...film.lingering.filter(leg => leg.sent < recent), ...legsSentIn(film, recent, at)]
        .filter(leg => stepAt(film, leg.sent) <= number && (leg.until > at || stepAt(film, leg.until) > number));
}

// How far a leg has come, from 0 to 1. While the cluster does not run, it waits.
function placeOfLeg(film, leg, number, at) {
    const {sent, until, arrives} = leg, slow = isRunning(film, sent);
    const part = (done, whole) => Math.min(Math.max(done / (whole || 1), 0), 1);
    if (!slow && arrives && until - sent < HELD_US) return part(at - sent, until - sent);
    const start = slow ? 0 : part(at - sent, BEAT_US) * PARKED, since = runningTime(film, sent);
    const lands = until < Infinity && isRunning(film, until);
    const flight = lands ? runningTime(film, until) - since : slow ? FLIGHT_US : LANDING_US;
    const place = start + (1 - start) * part(runningTime(film, at) - since, flight);
    return lands || !arrives || stepAt(film, until) > number ? place
        : place + (1 - place) * part(at - until + BEAT_US, BEAT_US);
}

// The spans of time in which a step moves a message that is worth watching: one that
// changes something, or else those of its first round.
function beatsOf(film, number) {
    const {begin, end} = film.steps[number], within = at => at <= end && stepAt(film, at) === number;
    const legs = [...new Set([...film.lingering, ...legsSentIn(film, begin - LINGERING_US, end)])]
        .filter(leg => Math.max(leg.from, leg.to) < film.run.servers);
    const beats = of => of.flatMap(({sent, until, arrives}) => [
        within(sent) && [sent, until - sent < HELD_US ? until : sent + BEAT_US],
        arrives && within(until) && until - sent >= HELD_US && [until - BEAT_US, until]])
        .filter(Boolean).sort(([a], [b]) => a - b);
    const all = beats(legs), first = all.filter(([from]) => from < all[0][0] + HELD_US);
    const telling = beats(legs.filter(leg => !leg.message.dull));
    return first.length === all.length || !telling.length ? first : telling;
}

// A step other than "run" is shown in scenes, each with the ms that it takes on the screen:
// messages are slowed down, and the waits between them are skipped over.
function scenesOf(film, number) {
    const {begin, end} = film.steps[number], beats = beatsOf(film, number), scenes = [];
    let at = Math.min(begin, beats[0]?.[0] ?? begin);
    for (const [from, to] of [...beats, [end, end]]) {
        if (from > at) scenes.push({from: at, to: from, ms: Math.min((from - at) / 2000, PAUSE_MS)});
        at = Math.max(at, from);
        if (to > at) scenes.push({from: at, to, ms: (to - at) / BEAT_US * BEAT_MS});
        at = Math.max(at, to);
    }
    const scale = Math.min(STEP_MOST_MS / scenes.reduce((sum, scene) => sum + scene.ms, 0), 1);
    return scenes.map(scene => ({...scene, ms: scene.ms * scale}));
}
