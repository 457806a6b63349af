// ring.js - the servers in a ring, with their links and members at the cursor.
/* global svg, label, put, byId, search, stateAt, termStyle */
/* exported followLinks, linksSentence, membersText, showRing, pairsOf, lastingFlow */

const RING_SERVERS_MAX = 9; // as in links.h
const RING_RADIUS = 56, RING_NODE = 15;
const LINK_STATES = ['open', 'cut', 'held'];

const serversOf = set => [...Array(8).keys()].filter(i => set >> i & 1);

// A change has its voters in the low byte, and its learners in the next.
function membersText(members) {
    const learners = serversOf(members >> 8);
    return `voters ${serversOf(members & 255).join(', ')}` +
        (learners.length ? ` and learners ${learners.join(', ')}` : '');
}

// The events after which links or members are different: the members are those
// of the last change that any server has applied.
function followLinks(run) {
    const changes = new Map();
    let applied = 0;
    run.links = [];
    run.members = [];
    for (const event of run.events) {
        if (event.name === 'links') {
            event.before = run.links.at(-1)?.words;
            run.links.push(event);
        } else if (event.name === 'voters') {
            run.members.push({id: -1, members: event.value});
        } else if (event.kind === 'submit' && event.members) {
            changes.set(event.command, event.members);
        } else if (event.kind === 'apply' && event.index > applied) {
            applied = event.index;
            const members = changes.get(event.command);
            if (members) run.members.push({id: event.id, members});
        }
    }
}

// The state of what one server sends to another, and of which messages.
function flowOf(run, digits, from, to) {
    const digit = +(digits?.[from * run.servers + to] ?? 0);
    const requests = LINK_STATES[digit % 3], replies = LINK_STATES[Math.floor(digit / 3)];
    if (requests === replies) return {state: requests, words: requests};
    const parts = [[requests, 'requests'], [replies, 'replies']].filter(([is]) => is !== 'open');
    return {state: 'partly', words: parts.map(([is, kind]) => `${is} for ${kind}`).join(' and ')};
}

function pairsOf(run) {
    const servers = [...Array(run.servers).keys()];
    return servers.flatMap(a => servers.slice(a + 1).map(b => [a, b]));
}

function linksSentence(run, {words, before}) {
    if (/^0*$/.test(words)) return 'all links are open';
    const changed = new Map();
    const note = (is, link) => changed.set(is, [...changed.get(is) ?? [], link]);
    for (const [a, b] of pairsOf(run)) {
        const [there, back, thereBefore, backBefore] = [words, before].flatMap(digits =>
            [flowOf(run, digits, a, b).words, flowOf(run, digits, b, a).words]);
        if (there === back && (there !== thereBefore || back !== backBefore)) {
            note(there, `${a}↔${b}`);
        } else {
            if (there !== thereBefore) note(there, `${a}→${b}`);
            if (back !== backBefore) note(back, `${b}→${a}`);
        }
    }
    return [...changed].map(([is, links]) => run.brief && links.length === 1
        ? `the link ${links[0]} is ${is}` : `${is}: ${links.join(', ')}`).join('; ');
}

function ringPoint(run, server) {
    const angle = 2 * Math.PI * server / run.servers;
    return [RING_RADIUS * 1.25 * Math.sin(angle), -RING_RADIUS * Math.cos(angle)];
}

// A link that differs by direction is two arrows, side by side.
function ringLink(run, from, to, {state, words}, isArrow) {
    const [[ax, ay], [bx, by]] = [ringPoint(run, from), ringPoint(run, to)];
    const length = Math.hypot(bx - ax, by - ay), [dx, dy] = [(bx - ax) / length, (by - ay) / length];
    const at = (along, aside = 0) => [ax + dx * along - dy * (aside + 3 * isArrow),
                                      ay + dy * along + dx * (aside + 3 * isArrow)];
    const tip = length - RING_NODE - 1, [x1, y1] = at(RING_NODE), [x2, y2] = at(tip);
    const [x, y] = at(length / 2);
    return svg('g', {class: `link ${state}`},
        svg('title', {}, `${from} ${isArrow ? '→' : '↔'} ${to}: ${words}`),
        svg('line', {x1, y1, x2, y2}),
        isArrow && svg('path', {d: `M${at(tip)}L${at(tip - 7, 3)}L${at(tip - 7, -3)}Z`}),
        state === 'cut' && label(x, y + 4, '✕', 'middle halo'));
}

function ringServer(run, server, {role, term}, members) {
    const [x, y] = ringPoint(run, server);
    const standing = members === undefined || members >> server & 1 ? ''
        : members >> 8 + server & 1 ? 'learner' : 'no member';
    return svg('g', {class: `${termStyle(role === 'down' ? 0 : term)} ${standing && 'outside'}`},
        svg('circle', {cx: x, cy: y, r: RING_NODE, class: role}),
        label(x, y - 1, server, 'middle name'),
        label(x, y + 10, role === 'down' ? 'down' : role[0].toUpperCase() + term, 'middle small'),
        standing && label(x, y + (y < 0 ? -19 : 26), standing, 'middle small halo'));
}

// The same at an event, at which a partition may cut the link as well.
function lastingFlow(run, cursor, from, to) {
    const side = server => stateAt(run, server, cursor).side ?? 0;
    return side(from) !== side(to) ? {state: 'cut', words: 'cut'}
        : flowOf(run, run.links[search(run.links, cursor.id, event => event.id)]?.words, from, to);
}

function showRing({run, cursor}) {
    const drawn = run.servers > 1 && run.servers <= RING_SERVERS_MAX && !run.groups.length;
    byId('ring').style.display = drawn ? '' : 'none';
    if (!drawn) return;
    const last = list => list[search(list, cursor.id, event => event.id)];
    const states = run.states.map((_, server) => stateAt(run, server, cursor));
    const flow = (from, to) => lastingFlow(run, cursor, from, to);
    put('ring',
        pairsOf(run).flatMap(([a, b]) => flow(a, b).words === flow(b, a).words
            ? [ringLink(run, a, b, flow(a, b), false)]
            : [ringLink(run, a, b, flow(a, b), true), ringLink(run, b, a, flow(b, a), true)]),
        states.map((state, server) => ringServer(run, server, state, last(run.members)?.members)));
}
