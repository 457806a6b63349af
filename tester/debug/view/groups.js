// groups.js - runs with several groups of servers, and their shards.

const SHARD_ROW = 12, GROUPED_LANE = 34;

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

// The story is what goes on between groups, unless a Raft is at fault. A check
// of an answer fails at its return.
function hideReplication(run) {
    if (!run.groups.length || run.events.some(event => event.wrong && event.old)) return;
    for (const event of run.events) {
        const callee = groupOf(run, event.to);
        event.dull ||= ['save', 'submit', 'apply', 'snapshot', 'late'].includes(event.kind) ||
            event.kind === 'state' && (event.role !== 'leader' || event.old.role === 'leader') ||
            event.kind === 'message' && (!callee?.gid || callee === groupOf(run, event.lane));
        if (event.kind === 'op' && event.returned === run.end &&
            ['only the owner answers', 'a shard keeps its values'].includes(run.rule)) {
            event.wrong = true;
        }
    }
    const wrong = run.events.find(event => event.kind === 'op' && event.wrong);
    if (wrong) focusOnKey(run, wrong);
}

// Of the clerks, show the operations on the key that went wrong, with their messages.
function focusOnKey(run, wrong) {
    const current = new Map(); // by lane; an operation is told when it returns
    for (const event of run.events.filter(({lane}) => lane >= run.servers).reverse()) {
        if (event.kind === 'op') current.set(event.lane, event);
        const op = current.get(event.lane);
        event.dull = op !== wrong && (event.dull || !!op && op.key !== wrong.key);
    }
}

function configSentence({number, owners, before}) {
    const moved = [...owners.keys()].filter(shard => owners[shard] !== before?.owners[shard]);
    const parts = [...new Set(moved.map(shard => owners[shard]))].map(gid => {
        const shards = moved.filter(shard => owners[shard] === gid);
        return `shard${shards.length > 1 ? 's' : ''} ${shards.join(', ')} to group ${gid}`;
    });
    return `configuration ${number} gives ${parts.join('; ') || 'no shard to another group'}`;
}

// A row for each shard, with a box for each time that a group owns it.
function drawShardMap(run, x, top) {
    return (run.configs[0]?.owners ?? []).flatMap((_, shard) => {
        const y = top + shard * SHARD_ROW;
        const changes = run.configs.filter(({owners, before}) => owners[shard] !== before?.owners[shard]);
        return [label(0, y + 10, `shard ${shard}`, 'faint'), ...changes.map((config, i) => {
            const gid = config.owners[shard], left = x(config.at);
            const width = x(changes[i + 1]?.at ?? run.end) - left - 1;
            const text = [`group ${gid}`, `${gid}`].find(text => text.length * LETTER + 3 < width);
            return svg('g', {class: 'owner'}, svg('title', {}, configSentence(config)),
                       box(left, y, width, SHARD_ROW - 1, termStyle(gid)),
                       text && label(left + 2, y + 9, text));
        })];
    });
}

// A line above each group, and its name in the right margin.
function drawGroups(frame) {
    return frame.run.groups.map(group => {
        const y = frame.y(group.first) - GROUPED_LANE / 2;
        return svg('g', {class: 'group'}, line(0, y, frame.width, y, 'aside'),
                   label(frame.width, y + 21, groupName(group), 'halo right'));
    });
}
