// model.js - a run as events, from the rows of sheet.h.
'use strict';

const ROLES = ['follower', 'candidate', 'leader'];
const RANK_DATA = 1, RANK_DULL = 3;
const LAST_CALLS = 12;
// A call that does not return breaks one of these rules.
const RULES_OF_WAITING = ['every shard answers', 'a call returns'];
// The tests check these rules as soon as a call returns.
const RULES_OF_ANSWERS = ['a get returns what was put', 'every append once and in order', 'a change is committed',
    'status and version', 'mutual exclusion', 'results are those of the machine', 'a configuration is well-formed',
    'one configuration for each change', 'a configuration never changes', 'shards are balanced',
    'the fewest shards move', 'only the owner answers', 'a shard keeps its values'];
const SOON_US = 150; // as in rows.c
const LATE_US = 30000; // more than an unreliable network delays a message

// The last index in a sorted list whose key is at most the value; -1: none.
function search(list, value, key = element => element.at) {
    let low = -1;
    for (let high = list.length; high - low > 1;) {
        const middle = (low + high) >> 1;
        if (key(list[middle]) <= value) low = middle;
        else high = middle;
    }
    return low;
}

// quote.c writes a character for each byte.
function utf8(text) {
    if (typeof text !== 'string' || !/[\x80-\xff]/.test(text)) return text;
    return new TextDecoder().decode(Uint8Array.from(text, c => c.charCodeAt(0)));
}

// A key may be any bytes.
function escaped(bytes) {
    const text = utf8(bytes), hex = c => '\\x' + c.charCodeAt(0).toString(16).padStart(2, '0');
    return text.includes('\ufffd') ? bytes.replace(/[^ -~]/g, hex) : text.replace(/[\0-\x1f\x7f-\x9f]/g, hex);
}

const capitalized = text => text[0].toUpperCase() + text.slice(1);
const abridged = (text, most) => text.length > most ? text.slice(0, most - 1) + '…' : text;

