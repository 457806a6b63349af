// controls.js - what can be clicked, and the steps that a click adds.
/* global capitalized, hostName, confinedClerks, newestLeader, isOpenPair, isCutPair, configAt, shardsShown, isRecorded, session, playback, html, update, pairsOf, stepsSoFar, stepsOfAll */
/* exported controls, adding, stepButton, unusedCommand, whyNoSteps, selectedServer, showControls */

const controls = {
    steps: new Map(), // by the data-do of an element: the steps that it adds
    chosen: -1,       // the server that the user has selected
    selected: 0,      // the one that the buttons and keys act on
};

// Returns the attributes of an element that adds these steps.
function adding(name, steps) {
    controls.steps.set(name, steps);
    return {'data-do': name};
}

function stepButton(name, text, title, steps) {
    return html('button', {title, ...steps?.length ? adding(name, steps) : {'data-do': name, disabled: ''}}, text);
}

function unusedCommand() {
    const used = new Set(stepsSoFar().map(step => step.command));
    for (let i = 0; ; i++) {
        const name = i < 26 ? String.fromCharCode(97 + i) : `x${i}`;
        if (!used.has(name)) return name;
    }
}

// A sentence, or a blank if it needs none; '': steps can be added at the moment that is shown.
function whyNoSteps() {
    const {scenario, position, ends, broken, film, now} = session;
    if (isRecorded() || broken) return ' ';
    if (scenario.groups || scenario.steps[0]?.at_ns) {
        return 'Steps cannot be added to a scenario that has fixed times or groups.';
    }
    const isCutShort = now < Infinity && film.steps[position].runs;
    return !isCutShort && (!ends[position] || position === ends.begun && film.run.verdict === 'not applicable')
        ? 'The run has ended here. Go back to try something else.' : '';
}

// Until the user chooses one, it is the newest leader.
function selectedServer({run, cursor, states}) {
    if (run.groups.length && controls.chosen < 0) {
        const gid = configAt(run, cursor.at)?.owners[shardsShown(run)[0]];
        return [...cursor.dull ? [] : [cursor.to, cursor.lane], run.events.find(event => event.wrong && event.old)?.lane,
                run.groups.find(group => gid ? group.gid === gid : group.gid)?.first].find(lane => lane >= 0 && lane < run.servers) ?? 0;
    }
    return controls.chosen >= 0 ? controls.chosen : Math.max(newestLeader(states), 0);
}

// The servers that the last partition has split off, unless a link to the others has been healed since.
function serversApart(run, steps) {
    const side = steps.findLast(step => ['partition', 'heal', 'settle'].includes(step.do))?.with ?? [];
    const others = [...run.states.keys()].filter(server => !side.includes(server));
    const cursor = run.events[session.film.steps[session.position].last];
    return side.filter(server => others.every(other => isCutPair({run, cursor}, [server, other])));
}

function serverButtons(run, server, {role}) {
    const steps = stepsSoFar(), up = role !== 'down';
    const side = serversApart(run, steps), apart = side.includes(server);
    const other = apart ? side.filter(member => member !== server) : [...side, server].sort();
    const hasService = session.scenario.clerks || steps.some(step => step.do === 'append' || step.do === 'get');
    const button = (name, ...rest) => stepButton(`${name} ${server}`, ...rest);
    return [
        !hasService && button('submit', 'Submit', 'Give this server a new command (s)',
                              up && [{do: 'offer', server, command: unusedCommand()}]),
        button('time_out', role === 'leader' ? 'Heartbeat' : 'Time out',
               'Run only the clock of this server, until it sends something (t)',
               up && [{do: 'time_out', server}]),
        button('crash', up ? 'Crash' : 'Restart', 'A crash loses everything that was not saved (c)',
               [{do: up ? 'crash' : 'restart', server}]),
        button('split', apart ? 'Rejoin' : 'Split off', 'Move this server to the other side of a partition (x)',
               [other.length % run.servers ? {do: 'partition', with: other} : {do: 'heal'}]),
        !hasService && button('snapshot', 'Snapshot', 'Replace the applied part of the log with a snapshot (n)',
                              up && [{do: 'snapshot', server}]),
    ];
}

function showControls(moment) {
    const {run, states, selected} = moment, reason = whyNoSteps();
    if (reason) return update('actions', html('p', {class: 'faint'}, reason));
    const group = (title, ...buttons) => html('div', {class: 'group', role: 'group', 'aria-label': title},
        html('b', {}, title), html('span', {class: 'joined'}, ...buttons));
    adding('wait 100', [{do: 'wait', ms: 100}]);
    update('actions',
        group(capitalized(hostName(run, selected)), serverButtons(run, selected, states[selected])),
        group('Network',
            stepButton('deliver all', 'Deliver all', 'Deliver the messages in flight, but not yet their replies (d)',
                       !playback.playing && stepsOfAll(moment)),
            stepButton('heal', 'Heal all links', 'Open every link (h)', confinedClerks(moment).length ? [{do: 'heal', clerks: true}]
                : !pairsOf(run).every(pair => isOpenPair(moment, pair)) && [{do: 'heal'}]),
            stepButton('wait 1000', 'Skip 1 s', 'Run all clocks for a second, on a fast network (W)',
                       [{do: 'wait', ms: 1000}])));
}
