// play.js - draws the playground, and takes its clicks and keys. It comes last, and starts the page.
/* global STORIES, RING_SERVERS_MAX, data, views, view, painters, actions, onClick, openTab, choose, showHead, show,
          showRing, showServers, showVariables, html, put, update, byId, utf8, renamed, search, stateAt,
          variablesPanel, toggleCell, session, lastPosition, timeNow, hasEnded, openScenario, moveToStep, inTurn,
          watchEdits, fetchVariables, saveScenario, savePage, cursorAt, stepAt, legsAt, playback, togglePlaying, pause, goTo,
          addSteps, lookAhead, controls, selectedServer, showControls, showStage, showMotion, showLogs, fitLogs,
          showMessages, picked, legName, showClerks, showCaption, isStory */
/* exported redraw, drawMoment */

const SIZES = [3, 5, 7];      // of new clusters
const STEPS_SHOWN = 20;       // before the current one, and after it
const TABLES_EVERY_MS = 100;  // at most, while the film moves
const FRESH_MS = 1500;        // for how long a running cluster's changes stay marked

const newCluster = servers =>
    ({format: 'raftlab-scenario/1', title: 'made in the playground', servers, steps: []});
const newService = () => ({...newCluster(3), clerks: 2});

// A story is told for the Raft of the paper; another one may refuse a step.
const storyScenario = story =>
    ({...story, steps: story.steps.map(step => ({...step, may_refuse: true}))});

const nameOf = ({title, servers, clerks}) => isStory({title}) ? title.split(':')[0]
    : title !== newCluster().title ? 'Your scenario' : clerks ? 'Key/value service' : `Cluster of ${servers} servers`;

const display = {
    pane: 'held',        // the tab that is open
    drawn: '',           // what the tables show,
    drawnAt: 0,          // and since when
    printed: '',
    explained: null,     // the run whose history was brought to the front
    pinned: null,        // the span of the write that was clicked
    ringInSight: true,
    chartInSight: false,
    cursor: null,        // of the chart
};

// ---- What changes with the moment ----

function showPaneOfVariables({run, at}) {
    const {begin, runs} = session.film.steps[session.position], {clickedAt, position, film} = session;
    const fresh = playback.playing || playback.moving ? FRESH_MS * 1000 * playback.speed : Infinity;
    const since = runs ? Math.max(begin, Math.min(at, begin + runs) - fresh)
        : film.steps[Math.min(clickedAt + 1, position)].begin;
    if (!run.variables) return; // they are on their way
    update('variables', variablesPanel(run, display.pinned?.at === at ? display.pinned : {since, at}));
}

function arrange(layout, isWanted) {
    if (byId('stage').classList.contains(layout) === isWanted) return;
    byId('stage').classList.toggle(layout);
    fitLogs();
}

function showPanes(moment) {
    const {run} = moment, hasClerks = session.scenario.clerks || run.events.some(event => event.kind === 'op');
    const offered = {held: true, variables: session.hasVariables, clerks: !!hasClerks};
    const open = offered[display.pane] ? display.pane : 'held';
    for (const [name, isOffered] of Object.entries(offered)) {
        const tab = document.querySelector(`[data-pane=${name}]`);
        tab.hidden = !isOffered;
        tab.setAttribute('aria-selected', name === open);
        byId(name).hidden = name !== open;
    }
    session.studying = open === 'variables';
    arrange('studying', session.studying);
    showMessages(moment);
    if (open === 'variables') showPaneOfVariables(moment);
    if (open === 'clerks') showClerks(moment);
}

function showClock() {
    const {film, position, now, ahead} = session, {begin, stop, runs} = film.steps[position];
    const done = Math.min(now, stop) - begin;
    update('clock', `${(timeNow() / 1e6).toFixed(3)} s`);
    byId('scrub').disabled = !runs || ahead;
    byId('scrub').value = runs && !ahead ? done / (stop - begin) : 1;
}

