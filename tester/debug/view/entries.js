// entries.js - which entry a server has at which index, and where the run does not tell.
//
// A saved log is a list of terms and commands, without indexes. Its first entry should have the index that
// raft_start() has returned for it, and should follow the snapshot. A bug can contradict either, and so can a
// design that keeps some entries of a snapshot. The server's own reports and applies then decide.
/* global SOON_US, logInMemory, peersOf */
/* exported followSaves, layoutOf, savedLog, knownLog, isUnknown, sharedEntry, isSameEntry, isCommitted */

// How an item continues the log before it. An empty entry takes no index, and one whose command is unknown may.
//   place    of the last entry with a known command, from 0; NaN: it is not known
//   unread   the entries with unknown commands since then, and `leading` those before the first known one
//   taken    the index at place 0, according to raft_start()
//   strays   a later entry is not where raft_start() has put it, by a bug or because the save is a journal
function extendedLayout(before, [, [, command], , index]) {
    if (command <= 0) return command ? {...before, unread: before.unread + 1} : before;

    const next = before.place + 1, told = index ? index - before.taken : NaN;
    const place = !next || !before.unread ? next : told >= next && told <= next + before.unread ? told : NaN;
    return {root: before.root, leading: next ? before.leading : before.unread, unread: 0, place,
            taken: before.taken ?? (index ? index - place : undefined), strays: before.strays || Math.abs(told - place) > 0};
}

// A large page lacks the beginning of a long log, which then counts as unread.
function layoutOf(run, number) {
    const items = [];
    for (; !run.layouts.has(number) && run.items.get(number)?.[1]; number = items.at(-1)[2]) items.push(run.items.get(number));

    let layout = run.layouts.get(number) ?? {root: items.at(-1)?.[0], place: -1, unread: number ? Infinity : 0};
    for (const item of items.reverse()) run.layouts.set(item[0], layout = extendedLayout(layout, item));
    return layout;
}

// An era is a server's saves from one trimming or restart to the next. Their logs begin at the same index.
// Each save also gets the last index that its server has reported with it, just before or after.
function followSaves(run) {
    const eras = [];
    run.layouts = new Map();
    for (const event of run.events) {
        const {kind, lane, old} = event, era = eras[lane], last = era?.saves.at(-1);
        if (kind === 'save') {
            const {root} = layoutOf(run, event.entry);
            if (!era || era.root !== root || last.snapshot !== event.snapshot) eras[lane] = {root, saves: [], applies: []};
            Object.assign(event, {era: eras[lane], reported: old.commit >= 0 ? old.last : undefined});
            event.era.saves.push(event);
        } else if (kind === 'state' && last && !last.isReported && event.commit >= 0 && event.at - last.at < SOON_US) {
            Object.assign(last, {reported: event.last, isReported: true});
        } else if (kind === 'apply' && !event.snapshot) {
            era?.applies.push(event);
        } else if (kind === 'gap') {
            eras.length = 0;
        } else if (event.name === 'start') {
            eras[lane] = undefined;
        }
    }
}

// The entries of a save if the first has this index, from the end back to one that is `enough`.
function entriesFrom(run, save, first, enough) {
    const entries = [];
    for (let item = run.items.get(save.entry); item?.[1]; item = run.items.get(item[2])) {
        const [number, [term, command]] = item, index = first + layoutOf(run, number).place;
        if (command <= 0 || !(index > 0)) continue;
        entries.push({number, term, command, index});
        if (enough(entries.at(-1))) break;
    }
    return entries.reverse();
}

function endsAsReported(run, {entry, reported}, first) {
    const {place, unread} = layoutOf(run, entry);
    return reported >= first + place && reported <= first + place + unread;
}

// The index of the first known entry in an era's logs; NaN: the run does not tell.
function firstIndexOf(run, {saves, applies}) {
    const layouts = saves.map(save => layoutOf(run, save.entry)), {snapshot} = saves[0];
    const {taken, leading} = layouts.findLast(layout => layout.taken) ?? layouts.at(-1);
    const follows = !leading ? snapshot + 1 : leading < Infinity && taken > snapshot && taken <= snapshot + 1 + leading ? taken : NaN;
    const candidates = [...new Set([taken, follows])].filter(index => index > 0);
    if (taken === follows && !snapshot) return taken;

    const holdsApplied = ({old, index, command}) => first =>
        entriesFrom(run, old.save, first, entry => entry.index <= index).some(entry => entry.index === index && entry.command === command);
    // The latest witness counts most. The first apply may have left the log before that was trimmed.
    const witnesses = [...applies.slice(1).map(holdsApplied),
                       ...saves.filter(save => save.reported >= 0).map(save => first => endsAsReported(run, save, first))];
    const decisive = witnesses.findLast(fits => candidates.filter(fits).length === 1);

    return decisive ? candidates.find(decisive) : !witnesses.length && follows > 0 && candidates.length === 1 ? follows : NaN;
}

// A log is {entries, unknown}. The entries are {index, term, command}, in their order. At an index within one of the
// spans [from, to] of `unknown`, the server may have an entry that is not among them.
const NO_LOG = {entries: [], unknown: []}, UNKNOWN_LOG = {entries: [], unknown: [[1, Infinity]]};

