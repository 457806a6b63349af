// page.js - tabs, cursor, zoom and filter. A view is a run with what the reader
// has chosen: the events that are drawn and told, the cursor, and the part of
// the axis from `from` to `to`.

const data = JSON.parse(byId('data').textContent);
const views = []; // by tab; made when it is first opened
let view;

// In units of the axis: what can be read at one glance.
const SPAN_WHOLE = 170, SPAN_FIRST = 70, SPAN_LEAST = 2;

const painters = [drawOverview, drawChart, showRing, showServers, showVariables, showDetail, showStory];

function show() {
    if (view) painters.forEach(paint => paint(view));
}

function setWindow(from, span) {
    span = Math.min(Math.max(span, SPAN_LEAST), view.axis.length);
    view.from = Math.max(Math.min(from, view.axis.length - span), 0);
    view.to = view.from + span;
}

function choose() {
    const {run} = view, dull = byId('dull').checked;
    const words = byId('filter').value.toLowerCase().split(' ').filter(Boolean);
    const fitting = run.events.filter(event => matches(run, event, words));
    const shown = fitting.filter(event => dull || !event.dull);
    view.drawn = fitting.filter(event => dull || !event.dull ||
        event.kind === 'log' && !run.groups.length);
    view.told = shown.filter(event => dull || isNews(run, event));
    view.axis = makeAxis(run, shown);
    const span = view.axis.length <= SPAN_WHOLE ? SPAN_WHOLE : SPAN_FIRST;
    setWindow(view.axis.place(view.cursor.at) - span * .8, span);
    put('hidden', `${run.groups.length ? 'Raft, the controller' : 'heartbeats'}, ` +
        `repeats, log lines (${run.events.filter(e => e.dull).length})`);
    show();
}

const mostTelling = ({events, impossible}) =>
    events.find(event => event.kind === 'mark') ?? impossible ?? events.at(-1);

function openTab(number, firstCursor = mostTelling) {
    view = views[number] ??= {run: readRun(data.runs[number])};
    view.cursor ??= firstCursor(view.run);
    put('tabs', data.runs.length > 1 && ['Shrunk run', 'Whole run'].map((name, i) =>
        html('button', {'aria-pressed': i === number, 'data-tab': i}, name)));
    showHead(view.run, utf8(data.rule_says));
    choose();
}

function moveTo(event) {
    if (!event) return;
    const place = view.axis.place(event.at), span = view.to - view.from;
    view.cursor = event;
    if (place < view.from || place > view.to) setWindow(place - span / 2, span);
    show();
}

function zoom(factor, place = view.axis.place(view.cursor.at)) {
    if (place < view.from || place > view.to) place = (view.from + view.to) / 2;
    setWindow(place - (place - view.from) * factor, (view.to - view.from) * factor);
    show();
}

const PLAY_MS = 900; // for each sentence
let player;

// Move the cursor through the story, from its start if the cursor is at its end.
function togglePlay() {
    const atEnd = () => view.cursor.id >= view.told.at(-1).id;
    player = player ? clearInterval(player)
        : setInterval(() => atEnd() ? togglePlay() : actions.next(), PLAY_MS);
    byId('play').setAttribute('aria-pressed', !!player);
    if (player && atEnd()) actions.first();
}

// By the id of their button, if they have one.
const actions = {
    back: () => moveTo(view.told.findLast(event => event.id < view.cursor.id)),
    next: () => moveTo(view.told.find(event => event.id > view.cursor.id)),
    first: () => moveTo(view.told[0]),
    last: () => moveTo(view.told.at(-1)),
    play: togglePlay,
    in: () => zoom(1 / 2),
    out: () => zoom(2),
    all: () => { setWindow(0, Infinity); show(); },
    find: () => byId('filter').focus(),
    theme: () => document.documentElement.classList.toggle('dark'),
};
const KEYS = {ArrowLeft: 'back', ArrowRight: 'next', Home: 'first', End: 'last', ' ': 'play',
              '+': 'in', '=': 'in', '-': 'out', '0': 'all', '/': 'find'};

const pointerX = input => input.clientX - byId('chart').getBoundingClientRect().left;

function onClick(click) {
    const {event, tab, cell, write} =
        click.target.closest('[data-event], [data-tab], [data-cell], [data-write]')?.dataset ?? {};
    if (tab) {
        openTab(+tab);
    } else if (cell) {
        toggleCell(cell);
        show();
    } else if (write) {
        moveToWrite(view, view.run.variables.writes[write]);
    } else if (event) {
        moveTo(view.run.events[event]);
    } else if (click.target.closest('#chart')) {
        moveTo(view.told[search(view.told, view.axis.time(placeAt(view, pointerX(click))))]);
    } else {
        actions[click.target.id]?.();
    }
}

function onKey(press) {
    if (!KEYS[press.key] || press.target.id === 'filter' ||
        press.key === ' ' && press.target !== document.body ||
        press.ctrlKey || press.metaKey || press.altKey) return;
    press.preventDefault();
    actions[KEYS[press.key]]();
}

function onWheel(wheel) {
    const span = view.to - view.from, sideways = wheel.shiftKey && wheel.deltaY || wheel.deltaX;
    if (!wheel.ctrlKey && !sideways) return;
    wheel.preventDefault();
    if (wheel.ctrlKey) {
        zoom(Math.exp(wheel.deltaY / 300), placeAt(view, pointerX(wheel)));
    } else {
        setWindow(view.from + span * sideways / 1000, span);
        show();
    }
}

// In the overview a drag chooses the window, and a click moves it.
function onBrush(down) {
    const {axis, run} = view, begin = axis.time(0), span = view.to - view.from;
    const place = input => axis.place(begin + (run.end - begin) *
        (pointerX(input) - LEFT) / (byId('chart').clientWidth - LEFT - RIGHT));
    const follow = move => {
        const a = place(down), b = place(move);
        if (Math.abs(move.clientX - down.clientX) < 3) setWindow(a - span / 2, span);
        else setWindow(Math.min(a, b), Math.abs(a - b));
        drawOverview(view);
    };
    document.onpointermove = follow;
    document.onpointerup = up => {
        document.onpointermove = document.onpointerup = null;
        follow(up);
        const last = view.told[search(view.told, axis.time(view.to))];
        view.cursor = last ?? view.cursor;
        show();
    };
}

document.onclick = onClick;
document.onkeydown = onKey;
window.onresize = show;
byId('chart').addEventListener('wheel', onWheel, {passive: false});
byId('overview').onpointerdown = onBrush;
byId('dull').onchange = byId('filter').oninput = choose;
if (matchMedia('(prefers-color-scheme: dark)').matches) actions.theme();
if (data.runs.length) openTab(0);
