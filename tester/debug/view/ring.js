// ring.js - the links and members of a run.
/* global search, stateAt, nameOf */
/* exported RING_SERVERS_MAX, followLinks, linksSentence, membersText, pairsOf, lastingFlow, isOpenPair */

const RING_SERVERS_MAX = 9; // as in links.h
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
    run.wirings = run.events.filter(({name}) => ['cut_calls', 'connect', 'connect_all', 'partition'].includes(name));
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

/** @returns {[number, number][]} */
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
        const [one, other] = [a, b].map(server => nameOf(run, server));
        if (there === back && (there !== thereBefore || back !== backBefore)) {
            note(there, `${one}↔${other}`);
        } else {
            if (there !== thereBefore) note(there, `${one}→${other}`);
            if (back !== backBefore) note(back, `${other}→${one}`);
        }
    }
    return [...changed].map(([is, links]) => run.brief && links.length === 1
        ? `the link ${links[0]} is ${is}` : `${is}: ${links.join(', ')}`).join('; ');
}

// cut_calls() lasts until a step connects the two.
function lastWiring(run, cursor, from, to) {
    return run.wirings.findLast(({id, name, lane, value}) => id <= cursor.id &&
        (name === 'cut_calls' ? lane === from && value === to : [-1, from, to].includes(lane)))?.name;
}

const isOpenPair = ({run, cursor}, [a, b]) => [[a, b], [b, a]].every(link => lastingFlow(run, cursor, ...link).state === 'open');

// The flow at an event, at which a partition may cut the link as well.
function lastingFlow(run, cursor, from, to) {
    const side = server => stateAt(run, server, cursor).side ?? 0;
    const wiring = lastWiring(run, cursor, from, to);
    const rejoined = wiring === 'connect' && side(from) >= 0 && side(to) >= 0; // it reaches both sides
    return side(from) !== side(to) && !rejoined ? {state: 'cut', words: 'cut'}
        : wiring === 'cut_calls' ? {state: 'cut', words: 'cut for requests'}
        : flowOf(run, run.links[search(run.links, cursor.id, event => event.id)]?.words, from, to);
}