// The ring's messages and timers move in each frame, and the rest only when something happens.
function drawMoment(isForced) {
    const {film, position} = session, {run} = film, at = timeNow(), cursor = cursorAt(film, position, at);
    const moment = {run, at, cursor, states: run.states.map((_, server) => stateAt(run, server, cursor)),
                    legs: legsAt(film, position, at).filter(leg => Math.max(leg.from, leg.to) < run.servers)};
    const hasRing = run.servers <= RING_SERVERS_MAX && !run.groups.length;
    const writes = search(run.variables?.writes ?? [], at, ([time]) => time);
    const drawn = [cursor.id, writes, moment.legs.map(legName)].join();
    moment.selected = controls.selected = selectedServer(moment);
    if (isForced || drawn !== display.drawn && performance.now() - display.drawnAt >= TABLES_EVERY_MS * playback.speed) {
        Object.assign(display, {drawn, drawnAt: performance.now()});
        controls.steps.clear();
        arrange('ringless', !hasRing);
        if (hasRing) showStage(moment);
        [showControls, showPanes, showLogs, showCaption].forEach(paint => paint(moment));
    }
    if (hasRing) showMotion(moment);
    showClock();
    if (hasRing && display.ringInSight) lookAhead();
}

// ---- What changes with the step ----

function showSteps() {
    const {scenario, position, ends, film} = session, list = byId('steps');
    const style = number => (scenario.steps[number - 1]?.do === 'run' ? 'long ' : '') + (ends[number]?.refused ? 'refused'
        : number === ends.begun && film.run.failed && !session.ahead ? 'wrong' : number < position ? 'past' : '');
    const numbers = [0, ...scenario.steps].map((_, number) => number)
        .slice(Math.max(position - STEPS_SHOWN, 0), position + STEPS_SHOWN);
    update('steps', numbers.map(number => html('button', {
        'data-step': number, 'aria-pressed': number === position, class: style(number),
        title: film.run.steps?.[number - 1] ?? 'the start', ...number > lastPosition() && {disabled: ''},
    }, number)));
    requestAnimationFrame(() =>
        list.scrollLeft = list.querySelector('[aria-pressed=true]')?.offsetLeft - list.clientWidth / 2);
}

function showNotice() {
    const {notice, broken, messages, result} = session;
    const folded = (title, text) => text &&
        html('details', {}, html('summary', {}, title), html('pre', {}, text));
    const printed = [!broken && messages, utf8(result?.output)];
    put('notice', notice && html('p', {}, notice), broken && [
        html('h1', {class: 'wrong'}, 'This cannot be run'), html('pre', {}, messages),
        data.impl && html('p', {}, 'Your steps will run again as soon as you save a change to the code.')]);
    if (display.printed === printed.join()) return; // or an open one would close
    display.printed = printed.join();
    put('printed', folded('Warnings', printed[0]), folded('What the code printed during all steps', printed[1]));
}

// The head of a picture, without the name and command of a file that is not saved yet.
function showEnding(run, cause) {
    const head = byId('head'), paragraph = (title, text) => text ? [html('p', {}, title, text)] : [];
    showHead(run, utf8(session.result.rule_says));
    head.querySelector('h1').replaceChildren(head.querySelector('h1 span'));
    head.querySelector('code').parentNode.remove();
    (head.querySelector('p:not(.faint)') ?? head.firstChild).after(...paragraph('', cause && renamed(run, cause)),
        ...paragraph('In your code: ', run.places || run.where));
    if (run.impossible && display.explained !== run) Object.assign(display, {pane: 'clerks', explained: run});
}

// The chart takes most of a click's time, so it is drawn only while it is in sight and still.
function showChart() {
    const {film, position} = session;
    if (!film || !display.chartInSight || playback.playing || playback.moving) return;
    display.cursor = cursorAt(film, position, timeNow());
    if (view?.run === film.run) return moveTo(display.cursor);
    views[0] = {run: film.run, cursor: display.cursor};
    openTab(0);
}

