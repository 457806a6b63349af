// moment.js - where the steps of a run end. A step never changes what came before
// it, so stepping back needs no server.
/* global utf8 */
/* exported ROW_STEP, stepEnds, runUpTo */

// From enum row_kind in tester/debug/view/sheet.h.
const ROW_STEP = 0, ROW_MESSAGE = 6, ROW_GROUP = 11, ROW_HELD = 13, ROW_STEP_END = 14;

// Element n says how things were after n steps: the number of rows, the time, the
// held messages, and why the step was refused. A step that the run did not survive has
// no element. The array's `begun` is the last step that was started.
/** @typedef {{rows: number, at: number, held: any[], refused?: string}[] & {begun?: number}} StepEnds */
function stepEnds(run) {
    const items = new Map(run.items), ends = /** @type {StepEnds} */ ([]);
    const text = item => utf8(items.get(item));
    let at = 0, held = [];
    ends.begun = 0;
    run.rows.forEach(([kind, , since, lane, [reason, request], ...numbers], rows) => {
        at += since;
        if (kind === ROW_STEP) {
            ends.begun = numbers[0];
            if (!ends[ends.begun - 1]) ends[ends.begun - 1] = {rows, at, held: []};
        } else if (kind === ROW_HELD) {
            const [callee = 0, isReply = 0, age = 0] = numbers;
            const [from, to] = isReply ? [callee, lane] : [lane, callee];
            held.push({from, to, isReply, call: [lane, callee, at - age, request].join(),
                       nth: held.filter(other => other.from === from && other.to === to).length + 1});
        } else if (kind === ROW_STEP_END) {
            ends[ends.begun] = {rows, at, held, refused: text(reason)};
            held = [];
        }
    });
    // The steps of groups do not tell of their ends.
    if (run.verdict === 'pass' && run.rows.some(([kind]) => kind === ROW_GROUP)) ends[ends.begun] = {rows: run.rows.length, at, held};
    return ends;
}

// The data of a run without what happened after one of those ends, such as the shutdown.
function runUpTo(run, end) {
    const held = new Set(end.held.map(message => message.call));
    let at = 0;
    const rows = run.rows.slice(0, end.rows).map(row => {
        const [kind, rank, since, lane, items, to = 0, ...times] = row;
        at += since;
        if (kind !== ROW_MESSAGE) return row;
        const [arrived, answered, returned] = [0, 1, 2]
            .map(i => at + times[i] - 1 <= end.at ? times[i] : 0);
        const why = held.has([lane, to, at, items[1]].join()) ? 0 : times[3];
        return [kind, rank, since, lane, answered ? items : items.slice(0, 2), to,
                arrived, answered, returned, why];
    });
    return {...run, rows, end: end.at, unfinished: true, verdict: 'pass', rule: '', what: '',
            notes: '', threads: '', where: '', places: ''};
}
