// chart.js - draws lanes and arrows. Only what is in sight becomes an element,
// so a long run costs no more than a short one.

const LEFT = 62, RIGHT = 64, TOP = 66, BAND = 20, CLIENT_LANE = 28, SHARD_LANE = 34, STEP_ROW = 20;
const LANE_LEAST = 40, LANES_FIT = 5, ROW = 12, TICK_GAP = 40;
const THIN_LANE = 11, THIN_BAND = 4, THICK_LANES_MOST = 9;
const LONG_WAIT_US = 20000, BREAKS_MOST = 6;
const EVENTS_MOST = 1500; // more are a carpet

// All text enters the page here, as text nodes.
function fill(element, attributes, children) {
    for (const name in attributes) element.setAttribute(name, attributes[name]);
    element.append(...children.flat().filter(child => child || child === 0));
    return element;
}
const html = (tag, attributes, ...children) =>
    fill(document.createElement(tag), attributes, children);
const svg = (tag, attributes, ...children) =>
    fill(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
const paragraph = (style, ...texts) => texts.at(-1) && html('p', {class: style}, texts);
const folded = (title, text, isOpen) => text && html('details', isOpen ? {open: ''} : {},
    html('summary', {}, title), html('pre', {}, text));
const byId = id => document.getElementById(id);
const put = (id, ...children) =>
    byId(id).replaceChildren(...children.flat().filter(Boolean));

const line = (x1, y1, x2, y2, style = '') => svg('line', {x1, y1, x2, y2, class: style});
const label = (x, y, text, style = '') => svg('text', {x, y, class: style}, text);
const box = (x, y, width, height, style) =>
    svg('rect', {x, y, width: Math.max(width, 1), height, class: style});
const ruler = document.createElement('canvas').getContext('2d');
function widthOf(text, isBold) {
    ruler.font = `${isBold ? 'bold ' : ''}11px system-ui, sans-serif`; // as in page.css
    return ruler.measureText(text).width;
}

// As much of a text as fits; '' if that is next to nothing.
function cutTo(text, width, isBold) {
    let most = Math.min(text.length, Math.floor(width / 3));
    while (most > 3 && widthOf(abridged(text, most), isBold) > width) most--;
    return most > 3 || most === text.length ? abridged(text, most) : '';
}

const termStyle = term => 't' + (term > 0 ? (term - 1) % 5 + 1 : 0);

// Places on the axis: linear within a burst of events, logarithmic between
// bursts, as a message takes 0.4 ms and an election timeout a thousand times that.
function makeAxis(run, events) {
    const all = [];
    for (const {at, sent, returned} of events) all.push(at, sent ?? at, returned ?? at);
    const times = Float64Array.from(all).sort().filter((at, i, of) => at !== of[i - 1]);
    const places = new Float64Array(times.length);
    for (let i = 1; i < times.length; i++) {
        const gap = (times[i] - times[i - 1]) / SOON_US;
        places[i] = places[i - 1] +
            (!run.servers ? 3 : gap < 1 ? gap : 1 + Math.log(gap) / 4);
    }
    const convert = (from, to) => value => {
        const i = search(from, value, element => element);
        if (i < 0 || i === from.length - 1) return to[Math.max(i, 0)];
        return to[i] + (to[i + 1] - to[i]) * (value - from[i]) / (from[i + 1] - from[i]);
    };
    return {times, length: places.at(-1) || 1, place: convert(times, places),
            time: convert(places, times)};
}

// Where things are in the picture of a view.
function makeFrame(view, width) {
    const {run, axis, from, to} = view;
    const begin = axis.time(from), end = axis.time(to);
    const until = event => event.returned ?? (event.kind === 'op' ? run.end : event.at);
    const sight = view.drawn.filter(
        event => (event.sent ?? event.at) <= end && until(event) >= begin);
    const crowded = sight.length > EVENTS_MOST;
    const events = !crowded ? sight : sight.filter(
        event => event.wrong || ['step', 'mark', 'config'].includes(event.kind));
    // The clerks at fault come first, so that they are in sight, and those that get no answer come last.
    const lanesWith = test => new Set(events.filter(test).map(event => event.lane));
    const atFault = lanesWith(event => event.wrong), answered = lanesWith(event => event.returned !== undefined);
    const rank = lane => atFault.has(lane) ? 0 : answered.has(lane) ? 1 : 2;
    const clients = [...lanesWith(event => event.lane >= run.servers)].sort((a, b) => rank(a) - rank(b) || a - b);
    // A group is one lane, unless its Raft is shown. Of many lanes, the idle ones are left out.
    const isMerged = run.isOfGroups && !byId('dull').checked, laneOf = lane => isMerged ? groupOf(run, lane)?.first : lane;
    const all = [...new Set(run.states.map((_, lane) => laneOf(lane)))], owners = run.move ? [run.move, run.move.before] : [];
    const busy = new Set([...events.flatMap(({lane, to}) => [lane, to].map(laneOf)),
                          ...run.groups.filter(({gid}) => owners.some(config => config.owners[run.shard] === gid)).map(({first}) => first)]);
    const hidesIdle = all.length > LANES_FIT && (isMerged || !run.groups.length) && all.some(lane => busy.has(lane));
    const needed = all.filter(lane => !hidesIdle || busy.has(lane));
    // All lanes fit on one screen if they have no words. A Raft needs those for its terms.
    const isThin = !run.hasRaft && needed.length > THICK_LANES_MOST, least = isThin ? THIN_LANE : LANE_LEAST;
    const lanes = isThin ? all : needed;
    const shards = run.configs.length ? shardsShown(run) : [], first = isMerged && !run.scenario ? TOP - STEP_ROW : TOP;
    const top = first + shards.length * SHARD_LANE, foot = clients.length ? 0 : 30;
    // The details of an event may cover the end of the chart, but do not move its lanes.
    const room = byId('diagram').clientHeight + byId('detail').offsetHeight - byId('overview').clientHeight -
        top - foot - clients.length * CLIENT_LANE - 30;
    const gap = run.groups.length && !isMerged ? GROUPED_LANE
        : Math.min(Math.max(room / (lanes.length - !clients.length || 1), isMerged ? 36 : least), 110);
    const below = top + lanes.length * gap, taken = [];
    const x = at => LEFT + (axis.place(at) - from) / (to - from) * (width - LEFT - RIGHT);
    return {
        run, begin, end, events, crowded, lanes, clients, width, x, isMerged, shards, first, isThin, band: isThin ? THIN_BAND : BAND,
        height: below + clients.length * CLIENT_LANE + (clients.length ? 0 : foot - gap),
        inside: at => Math.min(Math.max(x(at), LEFT), width - RIGHT),
        y: lane => lane < run.servers ? top + lanes.indexOf(laneOf(lane)) * gap
            : below + clients.indexOf(lane) * CLIENT_LANE,
        // Reserve room for a label. False: another one is there, or the chart ends.
        claim: (left, y, size) => left >= LEFT - 4 && left + size <= width &&
            !taken.some(([l, r, at]) => Math.abs(at - y) < ROW && l < left + size + 3 && left < r + 3) &&
            taken.push([left, left + size, y]) > 0,
    };
}

// It begins at x, or with the style "right" it ends there.
function freeLabel(frame, x, y, text, style = '', isBold = false) {
    const width = text && widthOf(text, isBold);
    return text && frame.claim(style.includes('right') ? x - width : x, y, width) && label(x, y, text, 'halo ' + style);
}

// Each span is a box with the longest of its texts that fits.
function drawSpans({inside, claim, band, isThin}, y, spans) {
    return spans.filter(span => inside(span.until) > inside(span.at)).flatMap(({at, until, style, texts, role}) => {
        const x = inside(at), width = inside(until) - x, size = text => widthOf(text, role === 'leader');
        const text = (!isThin || role === 'down') && texts.find(text => size(text) + 5 < width && claim(x + 3, y + 4, size(text)));
        return [box(x, y - band / 2, width, band, style), text && label(x + 3, y + 4, text, role)];
    });
}

function bandsOf(run, lane, isMerged) {
    const group = groupOf(run, lane), kind = kindOf(run, lane);
    if (isMerged && group) return group.leaders ??= leadersOf(run, group);
    return (run.bands[lane] ?? []).map(band => {
        const {role, term} = band;
        return {...band, style: kind ? `${role} ${kindStyle(run, lane)}` : `${role} ${termStyle(term)}`,
                texts: role === 'down' ? ['down'] : kind ? [kind.name] : role === 'follower' ? [`term ${term}`]
                    : [`${role}, term ${term}`, role, `term ${term}`]};
    });
}

const cutsOf = (run, lane, isMerged) => (isMerged ? peersOf(run, lane) : [lane])
    .flatMap(server => (run.cuts[server] ?? []).filter(span => span.cut || span.apart).map(span => ({...span, server})));

// The lane of a group says which of its servers are cut off.
function drawLane(frame, lane) {
    const {run, inside} = frame, isMerged = frame.isMerged && lane < run.servers, y = frame.y(lane), above = frame.isThin ? y : y - BAND / 2 - 4;
    const cuts = cutsOf(run, lane, isMerged).filter(span => inside(span.until) > inside(span.at));
    const servers = ({at}) => cuts.filter(other => Math.abs(inside(other.at) - inside(at)) < BAND).map(({server}) => server);
    const words = span => isMerged ? `server ${servers(span).join(', ')} cut off` : 'cut off';
    return svg('g', {class: 'lane'}, drawSpans(frame, y, bandsOf(run, lane, isMerged)),
        cuts.map(span => line(inside(span.at), above, inside(span.until), above, 'cut')),
        cuts.map(span => freeLabel(frame, inside(span.at), above + (frame.isThin ? 4 : -4), words(span), 'vote')));
}

// One that does not arrive is a stub, with a cross if it is lost.
function drawArrow(frame, from, to, sent, arrived, style, text, lost) {
    const way = Math.sign(frame.y(to) - frame.y(from));
    const x1 = frame.x(sent), y1 = frame.y(from) + way * frame.band / 2;
    if (arrived === undefined) {
        return [line(x1, y1, x1 + 3, y1 + way * 8, style + ' aside'),
                freeLabel(frame, x1 - 1, y1 + (frame.isThin ? 0 : way * 12) + 4, lost ? '✕' : '…')];
    }
    const x2 = frame.x(arrived), y2 = frame.y(to) - way * frame.band / 2;
    const angle = Math.atan2(y2 - y1, x2 - x1) * 180 / Math.PI;
    return [line(x1, y1, x2, y2, style), line(x1, y1, x2, y2, 'target'),
            svg('path', {d: 'M0 0L-8 3V-3z', transform: `translate(${x2} ${y2}) rotate(${angle})`}),
            style ? freeLabel(frame, x1 + 5, y1 + way * 9 + 4, text)
                : freeLabel(frame, x2 - 8, y2 - way * 9 + 4, text, 'right')];
}

function drawMessage(frame, message) {
    const {lane, to, sent, arrived, answered, returned, why} = message;
    const {entries, style, yes, snapshot} = gist(frame.run, message);
    const answer = yes === false ? 'no' : yes && style === 'vote' && 'yes';
    const text = entries ?? (style === 'vote' ? 'vote?' : snapshot ? 'snapshot' : message.isRetry ? 'retry'
        : frame.isMerged && lane >= frame.run.servers ? `to server ${to}` : isOwnProtocol(frame.run, message) && message.method);
    return svg('g', {class: message.wrong ? '' : message.struck ? 'vote' : style},
        drawArrow(frame, lane, to, sent, arrived, '', !frame.isThin && text, why),
        message.reply && drawArrow(frame, to, lane, answered, returned, 'reply', answer, why));
}

function drawOp(frame, op) {
    const {run} = frame, x = frame.inside(op.sent), y = frame.y(op.lane);
    const width = frame.inside(op.returned ?? run.end) - x;
    const text = (op.wrong ? '✕ ' : op.order ? `#${op.order} ` : '') + op.words;
    const next = frame.events.find(e => e.id > op.id && e.kind === 'op' && e.lane === op.lane);
    const free = (next ? frame.inside(next.sent) : frame.width) - x;
    const shown = cutTo(text, Math.max(free - 6, op.wrong ? 120 : 0), op.wrong), size = widthOf(shown, op.wrong);
    const left = Math.min(x + 3, frame.width - size), elsewhere = run.impossible && !op.wrong && run.impossible.key !== op.key;
    return svg('g', {class: elsewhere ? 'aside' : ''},
        box(x, y - BAND / 2, width, BAND, op.order && !elsewhere && !op.wrong ? 'box t1' : 'box'),
        shown && frame.claim(left, y + 4, size) && label(left, y + 4, shown, op.wrong ? 'halo' : ''));
}

// A tick below the lane, and a box with the first of the texts for which there is room.
function drawTag(frame, {wrong}, x, y, ...texts) {
    if (frame.isThin && !wrong) return box(x - 2, y - 3, 5, 6, 'box');
    if (frame.isThin) y -= 19; // below its own lane, the box would lie on the next
    const width = text => widthOf(text, wrong) + 6, left = text => Math.min(x, frame.width - width(text) - 2);
    const text = texts.find(text => frame.claim(left(text), y + 23, width(text)));
    return [line(x, y + 10, x, y + 14), text && box(left(text), y + 12, width(text), 14, 'box'), text && label(left(text) + 3, y + 23, text)];
}

// Steps that begin at almost the same place share a label.
function drawStep(frame, event, x) {
    const steps = frame.events.filter(({kind}) => kind === 'step'), isNear = (a, b) => a && b && frame.x(b.at) - frame.x(a.at) < 14;
    let first = steps.indexOf(event);
    const next = steps[first + 1], room = (next ? frame.x(next.at) : frame.width) - x - 8;
    while (isNear(steps[first - 1], steps[first])) first--;
    const numbers = steps[first] === event ? `${event.number}` : `${steps[first].number}–${event.number}`;
    const words = steps[first] === event && room > 110 ? cutTo(sentence(frame.run, event), room, true)
        : `step${steps[first] === event ? '' : 's'} ${numbers}`;
    const text = widthOf(words, true) <= room ? words : numbers, at = y => freeLabel(frame, x + 3, y, text, '', true);
    return [line(x, 20, x, frame.height), !isNear(event, next) && (at(31) || at(43))];
}

// A slow write is a bracket below the lane, for as long as it takes.
function drawWrite(frame, event, x, y) {
    if (event.name !== 'write_begins') {
        const words = {write_is_held: 'write is held', write_fails: 'write fails', writes_are_lost: 'open writes are lost'};
        return drawTag(frame, event, x, y, words[event.name] ?? 'write');
    }
    const end = frame.inside(event.at + event.value / 1000);
    return [line(x, y + 9, x, y + 13), line(x, y + 11, end, y + 11), line(end, y + 9, end, y + 13)];
}

function shapesOf(frame, event) {
    const {run, height} = frame, x = frame.x(event.at), y = frame.y(event.lane);
    const name = commandName(run, event.command);
    const tag = (...texts) => drawTag(frame, event, x, y, ...texts), isRed = event.wrong || event.kind === 'mark';
    const beside = (text, at, style) => freeLabel(frame, x + 5, at, text, style, isRed) || freeLabel(frame, x - 5, at, text, 'right ' + style, isRed);
    const flag = text => [line(x, frame.first - 31, x, height), beside(text, frame.first - 22, '')];
    switch (event.kind) {
    case 'message': return drawMessage(frame, event);
    case 'op': return drawOp(frame, event);
    case 'step': return drawStep(frame, event, x);
    case 'log': return line(x, y + 7, x, y + 10, 'faint');
    case 'call': return tag(`${event.byServer ? 'calls' : 'the test calls'} ${event.title}`, event.title);
    case 'return': return tag(`${event.call.title} returns`);
    case 'config': return [line(x, frame.first - 26, x, height), beside(`configuration ${event.number}`, frame.first - 14, '')];
    case 'mark': return flag('look here');
    case 'end': return !run.impossible && flag(run.unfinished ? 'now' : run.failed ? 'the run fails' : 'the run ends');
    case 'state': return event.wrong && tag('becomes leader');
    case 'save': return event.wrong && tag('saves its log');
    case 'apply':
        return event.joined ? tag() : event.snapshot ? tag('applies a snapshot')
            : event.first ? tag(`applies entries ${event.first}–${event.index}`)
            : tag(...event.wrong ? [`applies ${name} at index ${event.index}`] : [], `applies ${name}`);
    case 'submit':
        return [`▼${name}`, '▼'].reduce((drawn, text) => drawn || freeLabel(frame, x - 4, y - 14,
            event.refused ? text.replace('▼', '▽') : text, event.wrong ? '' : 'entries', isRed), false);
    case 'fault':
        if (event.name.startsWith('write')) return drawWrite(frame, event, x, y);
        if (event.name === 'premise') return flag('faults end');
        if (event.name === 'crash' && frame.isMerged) return tag(`server ${event.lane} crashes`);
        return event.name === 'start' && event.value > 1 &&
            [line(x, y - frame.band / 2 - 4, x, y + frame.band / 2), freeLabel(frame, x - 4, frame.isThin ? y + 4 : y - 16, frame.isMerged ? `server ${event.lane} restarts` : 'restarts')];
    }
}

// The axis is not linear, so its ticks stand at events, and its longest waits are drawn as breaks.
function drawAxis(frame, {times}) {
    const {run, begin, end, x, width} = frame, digits = end - begin < LONG_WAIT_US ? 6 : 3;
    const shown = [...times.subarray(search(times, begin - 1, at => at) + 1, search(times, end, at => at) + 1)];
    const waits = shown.slice(1).map((to, i) => [shown[i], to]).filter(([from, to]) => run.servers && to - from >= LONG_WAIT_US)
        .sort(([a, b], [c, d]) => d - c - (b - a)).slice(0, BREAKS_MOST);
    const tick = (at, gap) => {
        const text = timeText(run, at, digits) + (run.servers ? ' s' : '');
        return frame.claim(x(at) - gap, 11, widthOf(text) + 3 + gap) && [line(x(at), 4, x(at), 18, 'faint'), label(x(at) + 3, 11, text, 'faint')];
    };
    const every = Math.ceil(shown.length / 100);
    return svg('g', {class: 'axis'}, line(LEFT, 18, width - RIGHT, 18, 'aside'),
        waits.flatMap(([from, to]) => [tick(to, 0) || [], svg('path', {class: 'break', d: `M${(x(from) + x(to)) / 2 - 4} 23l4 -10m4 0l-4 10`},
            svg('title', {}, `${Math.round((to - from) / 1000)} ms pass`))].flat()),
        shown.filter((_, i) => i % every === 0).flatMap((at, i) => tick(at, i && TICK_GAP) || []));
}

function styleOf(view, event) {
    return event.kind + (event.wrong ? ' wrong' : '') + (event === view.cursor ? ' now' : '');
}

function drawChart(view) {
    const {run} = view, width = byId('chart').clientWidth;
    const frame = makeFrame(view, width), {height} = frame;
    const lanes = [...frame.lanes, ...frame.clients];
    // What matters most claims its room first, and lies on top.
    const isBlamed = ({lane, sent}) => lane === run.impossible?.lane && sent >= run.impossible.sent && frame.isMerged;
    const weight = event => event.wrong || event.kind === 'mark' ? 0 : event === run.move || isBlamed(event) ? 1
        : event.kind === 'apply' ? 3 : !event.method || event.struck ? 2 : gist(run, event).entries ? 4 : 5;
    const draw = events => events.map(event => {
        const shapes = shapesOf(frame, event);
        return shapes && svg('g', {class: styleOf(view, event), 'data-event': event.id},
                             svg('title', {}, sentence(run, event)), shapes);
    }).reverse();
    const sorted = [...frame.events].sort((a, b) => weight(a) - weight(b)), red = draw(sorted.filter(event => !weight(event)));
    const bands = lanes.map(lane => drawLane(frame, lane)), others = draw(sorted.filter(weight));
    const cursor = frame.x(view.cursor.at);
    byId('chart').setAttribute('viewBox', `0 0 ${width} ${height}`);
    put('chart', bands, line(cursor, 18, cursor, height, 'cursor'), others, red, drawAxis(frame, view.axis),
        box(0, 0, LEFT - 4, height, ''),
        lanes.map(lane => !(frame.isMerged && lane < run.servers) && label(0, frame.y(lane) + 4, hostName(run, lane))),
        drawGroups(frame), frame.shards.map((shard, i) => drawShard(frame, shard, frame.first + i * SHARD_LANE)),
        frame.crowded && label(LEFT, 46, 'There are too many events to draw. Zoom in, or drag over the overview.', 'halo'));
}

function placeAt(view, x) {
    return view.from +
        (view.to - view.from) * (x - LEFT) / (byId('chart').clientWidth - LEFT - RIGHT);
}

// Terms, leaders and faults of all the run, in even time.
function drawOverview(view) {
    const {run, axis} = view, width = byId('chart').clientWidth, begin = axis.time(0);
    const lanes = run.isOfGroups ? run.groups.map(({first}) => first) : [...run.states.keys()];
    const height = 26, step = 16 / Math.max(lanes.length, 2);
    const x = at => LEFT + Math.max(at - begin, 0) / (run.end - begin || 1) * (width - LEFT - RIGHT);
    const strip = (span, y, size, style) => box(x(span.at), y, x(span.until) - x(span.at), size, style);
    const stroke = (span, y, style) => line(x(span.at), y, x(span.until), y, style);
    byId('overview').setAttribute('viewBox', `0 0 ${width} ${height}`);
    put('overview', label(0, height / 2 + 6, 'whole run', 'faint'),
        run.servers > 0 && label(width, height / 2 + 6, `${timeText(run, run.end, run.end < 1e6 ? 3 : 1)} s`, 'faint right'),
        lanes.flatMap((lane, row) => [
            ...bandsOf(run, lane, run.isOfGroups).flatMap(band => [
                !band.style.startsWith('down') && strip(band, 7 + row * step, step * .85, band.style.split(' ').at(-1)),
                band.role === 'leader' && stroke(band, 7 + (row + .4) * step)]),
            ...cutsOf(run, lane, run.isOfGroups).map(span => stroke(span, 7.5 + row * step, 'vote reply'))]),
        stroke({at: begin, until: run.end}, height - 1, 'aside'),
        strip({at: axis.time(view.from), until: axis.time(view.to)}, 4, height - 5, 'window'));
}