function redraw() {
    const {scenario, position, result, broken, film} = session, {playing} = playback;
    for (const [name, is] of Object.entries({empty: !film, stale: broken, playing, ended: !!film && hasEnded()})) {
        document.body.classList.toggle(name, is);
    }
    byId('stepBack').disabled = byId('saveScenario').disabled = position === 0;
    byId('stepForward').disabled = position >= lastPosition() && session.now === Infinity || session.ahead;
    byId('savePage').disabled = lastPosition() === 0;
    byId('primary').disabled = !film;
    update('primaryText', playing ? 'Pause' : 'Play');
    showNotice();
    byId('head').hidden = !film || !hasEnded();
    if (!film) return update('caption'), update('steps');
    showChart();
    if (hasEnded()) showEnding(film.run, utf8(result.cause));
    if (!data.saved) byId('stories').firstChild.text = nameOf(scenario);
    document.title = `${scenario.title}: raftlab playground`;
    showSteps();
    drawMoment(true);
}

// ---- Clicks and keys ----

// A function names the control when its turn has come, since the selection may change until then.
const act = name => inTurn(() => controls.steps.has(name()) && addSteps(controls.steps.get(name())));
const onSelected = name => () => act(() => `${name} ${controls.selected}`);
const goToTime = at => goTo(() => moveToStep(stepAt(session.film, at), at));

function selectServer(server) {
    inTurn(() => {
        if (session.film && server < session.film.run.servers) controls.chosen = server;
        redraw();
    });
}

function goToWrite([at, , , , step]) {
    const [begin, end] = session.film.run.variables.steps[step] ?? [at, at];
    display.pinned = {since: begin - 1, at: end};
    goToTime(end);
}

function pickMessage(name) {
    picked.name = name;
    display.pane = 'held';
    pause();
    inTurn(() => document.querySelector('#held .picked')?.scrollIntoView({block: 'nearest'}));
}

function changeSpeed(by) {
    const speed = byId('speed');
    speed.selectedIndex = Math.min(Math.max(speed.selectedIndex + by, 0), speed.length - 1);
    playback.speed = 1 / speed.value;
}

const whenPaused = action => () => {
    byId('save').open = false;
    pause();
    inTurn(action);
};

Object.assign(actions, {
    stepBack: () => goTo(() => moveToStep(session.position - 1)),
    // A step that was stopped halfway ends first; one that is still moving is left at once.
    stepForward: () => {
        const isHalfway = session.now < Infinity && !playback.moving;
        goTo(() => moveToStep(session.position + !isHalfway), true);
    },
    primary: togglePlaying,
    saveScenario: whenPaused(saveScenario),
    savePage: whenPaused(savePage),
});

const PLAY_KEYS = {
    ArrowLeft: actions.stepBack, PageUp: actions.stepBack,
    ArrowRight: actions.stepForward, PageDown: actions.stepForward,
    Home: () => goTo(() => moveToStep(0)), End: () => goTo(() => moveToStep(Infinity)),
    p: togglePlaying, ' ': togglePlaying, '+': () => changeSpeed(1), '=': () => changeSpeed(1), '-': () => changeSpeed(-1),
    w: () => act(() => 'wait 100'), W: () => act(() => 'wait 1000'), d: () => act(() => 'deliver all'),
    h: () => act(() => 'heal'), t: onSelected('time_out'), s: onSelected('submit'), c: onSelected('crash'),
    x: onSelected('split'), n: onSelected('snapshot'),
};

document.onkeydown = press => {
    const action = /^\d$/.test(press.key) ? () => selectServer(+press.key) : PLAY_KEYS[press.key];
    if (!action || press.target.matches('input, select') || press.key === ' ' && press.target !== document.body ||
        press.ctrlKey || press.metaKey || press.altKey) return;
    press.preventDefault();
    action();
};

