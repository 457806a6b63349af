// variables.js - the solution's own variables at a time, and the writes of one of them.
// A cell is one variable, or one element of an array, on one server. Names and values
// come from untrusted code, and html() inserts them as text.
/* global SOON_US, capitalized, clockAt, html, search, timeText, renamed, hostName, nameOf */
/* exported variablesPanel, spanAtCursor, toggleCell, logInMemory, isInTurn */

const ELEMENTS_SHOWN = 9, CHANGES_SHOWN = 8, WRITES_SHOWN = 60;
const TIMER_MOST_US = 60e6;
const KIT_NAMES = /^(host\.|is\.|kit_|commit_number$)/; // of the host kit, which has host.state.term
const ZEROS = ['0', 'false', 'NULL', '(unset)']; // what the unused part of an array holds
const [WRITE_AT, WRITE_VALUE] = [0, 3]; // in [at, server, name, value, step, site, index...]

let openCell = ''; // the key of the cell whose writes are listed

function toggleCell(key) {
    openCell = key === openCell ? '' : key;
}

const compareIndexes = (a, b) => a.indexes.reduce((order, index, i) => order || index - b.indexes[i], 0);

// Returns the cells by their keys, and as rows[name][server], in the order of their indexes.
function cellsOf(run) {
    if (run.cells) return run.cells;
    const {names, writes} = run.variables, byKey = new Map(), rows = names.map(() => run.states.map(() => []));
    writes.forEach(([, server, name, , , , ...indexes], number) => {
        const key = `${server},${names[name]},${indexes}`; // a name has another number in the next run
        if (!byKey.has(key)) {
            byKey.set(key, {key, server, name, indexes, writes: []});
            rows[name][server]?.push(byKey.get(key));
        }
        byKey.get(key).writes.push(number);
    });
    rows.flat().forEach(cells => cells.sort(compareIndexes));
    return run.cells = {byKey, rows, submits: run.events.filter(event => event.kind === 'submit' && event.index)};
}

const writeAt = ({variables}, cell, at) =>
    search(cell.writes, at, number => variables.writes[number][WRITE_AT]);

// The text of a cell; undefined: it does not exist then.
function valueAt(run, cell, at) {
    const {texts, writes} = run.variables;
    return texts[writes[cell.writes[writeAt(run, cell, at)]]?.[WRITE_VALUE]];
}

function cellName({variables}, {name, indexes}) {
    let next = 0;
    return variables.names[name].replaceAll('[]', () => `[${indexes[next++]}]`);
}

// ---- The log ----

// The slots of the array that hold a known command, each with the index at which a leader has taken that.
function logInMemory(run, server, at) {
    const {command, term, length, adds} = run.variables.log, {rows, submits} = cellsOf(run);
    const value = cell => cell && valueAt(run, cell, at);
    const used = length < 0 ? Infinity : +value(rows[length][server][0]) + adds;
    const terms = new Map(rows[term]?.[server].map(cell => [cell.indexes[0], +value(cell)]));
    return rows[command][server].filter(cell => cell.indexes[0] < used && value(cell)).flatMap(cell => {
        const [slot] = cell.indexes, number = +/^c(\d+)$/.exec(value(cell))?.[1];
        const taken = submits.findLast(event => event.command === number && event.at <= at &&
                                                  (term < 0 || event.term === terms.get(slot)));
        return number ? {slot, command: number, term: terms.get(slot) ?? taken?.term, taken: taken?.index} : [];
    });
}

// ---- The table ----

// The microseconds in a unit of the cell, if all its values but 0 were close to its server's clock when they were
// written. That clock starts at one hour, so no count or index comes near it.
function timerUnit(run, cell) {
    const {writes, texts} = run.variables, set = () => cell.writes.map(number => writes[number]).filter(write => +texts[write[WRITE_VALUE]] !== 0);
    cell.unit = cell.unit ?? (!run.left_out[0] && [1000, 1, .001].find(unit => set().length && set().every(write =>
        Math.abs(texts[write[WRITE_VALUE]] * unit - clockAt(run, cell.server, write[WRITE_AT])) < TIMER_MOST_US)) || 0);
    return cell.unit;
}

