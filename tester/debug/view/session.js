// session.js - the scenario of the playground, and its runs on the server.
/* global decisiveEvent, findDifference, storyNow, storyStep, isWholeStory, linkNow, ROW_STEP, isPicture, data, byId, utf8, withNames,
          stepEnds, makeFilm, redraw, onResult, forgetTimers, timers, playback */
/* exported session, isRecorded, remember, lastPosition, timeNow, hasEnded, stepsSoFar, openScenario, changeSteps, moveToStep,
            moveToEvent, openPicture,
            inTurn, post, hasVariables, fetchVariables, watchEdits, announce, saveScenario, savePage */

const POLL_MS = 1000;

const session = {
    scenario: null, // its steps after `position` are those that Forward would play
    position: 0,
    now: Infinity,  // the time that is shown, if that step has not ended
    event: null,    // the one that is shown, since several may share a time
    ahead: false,   // the last step is a "run" that reaches beyond what was shown
    result: null,   // the server's last answer that had a run: turn.h
    /** @type {StepEnds} */
    ends: [],       // of that run
    film: null,     // likewise
    studying: false,     // the user looks at the variables
    difference: undefined, // from the story: lesson.js
    isRemoved: false, // the story is played without its rule
    asks: false,    // the question before the next step is shown
    guess: null,    // the reader's answer to the one before this step
    compiling: false,
    stamp: '',      // of the solution, in the last answer
    messages: '',   // of the compiler
    broken: false,  // the last answer had no run
    notice: '',
    waiting: null,  // the request for a click, until it is answered
    queue: [],      // the clicks that have come since
    requests: 0,    // for runs; only the answer to the last one counts
    goal: 0,        // the position that the user chose, which a failure may cut short
    clickedAt: 0,   // the position before the last click that added steps
};

// Does the run come with the page, and not from the server?
const isRecorded = () => !data.live || session.isRemoved;

// Without its rule, a story ends at the last step that has something to say of that.
const lastPosition = () => Math.min(session.scenario.steps.length, session.ends.begun ?? 0, session.difference?.number ?? Infinity,
    session.isRemoved ? storyNow().lessons.findLastIndex(lesson => lesson.without) + 1 : Infinity);
const timeNow = () => Math.min(session.now, session.film.steps[session.position].end);
const hasEnded = () => session.now === Infinity && session.position === session.ends.begun &&
    session.result.runs[0].verdict !== 'pass';

// The steps up to the moment that is shown. A "run" is cut short there; other steps are whole.
function stepsSoFar() {
    const {scenario, position, now, film} = session, steps = scenario.steps.slice(0, position);
    const last = steps.at(-1);
    if (last?.do !== 'run' || now === Infinity) return steps;
    const ms = Math.floor((now - film.steps[position].begin) / 1000) + 1;
    return [...steps.slice(0, -1), {...last, ms: Math.min(ms, last.ms)}];
}

// The browser's history keeps the steps over a reload, or a change of story.
function remember(how = 'replaceState') {
    const {scenario, position, ahead, asks, isRemoved} = session;
    if (isPicture) return;
    history[how]({scenario: ahead ? {...scenario, steps: stepsSoFar()} : scenario, position, asks, isRemoved}, '', linkNow());
}

function scenarioText({steps, ...head}) {
    // A scenario needs a step, and this one changes nothing.
    const lines = (steps.length ? steps : [{do: 'heal'}]).map(step => '\n  ' + JSON.stringify(step));
    return `${JSON.stringify(head).slice(0, -1)},\n "steps": [${lines}]}\n`;
}

async function request(route, options) {
    const response = await fetch(route, options).catch(() => {
        throw new Error('The server does not answer. Has raftlab play been stopped? ' +
                        'You can still save the scenario.');
    });
    if (response.status === 413) throw new Error('The scenario is larger than 256 KiB.');
    if (!response.ok) throw new Error(await response.text());
    return response;
}

async function post(route, steps) {
    return (await request(route, {method: 'POST', body: scenarioText({...session.scenario, steps})})).json();
}

