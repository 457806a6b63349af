// clerks.js - the clerks of a key/value service: their controls, and the history of their calls.
/* global abridged, capitalized, hostName, session, html, update, byId, selectById, stepAt, hasEnded, stepButton, unusedCommand, whyNoSteps, isPicture */
/* exported showClerks, callsAt, confinedClerks */

const CALLS_SHOWN = 6;
const CALL_WORDS = {begin_put: 'put', put: 'put', begin_append: 'append', append: 'append', begin_get: 'get', get: 'get'};

const clerkNumbers = () => [...Array(session.scenario.clerks ?? 0).keys()];

// The calls that have begun, with what is known of them at the moment.
function callsAt({run, at}) {
    const {film, scenario, position} = session;
    return film.calls.filter(op => op.sent <= at && stepAt(film, op.sent) <= position).map(op => {
        const step = scenario.steps[stepAt(film, op.sent) - 1], isOver = op.returned <= at;
        const begun = CALL_WORDS[step?.do] ? `${CALL_WORDS[step.do]} ${step.command ?? ''}`.trim() : op.words.split(' -> ')[0];
        return {...op, clerk: op.lane - run.servers, returned: isOver ? op.returned : Infinity,
                words: isOver ? op.words : begun + ' …'};
    });
}

// The clerks that wait in a call which reaches only some servers: {clerk, servers}.
function confinedClerks(moment) {
    const {film, scenario: {steps, clerks}, position} = session;
    return (clerks ? callsAt(moment) : []).filter(call => call.returned === Infinity).flatMap(({clerk, sent}) => {
        const [begun, ...later] = steps.slice(stepAt(film, sent) - 1, position);
        return begun?.do.startsWith('begin_') && begun.with && !later.some(step => step.clerks) ? {clerk, servers: begun.with} : [];
    });
}

// Only the order of calls and returns matters for linearizability, so each gets a column.
function historyRows(calls, clerks, wrong) {
    const shown = calls.filter(call => !wrong.length || call.key === wrong[0].key)
        .filter((call, i, all) => i >= all.length - CALLS_SHOWN || call.returned === Infinity || wrong.includes(call));
    // A clerk may begin a call at the instant at which its last one returns.
    const end = call => Math.max(call.returned - .5, call.sent);
    const times = [...new Set(shown.flatMap(call => [call.sent, end(call)]))].sort((a, b) => a - b);
    const percent = time => 100 * times.indexOf(time) / times.length;
    const text = ({key, words}) => key ? `key ${abridged(key, 16)}: ${words}` : words;
    return clerks.map(clerk => shown.filter(call => call.clerk === clerk).map(call => html('span', {
        class: `call${wrong.includes(call) ? ' wrong' : call.returned === Infinity ? ' open' : ''}`, title: text(call),
        style: `left:${percent(call.sent)}%;width:${percent(end(call)) - percent(call.sent) + 100 / times.length}%`},
        wrong.includes(call) ? '✕ ' : wrong.length && call.order ? `#${call.order} ` : '', wrong.length ? call.words : text(call))));
}

// Why a call is red.
function wrongCallText(run, call) {
    return call.submit ? `The write marked ✕ has returned, but server ${call.submit.lane} applied another command at its index.`
        : run.events[call.id].returned === undefined ? 'The call marked ✕ never returns.'
        : call.isRejected ? 'The test fails when the call marked ✕ returns.'
        : 'This history is not linearizable: no order of the calls explains the one marked ✕.';
}

function clerkButtons(clerk, calls) {
    const isFree = !whyNoSteps() && !calls.some(call => call.clerk === clerk && call.returned === Infinity);
    const reach = selectById('clerkReach').value, step = {clerk, key: selectById('clerkKey').value, ...reach && {with: [+reach]}};
    return html('span', {class: 'joined live'},
        stepButton(`put ${clerk}`, 'Put', 'Write a new value', isFree && [{do: 'begin_put', ...step, command: unusedCommand()}]),
        stepButton(`append ${clerk}`, 'Append', 'Add to the value', isFree && [{do: 'begin_append', ...step, command: unusedCommand()}]),
        stepButton(`get ${clerk}`, 'Get', 'Read the value', isFree && [{do: 'begin_get', ...step}]));
}

function showClerks(moment) {
    const calls = callsAt(moment), numbered = clerkNumbers();
    const clerks = [...new Set([...numbered, ...calls.map(call => call.clerk)])], wrong = calls.filter(call => call.wrong && (isPicture || hasEnded()));
    const rows = historyRows(calls, clerks, wrong);
    byId('clerkChoices').hidden = !numbered.length || !!whyNoSteps();
    update('clerkReach', html('option', {value: ''}, 'all servers'),
           moment.states.map((_, server) => html('option', {value: server}, `only ${hostName(moment.run, server)}`)));
    update('history', clerks.map((clerk, i) => html('div', {class: 'lane'}, html('b', {}, capitalized(hostName(moment.run, moment.run.servers + clerk))),
            numbered.includes(clerk) && clerkButtons(clerk, calls), html('div', {class: 'calls'}, rows[i]))),
        confinedClerks(moment).map(({clerk, servers}) => html('p', {}, `Clerk ${clerk} reaches only ` +
            `${servers.map(server => hostName(moment.run, server)).join(', ')}${whyNoSteps() ? '' : ', until you click Heal all links'}.`)),
        html('p', {class: wrong.length ? 'wrong' : 'faint'}, wrong.length
            ? (wrong[0].key && `These are the calls on key ${abridged(wrong[0].key, 16)}. `) + wrongCallText(moment.run, wrong.at(-1))
            : `A bar lasts from a call to its return.${isPicture ? '' : ' The cluster must run for a call to return.'}`));
}