// In the order of enum row_kind.
function rowReaders(run) {
    const text = item => utf8(run.items.get(item)[1]);
    const after = (at, since) => since ? at + since - 1 : undefined;
    return [
        (at, items, number) => ({kind: 'step', number}),
        (at, [name, words], value = 0, isSentence) =>
            ({kind: 'fault', name: text(name), words: text(words), value, isSentence}),
        (at, items, role = 0, term = 0, commit = 0, last = 0) =>
            ({kind: 'state', role: ROLES[role], term, commit: commit - 1, last}),
        (at, [entry], bytes = 0, snapshot = 0) =>
            ({kind: 'save', entry, bytes, snapshot}),
        (at, [name], command, index, term, members, writer) =>
            ({kind: 'submit', command, index, term, members, writer, operation: name && text(name).replaceAll('...', '…')}),
        (at, items, command = 0, index = 0, term = 0, snapshot = 0) =>
            ({kind: 'apply', command, index, term, snapshot}),
        (at, [method, request, reply], to = 0, there, answered, back, why) => ({
            kind: 'message', method: text(method).replace(/.*\./, ''),
            request, reply, to, why, reach: run.items.get(request)?.[1].at(-1)?.previous >= 0 && run.items.get(request)[1].at(-1),
            sent: at, arrived: after(at, there),
            answered: after(at, answered), returned: after(at, back)}),
        (at, [topic, line]) =>
            ({kind: 'log', words: `${text(topic)}: ${text(line)}`}),
        (at, [words, key], duration, order, wrong, shard = 0) => ({
            kind: 'op', words: text(words), shard,
            key: escaped(run.items.get(key)[1]), sent: at, returned: after(at, duration), order, wrong}),
        (at, items, index = 0) => ({kind: 'snapshot', index}),
        () => ({kind: 'gap'}),
        (at, items, gid = 0, first = 0, size = 0) => ({kind: 'group', gid, first, size}),
        (at, [owners], number = 0) =>
            ({kind: 'config', number, owners: text(owners).split(' ').map(Number)}),
        null, null, // for moment.js
        (at, items, numerator = 0, denominator = 1) => ({kind: 'clock', rate: numerator / denominator}),
        (at, [name], first = 0, size = 0) => ({kind: 'kind', name: text(name) || 'server', first, size}),
        (at, [method, words], byServer, duration = 0) => ({
            kind: 'call', title: text(method).replace(/.*\./, ''), byServer, until: at + duration,
            words: text(words).replace(/( ->)? \{"unused":false\}/g, '').replace(/([{,])"(\w+)":/g, '$1 $2: ').replaceAll('{ ', '{')}),
    ];
}

// What reading.c makes of a message: {names, term: its field from 1, vote, pre, snapshot}.
const formOf = (run, item) => run.items.get(run.items.get(item)[2])[1];

// The fields of a message, as [name, value].
function fieldsOf(run, item) {
    if (!item) return [];
    const [, values] = run.items.get(item);
    return formOf(run, item).names.map((name, i) => [name, values[i]]);
}

// The microseconds on a server's monotonic clock, which starts at one hour and may be stopped.
function clockAt(run, lane, at) {
    const changes = run.clocks[lane] ?? [], last = changes[search(changes, at)] ?? {at: 0, rate: 1, shows: 3600e6};
    return last.shows + (at - last.at) * last.rate;
}

// A message is told when it arrives, an operation when it returns.
function readEvents(run) {
    const readers = rowReaders(run);
    const events = [], lastOps = [];
    let at = 0;
    for (const [kind, rank, since, lane, items, ...numbers] of run.rows) {
        at += since;
        const event = readers[kind]?.(at, items, ...numbers);
        if (event?.kind === 'clock') (run.clocks[lane] ??= []).push({at, rate: event.rate, shows: clockAt(run, lane, at)});
        if (event?.kind === 'kind') run.kinds.push(event);
        if (!event || event.kind === 'clock' || event.kind === 'kind') continue;
        // rows.c adds a get beside an append that returns a value.
        const twin = event.kind === 'op' && run.servers && lastOps[lane];
        if (twin && twin.sent === at && twin.returned === event.returned && twin.returned > at) {
            twin.wrong ||= event.wrong;
            continue;
        }
        if (event.kind === 'op') lastOps[lane] = event;
        event.at = event.arrived ?? event.returned ?? at;
        event.lane = lane;
        event.dull = rank === RANK_DULL;
        if (event.kind === 'message') event.struck = rank === 0;
        if (event.kind === 'submit') event.refused = event.dull;
        events.push(event);
        if (event.returned - event.answered > LATE_US) {
            events.push({kind: 'late', at: event.returned, lane, dull: event.dull, message: event});
        }
        if (event.until - at > SOON_US) events.push({kind: 'return', at: event.until, lane, dull: event.dull, call: event});
        run.end = Math.max(run.end ?? at, event.returned ?? event.at);
    }
    run.end ??= 0;
    if (run.mark) events.push({kind: 'mark', at: run.mark_at, lane: -1});
    events.push({kind: 'end', at: run.end, lane: -1, wrong: run.failed});
    return events.sort((a, b) => a.at - b.at);
}

// What an event changes of a server; undefined: nothing.
function changeOf(run, event, lane, old) {
    const {kind, role, term, commit, last, name, value} = event;
    if (kind === 'state') return {role, term, commit, last, isFresh: false};
    if (kind === 'save') return {save: event, leftOut: false};
    if (kind === 'gap') return {save: undefined, applied: undefined, leftOut: true, isAfterGap: true};
    if (kind === 'apply') return {applied: event};
    if (kind !== 'fault') return undefined;
    const side = i => value >> i & 1;
    switch (name) {
    case 'start':
        return {role: 'follower', commit: -1, applied: undefined, startedAt: event.at, isFresh: true};
    case 'crash': case 'exit': case 'shut_down': case 'kill':
        return {role: 'down', commit: -1, applied: undefined, paused: false};
    case 'disconnect':
        return {cut: true, side: -1 - lane};
    case 'connect': case 'connect_all':
        return old.cut || old.side ? {cut: false, side: 0} : undefined;
    case 'links': {
        const reached = run.states.filter((_, to) => to === lane || flowOf(run, event.words, lane, to).state !== 'cut');
        const apart = 2 * reached.length <= run.servers;
        return apart === !!old.apart ? undefined : {apart};
    }
    case 'pause': case 'resume':
        return {paused: name === 'pause'};
    case 'partition':
        return {cut: 2 * run.states.filter((_, i) => side(i) === side(lane)).length <= run.servers,
                side: side(lane)};
    }
}

// A server that starts may have lost its term, as its first report shows at once.
function withRestoredTerm(state, ...next) {
    const report = next.find(other => other && !other.isFresh && other.at - state.at < SOON_US);
    return report ? {...state, term: report.term} : state;
}

// Each server's states in time, and the spans in which its lane looks the same.
function followServers(run) {
    const first = {at: -1, id: -1, role: 'down', term: 0, commit: -1};
    run.states = Array.from({length: run.servers}, () => [first]);
    for (const event of run.events) {
        run.states.forEach((states, lane) => {
            if (event.lane !== lane && event.lane >= 0) return;
            const old = states.at(-1), change = changeOf(run, event, lane, old);
            if (!change) return;
            event.old = old;
            states.push({...old, ...change, at: event.at, id: event.id});
        });
    }
    run.states = run.states.map(states => states.map((state, i) => state.isFresh ? withRestoredTerm(state, states[i + 1], states[i + 2]) : state));
    const spans = look => run.states.map(states => states
        .filter((state, i) => i > 0 && look(state) !== look(states[i - 1]))
        .map((state, i, all) => ({...state, until: all[i + 1]?.at ?? run.end})));
    run.bands = spans(state => state.role + state.term);
    run.cuts = spans(state => !!(state.cut || state.apart));
}

// The server that leads in the highest term; -1: none leads.
function newestLeader(states, servers = [...states.keys()]) {
    return servers.filter(server => states[server].role === 'leader').sort((a, b) => states[b].term - states[a].term)[0] ?? -1;
}

function stateAt(run, lane, event) {
    const states = run.states[lane];
    return states?.[search(states, event.id, state => state.id)];
}

// Two commands applied at one index, or two leaders of one term; and the apply,
// election or save at which the oracle has ended the run.
function findContradictions(run) {
    const first = new Map();
    const claim = (what, value, event) => {
        const key = `${what} ${groupOf(run, event.lane)?.first}`;
        if (!first.has(key)) first.set(key, [value, event]);
        const [other, earlier] = first.get(key);
        if (other !== value) event.wrong = earlier.wrong = true;
    };
    // The test checks each call of or by a server at once.
    const call = run.events.findLast(event => ['call', 'return'].includes(event.kind) &&
        run.end - (event.until ?? event.at) < SOON_US);
    if (call && run.verdict === 'fail' && (!run.hasRaft || RULES_OF_ANSWERS.includes(run.rule))) Object.assign(call, {wrong: true, dull: false});
    // A batch of entries is applied at one instant.
    const lastApply = !RULES_OF_ANSWERS.includes(run.rule) && run.events.findLast(event => event.kind === 'apply');
    const reads = run.rule === 'no stale read' && run.events.findLast(event => event.name === 'raft_read');
    const loses = run.rule === 'no committed command is lost' && run.events.findLast(event => event.kind === 'save');
    for (const event of run.events) {
        const elected = event.role === 'leader' && event.old.role !== 'leader';
        if ((event === lastApply && !reads || event === reads || elected || event === loses) && event.at === run.end && run.verdict === 'fail') {
            event.wrong = true;
        }
        if (event.kind === 'apply' && !event.snapshot) {
            claim('index' + event.index, event.command, event);
        } else if (elected) {
            claim('term' + event.term, event.lane, event);
        }
    }
}

// A vote for a second leader of one term. A leader has voted for itself.
function findSecondVotes(run) {
    const leaders = run.events.filter(event => event.role && event.wrong);
    const votes = new Map();
    for (const event of leaders.length ? run.events : []) {
        const {style, yes, term, pre} = event.method ? gist(run, event) : event;
        const stands = event.role === 'candidate' || event.role === 'leader';
        if (!(stands || style === 'vote' && yes) || pre ||
            !leaders.some(leader => leader.term === term && leader.lane === event.lane)) continue;
        const voter = `${event.to ?? event.lane} ${term}`;
        if (!votes.has(voter)) votes.set(voter, event.lane);
        if (!stands && votes.get(voter) !== event.lane) event.wrong = true;
    }
}

// The call whose result a test has rejected, or that it has waited for in vain.
function findRejectedCall(run) {
    const ops = run.events.filter(event => event.kind === 'op');
    const isStuck = run.groups.length && (RULES_OF_WAITING.includes(run.rule) || run.verdict === 'timeout');
    const op = RULES_OF_ANSWERS.includes(run.rule) ? ops.findLast(op => op.returned === run.end) : isStuck && stuckOperation(run, ops);
    if (op && !op.wrong) op.wrong = op.isRejected = true;
    run.impossible = op || ops.find(op => op.wrong);
}

// An earlier write on that call's key which has returned, although none of its entries was ever applied.
function findLostWrite(run) {
    const {impossible, events} = run, applies = events.filter(event => event.kind === 'apply' && !event.snapshot);
    const applied = new Set(applies.map(event => event.command)), submits = new Map();
    const entries = new Map(); // of each write
    for (const event of events) {
        if (event.writer && event.index) submits.set(event.writer, [...submits.get(event.writer) ?? [], event]);
        if (event.kind !== 'op' || !submits.has(event.lane)) continue;
        if (event.key === impossible.key && event.returned <= impossible.returned) entries.set(event, submits.get(event.lane));
        submits.delete(event.lane);
    }
    const [write, tries] = [...entries].findLast(([, tries]) => !tries.some(({command}) => applied.has(command))) ?? [];
    // The reply that ended the call tells which server has acknowledged it.
    const answer = write && events.findLast(event => event.reply && event.lane === write.lane && Math.abs(write.returned - event.returned) < SOON_US);
    const submit = answer && tries.findLast(({lane}) => lane === answer.to);
    const apply = submit && applies.find(({lane, index}) => lane === submit.lane && index === submit.index);
    if (!apply) return;
    run.lostWrite = Object.assign(write, {submit, apply});
    for (const event of [write, submit, apply]) Object.assign(event, {wrong: true, dull: false});
}

// Where a picture opens: at the earliest cause that is known, or else where the failure showed. If that was
// only at the end, a scenario opens at its last step, since nothing but heartbeats may follow for seconds.
const decisiveEvent = ({events, lostWrite, move, impossible, failed}) => events.find(event => event.kind === 'mark') ??
    lostWrite ?? move ?? impossible ?? events.findLast(event => event.wrong && event.lane >= 0) ??
    events.findLast(event => failed && event.kind === 'step') ?? events.at(-1);

// The story tells applies that follow each other at once as one, the last.
function joinApplies(run) {
    for (const event of run.events) {
        const before = event.kind === 'apply' && event.old.applied;
        if (before && event.at - before.at < SOON_US && event.index === before.index + 1 &&
            ![before, event].some(apply => apply.wrong || apply.snapshot)) {
            before.joined = true;
            event.first = before.first ?? before.index;
        }
    }
}

// What changes nothing can still explain: the last heartbeat before a follower
// stands for election, and the last calls before a failure in which nothing goes on.
function revealClues(run) {
    const heard = [], complete = !run.left_out[RANK_DULL];
    for (const event of complete ? run.events : []) {
        if (event.arrived !== undefined) {
            const sender = stateAt(run, event.lane, event);
            if (sender?.role === 'leader') heard[event.to] = [event, sender.term];
        } else if (event.role === 'candidate' && event.old.role === 'follower') {
            const [message, term] = heard[event.lane] ?? [];
            if (term !== event.old.term || run.scenario && !run.scenario.steps[0].at_ns) continue;
            event.heard = message;
            message.dull = false;
        }
    }
    const calls = run.events.filter(event => event.arrived !== undefined || event.refused);
    if (run.failed && !run.events.some(event => event.wrong && event.lane >= 0 && !event.isRejected)) {
        const changed = run.events.findLast(event => event.old)?.id;
        for (const call of calls.slice(-LAST_CALLS).filter(call => call.id > changed)) {
            call.dull = false;
            call.repeats = calls.filter(({id, lane, to, request}) => id < call.id &&
                lane === call.lane && to === call.to && request === call.request).length;
        }
    }
}

// A clerk that looks for the leader also repeats its request. That is a retry only
// after a server has taken it, or its reply has gone missing.
function followRetries(run) {
    const last = new Map(), taken = new Map(); // by the clerk's lane
    for (const event of run.events) {
        if (event.kind === 'op') {
            [last, taken].forEach(map => map.delete(event.lane));
        } else if (event.operation && event.index) {
            for (const [lane, {to, at, request}] of last) if (to === event.lane && event.at - at <= SOON_US) taken.set(lane, request);
        } else if (event.arrived !== undefined && event.lane >= run.servers) {
            event.isRetry = taken.get(event.lane) === event.request;
            last.set(event.lane, event);
            if (event.why) taken.set(event.lane, event.request);
        }
    }
}

// A command has the name of its operation, or of the step that submits it.
function followSteps(run) {
    let number = 0;
    run.names = new Map();
    for (const event of run.events) {
        if (event.kind === 'step') number = event.number;
        event.step = number;
        const step = run.scenario?.steps[number - 1];
        if (event.kind !== 'submit' || run.names.has(event.command)) continue;
        const name = event.operation ?? (step && !run.isNumbered && !run.scenario.clerks && !run.groups.length && step.do !== 'append' && step.command);
        if (name) run.names.set(event.command, name);
    }
}

// Saved bytes count as a log if an entry agrees with a result of raft_start(). A run may end
// before there is such a result, and then an entry with the term of its leader suffices.
function hasSavedLogs(run) {
    const {events, items} = run;
    const hasResult = events.some(event => event.kind === 'submit' && event.index);
    const leaders = new Set(events.filter(event => event.role === 'leader').map(({lane, term}) => `${lane} ${term}`));
    return events.some(({entry, lane}) => {
        const [, [term, command] = []] = items.get(entry) ?? [];
        return entry && layoutOf(run, entry).taken || !hasResult && command > 0 && leaders.has(`${lane} ${term}`);
    });
}

function readRun(data) {
    const run = Object.fromEntries(
        Object.entries(data).map(([name, value]) => [name, utf8(value)]));
    run.items = new Map(data.items.map(item => [item[0], item]));
    run.scenario &&= JSON.parse(run.scenario);
    run.serverNames = run.scenario?.names?.split(' ') ?? [];
    run.steps &&= run.steps.map(text => withNames(run, text));
    run.failed = !['pass', 'not applicable', 'linearizable'].includes(run.verdict);
    run.clocks = [];
    run.kinds = [];
    run.events = readEvents(run);
    run.events.forEach((event, id) => event.id = id);
    run.hasRaft = !kindOf(run, run.servers - 1);
    run.hasOperations = run.events.some(event => event.operation);
    followGroups(run);
    followServers(run);
    followSaves(run);
    run.hasLogs = hasSavedLogs(run);
    followSteps(run);
    followLinks(run);
    followRetries(run);
    if (run.failed) findContradictions(run);
    findSecondVotes(run);
    findRejectedCall(run);
    revealClues(run);
    hideReplication(run);
    if (run.impossible && !run.left_out[RANK_DATA]) findLostWrite(run);
    joinApplies(run);
    if (run.impossible && run.configs.length) followShard(run, run.impossible);
    return run;
}

// What the servers did right after the request and the reply arrived.
function effectsOf(run, message) {
    const after = (lane, at) => at === undefined ? [] : run.events
        .slice(search(run.events, at - 1) + 1, search(run.events, at + SOON_US) + 1)
        .filter(event => event.lane === lane && (event.old || event.kind === 'log'));
    return [...after(message.to, message.arrived),
            ...after(message.lane, message.returned)];
}