const isUnknown = ({unknown}, index) => unknown.some(([from, to]) => index >= from && index <= to);

// It may lack the entries before the last one that is `enough`.
function savedLog(run, save, enough = () => false) {
    if (!save) return NO_LOG;
    const {place, unread, leading, strays} = layoutOf(run, save.entry), {era, snapshot} = save;
    const most = end => Math.min(end, save.reported ?? Infinity);
    if (place < 0) return {entries: [], unknown: unread ? [[snapshot + 1, most(snapshot + unread)]] : []};

    era.first = era.first ?? firstIndexOf(run, era);
    const entries = entriesFrom(run, save, era.first, enough), last = entries.at(-1)?.index;
    if (!entries.length || strays && !endsAsReported(run, save, era.first)) return UNKNOWN_LOG;

    const holes = entries.slice(1).map((entry, i) => [entries[i].index + 1, entry.index - 1]);
    const spans = [[Math.max(era.first - leading, 1), era.first - 1], ...holes, [last + 1, most(place >= 0 ? last + unread : Infinity)]];
    return {entries, unknown: spans.filter(([from, to]) => from <= to)};
}

// The last item that two saved logs share. An entry has a higher number than the one before it.
function sharedEntry(run, a, b) {
    while (a && b && a !== b) {
        if (a > b) a = run.items.get(a)?.[2];
        else b = run.items.get(b)?.[2];
    }
    return a && b;
}

// The log in the solution's variables. A slot that is skipped holds an empty entry or an unknown command.
function unsavedLog(run, lane, {role, commit, last, save}, at) {
    if (role === 'down') return NO_LOG;
    if (at < run.variables.since) return UNKNOWN_LOG;
    const slots = logInMemory(run, lane, at), follows = (save?.snapshot ?? 0) + 1, end = commit >= 0 ? last : undefined;
    const known = slots.findIndex(slot => slot.taken), taken = known < 0 ? follows : slots[known].taken - known;
    const first = taken === follows ? taken : [taken, follows].find(index => index + slots.length - 1 === end);
    if (!first) return UNKNOWN_LOG;

    const doubt = slots.findIndex((entry, i) => i > 0 && entry.slot > slots[i - 1].slot + 1 && entry.taken !== first + i);
    const entries = slots.slice(0, doubt < 0 ? Infinity : doubt).map((entry, i) => ({...entry, index: first + i}));
    // Without its length, an array still has the entries that were cut off.
    const used = entries.filter(({index}) => run.variables.log.length >= 0 || !(index > end));
    const next = first + used.length, to = doubt < 0 ? end : end ?? Infinity;
    return {entries: used, unknown: next <= to ? [[next, to]] : []};
}

// Without a log, the table has the commands that the server has applied since it started.
function appliedLog(state) {
    const entries = [];
    for (let event = state.applied; event; event = event.old.applied) {
        if (!event.snapshot) entries.push(event);
    }
    entries.reverse();
    return {entries, unknown: state.isAfterGap ? [[1, (entries[0]?.index ?? Infinity) - 1]] : []};
}

// The best that is known of a log at a time. A Raft saves none before part 2C.
function knownLog(run, lane, state, at) {
    if (run.hasLogs) return state.leftOut ? UNKNOWN_LOG : savedLog(run, state.save);
    return run.variables?.log ? unsavedLog(run, lane, state, at) : appliedLog(state);
}

// ---- Commitment ----

// A clerk's retry is the same command in another term. An apply need not give its term.
const isSameEntry = (a, b) => a.command === b.command && (!a.term || !b.term || a.term === b.term);

// The applies at an index in the group of this server, throughout the run.
function appliesAt(run, server, index) {
    if (!run.applies) {
        const groups = run.states.map((_, lane) => peersOf(run, lane)[0]);
        run.applies = {groups, lists: new Map()};
        for (const event of run.events.filter(({kind, snapshot}) => kind === 'apply' && !snapshot)) {
            const key = `${groups[event.lane]} ${event.index}`;
            if (!run.applies.lists.has(key)) run.applies.lists.set(key, []);
            run.applies.lists.get(key).push(event);
        }
    }
    return run.applies.lists.get(`${run.applies.groups[server]} ${index}`) ?? [];
}

// A saved entry may have been replaced in memory, and then the commit index is not about it.
const appliesOther = (run, server, entry) =>
    appliesAt(run, server, entry.index).some(apply => apply.lane === server && !isSameEntry(apply, entry));

// An entry is committed wherever it is stored, even on a server that has not heard of that, or has forgotten it.
function isCommitted({run, cursor, states, span}, server, entry) {
    const {index} = entry, knows = peer => index <= Math.max(states[peer].commit, states[peer].applied?.index ?? 0);
    const holds = peer => !appliesOther(run, peer, entry) &&
        knownLog(run, peer, states[peer], span.at).entries.some(other => other.index === index && isSameEntry(other, entry));
    return appliesAt(run, server, index).some(apply => apply.id <= cursor.id && apply.term && isSameEntry(apply, entry)) ||
        peersOf(run, server).some(peer => knows(peer) && holds(peer));
}