// By the data attribute of the element.
const PLAY_CLICKS = {
    do: name => act(() => name),
    step: number => goTo(() => moveToStep(+number), true),
    server: number => selectServer(+number),
    pane: name => { display.pane = name; redraw(); fetchVariables(); },
    cell: key => { toggleCell(key); redraw(); },
    write: number => session.film.run.variables && goToWrite(session.film.run.variables.writes[number]),
};

document.onclick = click => {
    const target = click.target.closest(Object.keys(PLAY_CLICKS).map(name => `[data-${name}]`).join());
    const [name, value] = Object.entries(target?.dataset ?? {})[0] ?? [];
    // After a click of the mouse, the space bar should play, and not press that button again.
    if (click.detail) click.target.closest('button')?.blur();
    for (const menu of document.querySelectorAll('#bar details')) menu.open = menu.open && menu.contains(click.target);
    if (target) PLAY_CLICKS[name](value);
    else if (view || !click.target.closest('.history')) onClick(click);
};

// A message may have moved on before the button is released.
byId('letters').onpointerdown = ({target}) => pickMessage(target.closest('[data-message]').dataset.message);
byId('dull').onchange = byId('filter').oninput = () => view && choose();
byId('speed').onchange = ({target}) => { changeSpeed(0); target.blur(); };
byId('clerkChoices').onchange = ({target}) => { redraw(); target.blur(); };
byId('scrub').oninput = ({target: {value}}) => goTo(() => {
    const {begin, stop} = session.film.steps[session.position];
    moveToStep(session.position, value < 1 ? begin + value * (stop - begin) : Infinity);
});
window.onresize = () => { fitLogs(); show(); if (session.film) drawMoment(true); };

// ---- The start ----

function openChoice(scenario, position, isNew) {
    Object.assign(playback, {playing: false, moving: false});
    controls.chosen = -1;
    display.pane = scenario.clerks ? 'clerks' : display.pane;
    return openScenario(scenario, position, isNew);
}

function startMenu() {
    const groups = {Stories: STORIES.map(storyScenario), 'Start afresh': [...SIZES.map(newCluster), newService()]};
    const choices = Object.values(groups).flat();
    put('stories', html('option', {value: '', hidden: ''}, 'Stories and clusters'),
        Object.entries(groups).map(([label, scenarios]) => html('optgroup', {label},
            scenarios.map(choice => html('option', {value: choices.indexOf(choice)}, nameOf(choice))))));
    byId('stories').onchange = ({target}) => {
        openChoice(choices[target.value], 0, true);
        target.value = '';
        target.blur();
    };
}

// Only the first run tells whether the solution is a service.
function startLive() {
    const resume = state => openChoice(state.scenario, state.position);
    const first = data.first && JSON.parse(utf8(data.first)), isFresh = !first && !history.state;
    startMenu();
    window.onpopstate = ({state}) => state && resume(state);
    if (data.impl) setTimeout(watchEdits);
    resume(history.state ?? {scenario: first || newCluster(5), position: first ? first.steps.length : 0});
    inTurn(() => isFresh && session.result?.has_service && openChoice(newService(), 0));
}

// A click in the chart moves its cursor, and the stage follows.
function followChart({cursor}) {
    if (cursor === display.cursor) return;
    display.cursor = cursor;
    goTo(() => moveToStep(cursor.step, cursor.at));
}

painters.splice(0, Infinity, ...painters.filter(paint => ![showRing, showServers, showVariables].includes(paint)),
                followChart);
for (const [flag, selector] of [['ringInSight', '#ring'], ['chartInSight', 'main']]) {
    new IntersectionObserver(changes => {
        display[flag] = changes.at(-1).isIntersecting;
        if (session.film) redraw();
    }).observe(document.querySelector(selector));
}
put('running', data.impl ? utf8(data.impl).replace(/.*\/(?=.)/, '').replace(/^\.\.?$/, 'your code') : 'the reference');
fitLogs();
if (data.saved) {
    document.body.classList.add('saved');
    openChoice(data.saved.scenario, 0);
    togglePlaying();
} else {
    startLive();
}