// A solution has variables even if one run could not record them.
const hasVariables = () => isRecorded() ? !!session.film.run.variables : !!data.impl;

// Variables double the cost of a click. They are needed for their table, and for a log that is not saved.
const wantsVariables = () => session.studying || !session.film?.run.hasLogs;

function fetchVariables() {
    const isMissing = session.film && hasVariables() && !session.result.withVariables && !session.broken;
    if (isMissing && wantsVariables() && !session.waiting && !isRecorded()) changeSteps(session.scenario.steps);
}

function noteAnswer(result) {
    // Only the run that compiles a version gets the compiler's warnings.
    if (result.stamp !== session.stamp || session.broken || result.messages) {
        session.messages = utf8(result.messages);
    }
    if (result.stamp !== session.stamp) forgetTimers(-1);
    session.stamp = result.stamp;
    session.broken = !result.runs;
}

function takeResult(result, steps, ends = stepEnds(result.runs[0])) {
    const scenario = {...session.scenario, steps};
    Object.assign(session, {scenario, result, ends, film: makeFilm(scenario, result, ends)});
    session.difference = findDifference();
    if (session.goal > lastPosition()) session.now = Infinity;
    session.position = Math.min(session.goal, lastPosition());
}

// Run these steps, and make them the session's, with the members of `change`. If step number
// `tried` cannot be played, nothing changes. A quiet request does not hold up clicks.
async function changeSteps(steps, change = {}, {tried = undefined, quiet = false} = {}) {
    const number = ++session.requests, isChecked = data.impl && storyStep(1, {...session.scenario, steps});
    const withVariables = isChecked || wantsVariables();
    const answer = post(isChecked ? 'story' : withVariables ? 'variables' : 'run', steps)
        .then(result => ({...result, withVariables}), error => error);
    if (!quiet) {
        session.waiting = answer;
        document.body.classList.add('busy');
    }
    if (data.compiles && (change.compiling || !session.stamp)) {
        session.compiling = true;
        redraw();
    }
    delete change.compiling;
    const result = await answer;
    if (number === session.requests) finishChange(result, steps, change, {tried, quiet});
}

function finishChange(result, steps, change, {tried, quiet}) {
    const failed = result instanceof Error, ends = result.runs && stepEnds(result.runs[0]);
    const refused = ends?.[tried]?.refused;
    Object.assign(session, {waiting: null, compiling: false});
    if (failed || !quiet) session.notice = failed ? result.message : refused ? `That step cannot be played: ${withNames(session.film.run, refused)}.` : '';
    if (!failed) noteAnswer(result);
    if (ends && !refused) {
        Object.assign(session, change);
        takeResult(result, steps, ends);
    }
    if (failed || refused || session.broken) session.queue = [];
    onResult({played: ends && !refused && tried !== undefined, lost: !ends});
    remember();
    redraw();
    while (!session.waiting && session.queue.length) session.queue.shift()();
    if (ends) fetchVariables();
    document.body.classList.toggle('busy', !!session.waiting);
}

// A click means something only for the state before it, so it waits for earlier ones.
function inTurn(action) {
    if (session.waiting) session.queue.push(action);
    else action();
}

// An answer of the server that is still on its way no longer counts.
function openRecording({result, looks}) {
    Object.assign(session, {requests: session.requests + 1, waiting: null, broken: false, notice: ''});
    document.body.classList.remove('busy');
    if (!data.live) session.messages = utf8(result.messages);
    timers.looks = looks;
    takeResult(result, session.scenario.steps);
    remember();
    redraw();
}

// What described the file's own run would not be true after a change.
function openScenario(file, position, {isNew = false, asks = false, isRemoved = false} = {}) {
    const scenario = {...file, names: file.names ?? storyNow(file)?.scenario.names};
    for (const key of ['breaks', 'minimal', 'origin']) delete scenario[key];
    Object.assign(session, {scenario, position, goal: position, now: Infinity, ahead: false, asks, isRemoved, guess: null,
                            clickedAt: Infinity, result: null, film: null, difference: undefined, ends: [], queue: []});
    forgetTimers(-1);
    if (isNew) remember('pushState');
    return isRecorded() ? openRecording(storyNow()[isRemoved ? 'without' : 'recording']) : changeSteps(scenario.steps);
}

