// page.js - the cursor, zoom and filter of the chart and the events. A view is a run with
// the events that are drawn and told, the cursor, and the part of the axis from `from` to `to`.

const data = JSON.parse(byId('data').textContent);
const isPicture = data.runs.length > 0; // of a run that is over; else the page is a playground
let view;

// A history from lincheck has no servers, and its callers are no clerks.
if (isPicture && !data.runs[0].servers) document.querySelector('[data-pane=clerks]').textContent = 'Clients';

// A picture opens with its explanation, if that has more to say than the banner.
const firstPane = () => !isPicture ? 'held' : data.runs[0].passages?.some(([kind]) => kind !== 'failure') ? 'output' : 'diagram';

// In units of the axis: what can be read at one glance.
const SPAN_WHOLE = 120, SPAN_FIRST = 60, SPAN_OF_SERVICE = 36, SPAN_LEAST = 2, MOVE_MOST = 150;
const PHONE_PX = 520; // as in play.css

function show() {
    if (!view) return;
    if (!byId('diagram').hidden) [drawOverview, drawChart].forEach(paint => paint(view));
    if (!byId('events').hidden) showStory(view);
    if (!byId('detail').hidden) showDetail(view);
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
    const share = innerWidth < PHONE_PX ? .5 : 1;
    const span = share * (view.axis.length <= share * SPAN_WHOLE ? SPAN_WHOLE : run.hasOperations ? SPAN_OF_SERVICE : SPAN_FIRST);
    const place = view.axis.place(view.cursor.at);
    // From a shard's move, the window reaches to the operation that failed.
    if (view.cursor === run.move) {
        const way = Math.min(view.axis.place(run.impossible.returned ?? run.end) - place, MOVE_MOST) + SPAN_LEAST;
        setWindow(place - way * .2, way * 1.3);
    } else {
        setWindow(place - span * .8, span);
    }
    byId('filter').placeholder = !run.servers ? 'Filter, as in get' : `Filter, as in server:1 ${run.hasRaft ? 'term:3 vote' : 'lost'}`;
    put('hidden', `${run.groups.length ? 'and Raft\'s messages' : run.hasRaft ? 'and heartbeats' : ''} (${run.events.filter(e => e.dull).length})`);
    byId('dull').parentNode.hidden = !run.servers;
    show();
}

function moveTo(run, event) {
    if (view?.run !== run) {
        view = {run, cursor: event};
        return choose();
    }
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

const pointerX = input => input.clientX - byId('chart').getBoundingClientRect().left;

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
        show();
        goToEvent(view.told[search(view.told, axis.time(view.to))]);
    };
}

byId('chart').addEventListener('wheel', onWheel, {passive: false});
byId('chart').onclick = click => click.target.closest('[data-event]') ||
    goToEvent(view.told[search(view.told, view.axis.time(placeAt(view, pointerX(click))))]);
byId('overview').onpointerdown = onBrush;
byId('dull').onchange = byId('filter').oninput = choose;
