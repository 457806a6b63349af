// claims.js - the facts that a story can state of a run.
//
// A fact is [kind, servers, value], and is meant of each of those servers at the end of a step.
/* global session, stateAt, knownLog, commandName, cursorAt, gist, legsAt, votedFor, votesFor, isCommitted, progressOf,
          lastingFlow, configAt, groupOf */
/* exported judge */

// The entry with a command in a server's log; null: there is none; undefined: the run does not tell.
function entryOf({run, state, server, at}, name) {
    if (!run.hasLogs && !run.variables?.log) return undefined;
    const {entries, unknown} = knownLog(run, server, state, at);
    return entries.find(entry => commandName(run, entry.command) === name) ?? (state.save?.snapshot || unknown.length ? undefined : null);
}

const not = truth => truth === undefined ? undefined : !truth;

/** @param {(entry: any) => boolean} test */
function hasEntry(moment, name, test = () => true) {
    const entry = entryOf(moment, name);
    return entry === undefined ? undefined : !!entry && test(entry);
}

const hasApplied = ({run, server, cursor}, name) => run.events.slice(0, cursor.id + 1).some(event =>
    event.kind === 'apply' && event.lane === server && commandName(run, event.command) === name);

const lastCall = ({run, server, at}) =>
    session.film.calls.findLast(op => op.lane === run.servers + server && op.sent <= at);
const isAnswered = moment => lastCall(moment)?.returned <= moment.at;

const sends = ({server, legs}, test) => legs.some(leg => leg.from === server && !leg.isReply && test(leg.message));
const answers = ({run, server, legs}, yes) =>
    legs.some(leg => leg.from === server && leg.isReply && gist(run, leg.message).yes === yes);

// In some designs, a yes is only a pre-vote or an acknowledgement. It counts as a second vote if two leaders follow.
const keepsVote = moment => answers(moment, false) ? true
    : answers(moment, true) && moment.run.rule === 'election safety' ? false : undefined;

const nextCandidate = ({run, cursor}) => run.events.find(event => event.id > cursor.id && event.role === 'candidate')?.lane;

// Each kind has its claim, and a test that is undefined if the run does not tell.
const FACTS = {
    leads: ['server $s leads', ({state}) => state.role === 'leader'],
    follows: ['server $s does not lead', ({state}) => state.role !== 'leader'],
    stands: ['server $s is a candidate', ({state}) => state.role === 'candidate'],
    stands_next: ['server $s is the next to time out', moment => nextCandidate(moment) === moment.server],
    down: ['server $s is down', ({state}) => state.role === 'down'],
    up: ['server $s is running', ({state}) => state.role !== 'down'],
    term: ['server $s is in term $v', ({state}, term) => state.term === term],
    term_from: ['server $s has reached term $v', ({state}, term) => state.term >= term],

    voted: ['server $s has voted for server $v', (moment, candidate) => votedFor(moment, moment.server) === candidate],
    votes: ['server $s has $v votes', (moment, count) => votesFor(moment, moment.server).filter(Boolean).length === count],
    keeps_vote: ['server $s has refused a second vote in this term', keepsVote],

    has: ['server $s has $v in its log', hasEntry],
    lacks: ['server $s does not have $v in its log', (moment, name) => not(hasEntry(moment, name))],
    entry: ['server $s has the command, index and term $v', (moment, [name, index, term]) =>
        hasEntry(moment, name, entry => entry.index === index && entry.term === term)],
    committed: ['the $v of server $s is committed', (moment, name) =>
        hasEntry(moment, name, entry => isCommitted(moment, moment.server, entry))],
    commit: ['the commit index of server $s is $v', ({state}, index) => state.commit === index],
    applied: ['server $s has applied $v', hasApplied],
    unapplied: ['server $s has not applied $v', (moment, name) => !hasApplied(moment, name)],
    snapshot: ['server $s has saved a snapshot', ({state}, index) => index ? state.save?.snapshot === index : state.save?.snapshot > 0],
    no_snapshot: ['server $s has saved no snapshot', ({state}) => !state.save?.snapshot],

    sends: ['server $s sends $v', (moment, entries) =>
        sends(moment, message => message.reach && (gist(moment.run, message).entries ?? '') === entries)],
    sends_after: ['server $s sends what follows index $v', (moment, index) => sends(moment, ({reach}) => reach.previous === index)],
    sends_snapshot: ['server $s sends its snapshot', moment => sends(moment, message => gist(moment.run, message).snapshot)],
    answers: ['server $s answers $v', answers],
    next: ['the nextIndex for server $s is $v', (moment, index) => progressOf(moment, moment.server).next === index],
    match: ['the matchIndex for server $s is $v', (moment, index) => progressOf(moment, moment.server).match === index],
    reaches: ['server $s reaches server $v', ({run, cursor, server}, to) => lastingFlow(run, cursor, server, to).state === 'open'],
    apart: ['server $s is cut off from server $v', ({run, cursor, server}, to) => lastingFlow(run, cursor, server, to).state === 'cut'],

    waits: ['clerk $s has no answer', moment => !isAnswered(moment)],
    done: ['clerk $s has its answer', (moment, words = '') => isAnswered(moment) && lastCall(moment).words.endsWith(words)],
    owns: ['the group of server $s has been given shard $v', ({run, server, at}, shard) =>
        configAt(run, at)?.owners[shard] === groupOf(run, server).gid],
};

// Each fact for each of its servers, at the end of a step: {server, kind, state, claim, holds}.
function judge(facts, number) {
    const {film} = session, {run} = film, at = film.steps[number].end, cursor = cursorAt(film, number, at);
    const moment = {run, at, cursor, span: {at}, legs: legsAt(film, number, at),
                    states: run.states.map((_, server) => stateAt(run, server, cursor))};

    return (facts ?? []).flatMap(([kind, servers, value]) => servers.map(server => {
        const [claim, test] = FACTS[kind], state = moment.states[server];
        return {server, kind, state, claim: claim.replace('$s', server).replace('$v', value),
                holds: test({...moment, server, state}, value)};
    }));
}