function valueText(run, {cell, value, at}) {
    if (!+value || !timerUnit(run, cell)) return renamed(run, value);
    const ms = Math.round((value * cell.unit - clockAt(run, cell.server, at)) / 1000);
    return ms >= 0 ? `in ${ms} ms` : `${-ms} ms ago`;
}

function valueButton(run, {cell, value, hasChanged, at}, text = valueText(run, {cell, value, at})) {
    return html('button', {'data-cell': cell.key, class: hasChanged ? 'changed' : '', 'aria-pressed': cell.key === openCell,
                           title: `${cellName(run, cell)} = ${renamed(run, value)}`}, text);
}

// The cells that exist at the time, with their values.
const elementsOf = (run, cells, {since, at}) => cells.flatMap(cell => {
    const value = valueAt(run, cell, at);
    return value === undefined ? [] : {cell, value, at, hasChanged: value !== valueAt(run, cell, since)};
});

// The elements at the end of a long array that are shown as one, as in 0*13.
function unusedOf(elements) {
    const end = elements.at(-1);
    if (elements.length <= ELEMENTS_SHOWN || !ZEROS.includes(end.value)) return [];
    const used = elements.findLastIndex((element, i) => element.value !== end.value ||
        element.hasChanged !== end.hasChanged || gapBefore(element, elements[i - 1])) + 1;
    return elements.length - used > 1 ? elements.slice(used) : [];
}

// What goes before an element so that its place is clear, as gap_before() in variables/print_final.c has it.
function gapBefore({cell: {indexes}}, before) {
    const outer = indexes.slice(0, -1), continues = before && `${before.cell.indexes.slice(0, -1)}` === `${outer}`;
    const absent = (indexes.at(-1) ?? 0) - (continues ? before.cell.indexes.at(-1) + 1 : 0), isFar = absent >= 7;
    const named = isFar ? indexes : continues ? [] : outer;
    return (named.length ? `[${named.join('][')}]: ` : '') + (isFar ? '' : '- '.repeat(absent));
}

// A long array shows the end of its used part, or the part that has changed.
function valuesOf(run, elements) {
    const unused = unusedOf(elements), used = elements.slice(0, elements.length - unused.length);
    const changed = used.findIndex(element => element.hasChanged);
    const last = Math.max(used.length - ELEMENTS_SHOWN, 0), first = changed < 0 ? last : Math.min(changed, last);
    return [first > 0 && '…', ...used.slice(first, first + ELEMENTS_SHOWN)
                .flatMap((element, i) => [gapBefore(element, used[first + i - 1]) || false, valueButton(run, element)]),
            first < last && '…', unused.length > 0 && valueButton(run, unused[0], `${unused[0].value}*${unused.length}`)];
}

// The rows of the changes may be out of sight. Variables that seldom change come first, so timers come last.
function changesLine(run, table, at) {
    const changes = table.map(row => row.flat().filter(element => element.hasChanged)).filter(row => row.length)
        .map(row => ({row, writes: row.reduce((most, {cell}) => Math.max(most, writeAt(run, cell, at)), 0)}))
        .sort((a, b) => a.writes - b.writes);
    const button = ({row}) => {
        const [{cell}] = row, servers = new Set(row.map(element => element.cell.server));
        const name = row.length > 1 ? run.variables.names[cell.name] : cellName(run, cell);
        return valueButton(run, row[0], `${name} on ${servers.size > 1 && servers.size === table[0].length ? 'all' : [...servers].map(server => nameOf(run, server)).join(', ')}`);
    };
    return html('p', {class: 'changes'},
        html('span', {class: 'faint'}, changes.length ? 'Just changed: ' : 'Nothing has just changed. Click a value to see its writes.'),
        changes.slice(0, CHANGES_SHOWN).flatMap(change => [button(change), ' ']),
        changes.length > CHANGES_SHOWN && `and ${changes.length - CHANGES_SHOWN} more`);
}

