// groups.js - runs with several groups or kinds of servers, and their shards.

const GROUPED_LANE = 34;
const OVERDUE_US = 9.9e6; // a little less than ANSWER_S of ownership.c

const kindOf = (run, lane) => run.kinds.find(({first, size}) => lane >= first && lane < first + size);

// Groups and kinds have other colours than terms.
const groupStyle = gid => 'g' + (gid > 0 ? (gid - 1) % 4 + 1 : 0);
const kindStyle = (run, lane) =>
    groupStyle([...new Set(run.kinds.map(({name}) => name))].indexOf(kindOf(run, lane).name) + 1);

const groupOf = (run, lane) =>
    run.groups.find(({first, size}) => lane >= first && lane < first + size);
const groupName = ({gid}) => gid ? `group ${gid}` : 'controller';

// The servers that replicate the log of this one.
const peersOf = (run, lane) =>
    [...run.states.keys()].filter(other => groupOf(run, other) === groupOf(run, lane));

function followGroups(run) {
    run.groups = run.events.filter(event => event.kind === 'group');
    run.configs = run.events.filter(event => event.kind === 'config');
    run.configs.forEach((config, i) => config.before = run.configs[i - 1]);
}

// The story is what goes on between groups, unless a Raft is at fault.
function hideReplication(run) {
    run.isOfGroups = run.groups.length > 0 && !run.events.some(event => event.wrong && event.old);
    if (!run.isOfGroups) return;
    for (const event of run.events) {
        const callee = groupOf(run, event.to);
        event.dull ||= ['save', 'apply', 'snapshot', 'late'].includes(event.kind) ||
            event.kind === 'submit' && !(event.operation && groupOf(run, event.lane).gid) ||
            event.kind === 'state' && (event.role !== 'leader' || event.old.role === 'leader') ||
            event.kind === 'message' && (!callee?.gid || callee === groupOf(run, event.lane) || gist(run, event).yes === false);
    }
    if (run.impossible) focusOnKey(run, run.impossible);
}

// The test asks several shards at once, and names the first one that is overdue.
function stuckOperation(run, ops) {
    const overdue = ops.filter(op => op.returned === undefined && run.end - op.sent > OVERDUE_US);
    return overdue.find(op => overdue.at(-1).sent - op.sent < LATE_US);
}

// Of the clerks, show the operations on the key that went wrong, with their messages and entries.
function focusOnKey(run, wrong) {
    const ops = run.events.filter(event => event.kind === 'op').sort((a, b) => a.sent - b.sent);
    const byLane = new Map(ops.map(op => [op.lane, []]));
    ops.forEach(op => byLane.get(op.lane).push(op));
    let op; // of the last request
    for (const event of run.events) {
        if (event.lane >= run.servers) {
            const own = byLane.get(event.lane) ?? [];
            op = event.kind === 'op' ? event : own[search(own, event.sent ?? event.at, other => other.sent)];
        }
        if (event.lane >= run.servers || event.kind === 'submit') event.dull ||= op?.key !== wrong.key;
    }
    wrong.dull = false;
    if (wrong.returned === undefined) showLastRequests(run, wrong);
}

// A stuck operation repeats its requests, as do the groups. Show the last one between each two.
function showLastRequests(run, stuck) {
    const seen = new Set();
    for (const event of run.events.slice(stuck.id + 1).reverse()) {
        const from = event.lane === stuck.lane ? 'clerk' : groupOf(run, event.lane)?.gid, to = groupOf(run, event.to)?.gid;
        if (event.kind === 'submit') event.dull = true;
        if (!event.reply || !from || !to || from === to) continue;
        event.dull = seen.has(`${from} ${to}`);
        seen.add(`${from} ${to}`);
    }
}

// The last move of the operation's shard is where the picture opens.
function followShard(run, op) {
    run.shard = op.shard;
    run.move = run.configs.findLast(({at, owners, before}) =>
        at <= (op.returned ?? run.end) && before?.owners[op.shard] && owners[op.shard] !== before.owners[op.shard]);
}

// The shards that get a lane: the one that failed, or those that a scenario names.
const shardsShown = run => run.shard >= 0 ? [run.shard]
    : [...new Set(run.scenario?.steps.map(step => step.shard))].filter(shard => shard >= 0).slice(0, 3);

const configAt = (run, at) => run.configs[search(run.configs, at)];

function configSentence({number, owners, before}) {
    const moved = [...owners.keys()].filter(shard => owners[shard] !== before?.owners[shard]);
    const parts = [...new Set(moved.map(shard => owners[shard]))].map(gid => {
        const shards = moved.filter(shard => owners[shard] === gid);
        return `shard${shards.length > 1 ? 's' : ''} ${shards.join(', ')} to group ${gid}`;
    });
    return `configuration ${number} gives ${parts.join('; ') || 'no shard to another group'}`;
}

function moveSentence({shard, move}) {
    return `configuration ${move.number} moves shard ${shard} from group ${move.before.owners[shard]} to group ${move.owners[shard]}`;
}

// The spans in which a shard has one owner.
function ownersOf(run, shard) {
    return run.configs.filter(({owners, before}) => owners[shard] !== before?.owners[shard])
        .map((config, i, all) => ({at: config.at, until: all[i + 1]?.at ?? run.end, gid: config.owners[shard]}));
}

// The spans in which a group has one newest leader, or none; or in which a majority is down.
function leadersOf(run, group) {
    const peers = peersOf(run, group.first);
    const changes = peers.flatMap(lane => run.bands[lane].map(band => ({...band, lane}))).sort((a, b) => a.id - b.id);
    const now = new Map(), spans = [];
    for (const change of changes) {
        now.set(change.lane, change);
        const up = [...now.values()].filter(({role}) => role !== 'down');
        const [leader] = up.filter(({role}) => role === 'leader').sort((a, b) => b.term - a.term);
        const [style, ...texts] = 2 * up.length <= peers.length ? ['down', up.length ? 'no majority' : 'down']
            : kindOf(run, group.first) ? [groupStyle(group.gid), '']
            : leader ? [groupStyle(group.gid), `server ${leader.lane} leads`, `server ${leader.lane}`] : ['t0', 'no leader'];
        if (texts[0] !== spans.at(-1)?.texts[0]) spans.push({at: change.at, style, texts});
    }
    return spans.map((span, i) => ({...span, until: spans[i + 1]?.at ?? run.end}));
}

function drawShard(frame, shard, y) {
    const {run} = frame, hasFailed = shard === run.shard;
    return svg('g', {class: 'owner'}, drawSpans(frame, y, ownersOf(run, shard).map(span =>
        ({...span, style: groupStyle(span.gid), texts: span.gid ? [`owned by group ${span.gid}`, `group ${span.gid}`] : []}))),
        box(0, y - BAND / 2, LEFT - 4, BAND, ''), label(0, y + 4, `${hasFailed ? '✕' : ''}shard ${shard}`, hasFailed ? 'wrong' : ''));
}

// With a lane for each server: a line above each group, and its name in the right margin.
function drawGroups(frame) {
    return frame.run.groups.filter(group => frame.lanes.includes(group.first)).map(group => {
        const y = frame.y(group.first);
        const name = group.gid && widthOf(groupName(group)) > LEFT ? `g${group.gid}` : groupName(group);
        return svg('g', {class: 'group'}, frame.isMerged ? label(0, y + 4, name)
            : [line(0, y - GROUPED_LANE / 2, frame.width, y - GROUPED_LANE / 2, 'aside'), label(frame.width, y + 4, name, 'halo right')]);
    });
}
