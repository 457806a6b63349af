// session.js - the scenario of the playground, and its runs on the server.
/* global data, byId, utf8, stepEnds, redraw */
/* exported session, lastPosition, openScenario, addSteps, moveToStep, inTurn, watchEdits,
            saveScenario, savePage */

const POLL_MS = 1000;

const session = {
    scenario: null, // its steps after `position` are those that Forward would play
    position: 0,
    result: null,   // the server's last answer that had a run: turn.h
    ends: [],       // of that run
    stamp: '',      // of the solution, in the last answer
    messages: '',   // of the compiler
    broken: false,  // the last answer had no run
    notice: '',
    waiting: null,  // the request that has not been answered
    queue: [],      // the clicks that have come since
    goal: 0,        // the position that the user chose, which a failure may cut short
    clickedAt: 0,   // the position before the last click that added steps
    shown: {},      // what that click has replaced
};

const lastPosition = () => Math.min(session.scenario.steps.length, session.ends.begun ?? 0);

// The browser's history keeps the steps over a reload, or a change of story.
function remember(how = 'replaceState') {
    if (!data.saved) history[how]({scenario: session.scenario, position: session.position}, '');
}

function scenarioText({steps, ...head}) {
    // A scenario needs a step, and this one changes nothing.
    const lines = (steps.length ? steps : [{do: 'heal'}]).map(step => '\n  ' + JSON.stringify(step));
    return `${JSON.stringify(head).slice(0, -1)},\n "steps": [${lines}]}\n`;
}

async function request(route, options) {
    const response = await fetch(route, options).catch(() => {
        throw new Error('The server does not answer. Has raftlab play been stopped? ' +
                        '“Save scenario” still saves your steps.');
    });
    if (response.status === 413) throw new Error('The scenario is larger than 256 KiB.');
    if (!response.ok) throw new Error(await response.text());
    return response;
}

async function postScenario(scenario) {
    return (await request('run', {method: 'POST', body: scenarioText(scenario)})).json();
}

function takeResult(result) {
    // Only the run that compiles a version gets the compiler's warnings.
    if (result.stamp !== session.stamp || session.broken || result.messages) {
        session.messages = utf8(result.messages);
    }
    session.stamp = result.stamp;
    session.broken = !result.runs;
    if (result.runs) {
        session.result = result;
        session.ends = stepEnds(result.runs[0]);
        session.position = Math.min(session.goal, lastPosition());
    }
}

// Run the scenario. `clicked`: its last step is new, and is withdrawn if it cannot be played.
async function rerun(clicked) {
    const waiting = session.waiting = postScenario(session.scenario);
    document.body.classList.add('busy');
    const result = await waiting.catch(error => error);
    if (waiting === session.waiting) finishRun(result, clicked); // else there was another click
}

function finishRun(result, clicked) {
    session.waiting = null;
    session.notice = result instanceof Error ? result.message : '';
    if (!session.notice) takeResult(result);
    const refused = result.runs && session.ends[session.scenario.steps.length]?.refused;
    if (clicked && (refused || !result.runs)) {
        Object.assign(session, session.shown, refused && {notice: `That step cannot be played: ${refused}.`});
    }
    remember();
    redraw();
    document.body.classList.remove('busy');
    if (session.notice || session.broken) session.queue = [];
    while (!session.waiting && session.queue.length) session.queue.shift()();
}

// A click means something only for the state before it, so it waits for earlier ones.
function inTurn(action) {
    if (session.waiting) session.queue.push(action);
    else action();
}

// What described the file's own run would not be true after a change.
function openScenario(file, position, isNew) {
    const scenario = {...file};
    for (const key of ['breaks', 'minimal', 'origin']) delete scenario[key];
    Object.assign(session, {scenario, position, goal: position, clickedAt: Infinity, result: null,
                            ends: [], queue: []});
    if (isNew) remember('pushState');
    if (!data.saved) return rerun();
    takeResult(data.saved.result);
    redraw();
}

// After an edit, the new code may refuse a step; the later ones should still run.
function addSteps(steps) {
    const {scenario, position, goal, result, ends} = session;
    session.shown = {scenario, position, goal, result, ends, clickedAt: Infinity};
    const played = scenario.steps.slice(0, position);
    session.scenario = {...session.scenario,
                        steps: [...played, ...steps.map(step => ({...step, may_refuse: true}))]};
    session.clickedAt = session.position;
    session.goal = session.position += steps.length;
    return rerun(true);
}

function moveToStep(position) {
    if (!session.result) return;
    session.position = session.goal = Math.max(Math.min(position, lastPosition()), 0);
    session.clickedAt = Infinity;
    session.notice = '';
    remember();
    redraw();
}

async function watchEdits() {
    if (!session.waiting && !document.hidden) {
        const answer = await request('stamp').then(response => response.json(), () => null);
        if (answer && answer.stamp !== session.stamp && !session.waiting) await rerun();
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
    const scenario = {...session.scenario, steps: session.scenario.steps.slice(0, session.position)};
    const {hash, runs} = await postScenario(scenario).catch(() => ({}));
    download('playground.json', 'application/json',
             scenarioText({...scenario, origin: {by: 'raftlab play', hash}}));
    announce('Saved playground.json.' +
             (runs ? ` Its run has the hash ${hash}; repeat it with: ${utf8(runs[0].again)}` : ''));
}

async function savePage() {
    const {scenario, result} = session;
    const saved = JSON.stringify({runs: [], impl: data.impl, saved: {scenario, result}});
    try {
        const page = await (await request('')).text();
        download('playground.html', 'text/html',
                 page.replace(byId('data').textContent, () => saved.replaceAll('<', '\\u003c')));
        announce('Saved playground.html. It plays these steps without a server.');
    } catch (error) {
        announce(error.message);
    }
}