function moveToStep(position, now = Infinity) {
    if (!session.result) return;
    session.position = session.goal = Math.max(Math.min(position, lastPosition()), 0);
    Object.assign(session, {now, event: null, clickedAt: Infinity, notice: '', asks: false, guess: null});
}

function moveToEvent(event) {
    moveToStep(session.film.steps.findIndex(step => step.last >= event.id), event.kind === 'end' ? Infinity : event.at);
    if (isPicture) session.event = event;
}

// A picture has steps only if its run has played those of one scenario, in order.
function openPicture(run) {
    const {steps = [], ...head} = JSON.parse(utf8(run.scenario) ?? '{}'), numbers = run.rows.filter(row => row[0] === ROW_STEP);
    const hasSteps = numbers.length > 0 && numbers.every((row, i) => row[5] === i + 1 && i < steps.length);
    session.scenario = {title: utf8(run.test), ...head};
    takeResult({runs: [run], rule_says: data.rule_says, withVariables: true}, hasSteps ? steps : [],
               hasSteps ? stepEnds(run) : Object.assign([], {begun: 0}));
    moveToEvent(decisiveEvent(session.film.run));
}

// The new code has other times, so a moment within a step, such as that of a write, gives way to the step's end.
const runEdited = () => changeSteps(session.scenario.steps, {compiling: true, ...!playback.moving && !session.ahead && {now: Infinity}});

async function watchEdits() {
    if (!session.waiting && !document.hidden && !isRecorded()) {
        const answer = await request('stamp').then(response => response.json(), () => null);
        const isEdited = answer && answer.stamp !== session.stamp;
        if (isEdited && !session.waiting && !isRecorded()) await runEdited();
    }
    setTimeout(watchEdits, POLL_MS);
}

function announce(notice) {
    session.notice = notice;
    redraw();
}

function download(name, type, text) {
    const link = document.createElement('a');
    link.href = URL.createObjectURL(new Blob([text], {type}));
    link.download = name;
    link.click();
}

// The steps so far are a run of their own, with another hash than all steps.
async function saveScenario() {
    const steps = stepsSoFar(), {hash, runs} = await post('run', steps).catch(() => ({}));
    download('playground.json', 'application/json',
             scenarioText({...session.scenario, steps, origin: {by: 'raftlab play', hash}}));
    announce('Saved playground.json.' +
             (runs ? ` Its run has the hash ${hash}; repeat it with: ${utf8(runs[0].again)}` : ''));
}

// A saved page is a lecture of one story. It has the lessons of as many steps as were a story's.
function savedStory(result) {
    const {scenario} = session, {title, intro, progress, first = 0} = isWholeStory() ? storyNow() : {};
    const lessons = scenario.steps.map((_, i) => storyStep(i + 1) ? storyNow().lessons[i] : null);
    return {title, intro, progress, first, scenario, lessons, recording: {result, looks: timers.looks}};
}

async function savePage() {
    const {scenario} = session;
    try {
        const result = {...await post(data.impl && storyStep(1) ? 'story' : 'variables', scenario.steps), withVariables: true};
        if (!result.runs) throw new Error('The page cannot be saved, because the code cannot be run.');
        const saved = JSON.stringify({runs: [], impl: data.impl, isSaved: true, lectures: [{stories: [savedStory(result)]}]});
        const page = await (await request('')).text();
        download('playground.html', 'text/html',
                 page.replace(byId('data').textContent, () => saved.replaceAll('<', '\\u003c')));
        announce('Saved playground.html. It plays these steps without a server.');
    } catch (error) {
        announce(error.message);
    }
}

// A reload has taken its state from the history before "pagehide" fires.
window.addEventListener('beforeunload', () => session.scenario && remember());