function writesOf(run, cell, at) {
    const {texts, writes, steps} = run.variables, now = writeAt(run, cell, at);
    const first = Math.max(Math.min(now - WRITES_SHOWN / 2, cell.writes.length - WRITES_SHOWN), 0);
    const text = number => renamed(run, texts[writes[number]?.[WRITE_VALUE]] ?? '–');
    const item = (number, i) => {
        const [time, , , value, step, site] = writes[number], thread = texts[steps[step]?.[3]];
        return html('li', {'data-write': number, class: first + i === now ? 'now' : ''},
            html('span', {class: 'faint'}, `${timeText(run, time)} s `),
            html('b', {}, `${text(cell.writes[first + i - 1])} → ${text(number)}`), ' ',
            texts[site] ?? (thread ? '' : value < 0 ? 'it no longer exists' : 'its first known value'),
            thread && html('span', {class: 'faint'}, ` (${renamed(run, thread)})`));
    };
    const shown = cell.writes.slice(first, first + WRITES_SHOWN);
    return html('div', {class: 'writes'},
        html('h2', {}, `The writes of ${cellName(run, cell)} on ${hostName(run, cell.server)}`,
             shown.length < cell.writes.length && ` (${shown.length} of ${cell.writes.length})`),
        html('ol', {}, shown.map(item)));
}

// The values at span.at, marked if they differ from those at span.since.
function variablesPanel(run, span) {
    const {note, names, since} = run.variables;
    const remark = text => text && html('p', {class: 'faint'}, capitalized(text).replace(/\.?$/, '.'));
    if (!names.length) return [remark(note)];
    if (span.at < since) return [remark(`The variables are recorded from ${timeText(run, since)} s on.`)];
    const {byKey, rows} = cellsOf(run), cell = byKey.get(openCell);
    const known = {at: span.at, since: Math.max(span.since, since)};
    const servers = [...run.states.keys()].filter(server => rows.some(row => row[server].length));
    // A timer comes last, with the other members of its struct if that is a group_timer.
    const timers = names.filter((_, i) => rows[i].flat().some(cell => timerUnit(run, cell)));
    const isTimer = i => timers.includes(names[i]) || timers.includes(names[i].replace(/\.on$/, '.due_ms'));
    const order = [...names.keys()].filter(i => !names.includes('host.state.term') || !KIT_NAMES.test(names[i]))
        .sort((a, b) => isTimer(a) - isTimer(b));
    const table = order.map(i => servers.map(server => elementsOf(run, rows[i][server], known)));
    return [
        changesLine(run, table, span.at),
        html('div', {}, html('table', {},
            html('thead', {}, html('tr', {}, html('td', {}), servers.map(server => html('th', {}, hostName(run, server))))),
            html('tbody', {}, order.map((name, i) => html('tr', {}, html('th', {}, names[name]),
                table[i].map(elements => html('td', {}, valuesOf(run, elements)))))))),
        cell && writesOf(run, cell, span.at), remark(note)];
}

// ---- In a picture ----

// Is this the event at which the picture opens, and does it lie in the turn that the explanation begins with?
const isInTurn = ({turn}, {kind, at}) => kind === 'mark' && turn?.begin <= at && at <= turn.end + SOON_US;

// A handler writes just after its message has arrived, so an event stands for the whole
// step of the thread that it begins or lies in.
function spanAtCursor({run, cursor, told}) {
    if (isInTurn(run, cursor)) return {since: run.turn.begin - 1, at: run.turn.end};

    const server = cursor.kind === 'message' ? cursor.to : cursor.lane, steps = run.variables?.steps ?? [];
    const first = search(steps, cursor.at - 1, ([, end]) => end) + 1;
    const step = steps.slice(first, search(steps, cursor.at + SOON_US, ([, end]) => end) + 1)
        .find(([begin, , of, , from, sent, isReply]) => of === server && (cursor.kind === 'message'
            ? !isReply && from === cursor.lane && sent === cursor.sent : begin <= cursor.at));
    const before = told[search(told, cursor.id - 1, event => event.id)];
    return step ? {since: step[0] - 1, at: step[1]}
        : {since: cursor.kind === 'end' ? (before?.at ?? 0) - SOON_US : cursor.at, at: cursor.at};
}
