// controls.js - what can be clicked, and the steps that a click adds.
/* global data, session, html, svg, label, put, byId, search, stateAt, gist, pairsOf, flowOf,
          ringPoint */
/* exported controls, showControls */

const LETTERS_MAX = 3; // that are drawn on a link, in each direction

const controls = {
    steps: new Map(), // by the data-do of an element: the steps that it adds
    selected: -1,     // the server that the keys act on
};

// Returns the attributes of an element that adds these steps.
function adding(name, steps) {
    controls.steps.set(name, steps);
    return {'data-do': name};
}

function stepButton(name, text, title, steps) {
    return html('button', {title, ...steps?.length ? adding(name, steps) : {'data-do': name, disabled: ''}}, text);
}

function unusedCommand(steps) {
    const used = new Set(steps.map(step => step.command));
    for (let i = 0; ; i++) {
        const name = i < 26 ? String.fromCharCode(97 + i) : `x${i}`;
        if (!used.has(name)) return name;
    }
}

// The servers that the last partition has split off.
function splitOff(steps) {
    return steps.findLast(step => ['partition', 'heal', 'settle'].includes(step.do))?.with ?? [];
}

function serverButtons(run, steps, server, {role}) {
    const side = splitOff(steps), apart = side.includes(server), up = role !== 'down';
    const other = apart ? side.filter(member => member !== server) : [...side, server].sort();
    const hasClerks = steps.some(step => step.do === 'append' || step.do === 'get');
    const button = (name, ...rest) => stepButton(`${name} ${server}`, ...rest);
    return [
        button('time_out', role === 'leader' ? 'Heartbeat' : 'Time out',
               'Run only the clock of this server, until it sends something',
               up && [{do: 'time_out', server}]),
        button('submit', 'Submit', 'Give this server a new command',
               up && !hasClerks && [{do: 'offer', server, command: unusedCommand(steps)}]),
        button('crash', up ? 'Crash' : 'Restart', 'A crash loses everything that was not saved',
               [{do: up ? 'crash' : 'restart', server}]),
        button('split', apart ? 'Rejoin' : 'Split off', 'Move this server to the other side of a partition',
               [other.length % run.servers ? {do: 'partition', with: other} : {do: 'heal'}]),
        button('snapshot', 'Snapshot', 'Replace the applied part of the log with a snapshot',
               up && !hasClerks && [{do: 'snapshot', server}]),
    ];
}

function describeHeld(run, message) {
    const {entries, style, term, yes, pre, snapshot} = gist(run, message);
    const what = (pre ? 'pre-vote request' : message.method) +
        (entries ? ` with ${entries}` : '') + (term === undefined ? '' : `, term ${term}`);
    if (!message.isReply) {
        return {style, text: what, letter: style === 'vote' ? 'V' : snapshot ? 'S' : entries ? 'A' : '♥'};
    }
    return {style: `${style} reply`, letter: yes === undefined ? 'R' : yes ? '✓' : '✗',
            text: `reply${yes === undefined ? '' : yes ? ' “yes”' : ' “no”'} to ${what}`};
}

function drawLetter(run, message, attributes) {
    const {from, to, nth} = message, {style, letter, text} = describeHeld(run, message);
    const [[ax, ay], [bx, by]] = [ringPoint(run, from), ringPoint(run, to)];
    const length = Math.hypot(bx - ax, by - ay), [dx, dy] = [(bx - ax) / length, (by - ay) / length];
    const along = length * .42 + 9 * (1 - nth), tip = `M${dx * 10} ${dy * 10}L${-dy * 5} ${dx * 5}L${dy * 5} ${-dx * 5}Z`;
    return svg('g', {class: `letter ${style}`, ...attributes,
                     transform: `translate(${ax + dx * along - dy * 4} ${ay + dy * along + dx * 4})`},
        svg('title', {}, `${from} → ${to}: ${text}`), svg('path', {d: tip}),
        svg('rect', {x: -5, y: -5, width: 10, height: 10}), label(0, 3, letter, 'middle'));
}

function linkHandle(run, [a, b], isOpen) {
    const [[x1, y1], [x2, y2]] = [ringPoint(run, a), ringPoint(run, b)];
    const step = {do: 'link', from: a, to: b, state: isOpen ? 'cut' : 'open', both: true};
    return svg('line', {x1, y1, x2, y2, class: 'handle', ...adding(`link ${a} ${b}`, [step])},
               svg('title', {}, `${isOpen ? 'Cut' : 'Heal'} the link between servers ${a} and ${b}`));
}

function showHeld(run, held, linkState) {
    const step = (kind, {from, to, nth}) => ({do: kind, from, to, nth});
    const name = (kind, {from, to, nth}) => `${kind} ${from} ${to} ${nth}`;
    // A message does not cross a link that was cut after it was sent.
    const canArrive = message => linkState && linkState(message.from, message.to) !== 'cut';
    const button = (kind, text, message, possible) => linkState &&
        stepButton(name(kind, message), text, '', possible && [step(kind, message)]);
    put('held', html('h2', {}, `Messages in flight${held.length ? ':' : ': none'}`),
        html('ul', {}, held.map(message => html('li', {},
            button('deliver', 'Deliver', message, canArrive(message)), button('lose', 'Lose', message, true),
            html('span', {}, `${message.from} → ${message.to}: ${describeHeld(run, message).text}`)))));
    byId('ring').append(...held.filter(message => message.nth <= LETTERS_MAX).reverse().map(message =>
        drawLetter(run, message, canArrive(message) ? {'data-do': name('deliver', message)} : {})));
    return held.map(message => step(canArrive(message) ? 'deliver' : 'lose', {...message, nth: 1}));
}

// A painter of page.js, after those of the ring and the table.
function showControls({run, cursor}) {
    const {scenario, position, ends, broken} = session, steps = scenario.steps.slice(0, position);
    const isNow = cursor === run.events.at(-1), held = isNow && ends[position]?.held || [];
    const reason = data.saved || broken ? ' '
        : scenario.groups || scenario.steps[0]?.at_ns
            ? 'Steps cannot be added to a scenario that has fixed times or groups.'
        : !ends[position] || run.verdict === 'not applicable'
            ? 'The run has ended here. Go back a step to try something else.'
        : !isNow && ['This is an earlier moment. ', html('button', {id: 'last'}, 'Return to the present')];
    controls.steps.clear();
    if (reason) {
        put('cluster', reason);
        if (held.length) showHeld(run, held);
        else put('held');
        return;
    }
    const links = run.links[search(run.links, cursor.id, event => event.id)]?.words;
    const linkState = (from, to) => flowOf(run, links, from, to).state;
    const isOpen = ([a, b]) => linkState(a, b) === 'open' && linkState(b, a) === 'open';
    byId('ring').append(...pairsOf(run).map(pair => linkHandle(run, pair, isOpen(pair))));
    byId('servers').querySelectorAll('tr + tr').forEach((row, server) => {
        const [cx, cy] = ringPoint(run, server);
        byId('ring').append(svg('circle', {cx, cy, r: 15, class: 'handle', 'data-server': server}));
        row.classList.toggle('selected', server === controls.selected);
        row.append(html('td', {class: 'buttons'}, serverButtons(run, steps, server, stateAt(run, server, cursor))));
    });
    const wait = (ms, text) => stepButton(`wait ${ms}`, `Run ${text}`,
        'Run all clocks, and let messages arrive', [{do: 'wait', ms}]);
    put('cluster', wait(100, '100 ms'), wait(1000, '1 s'),
        stepButton('deliver all', 'Deliver all', 'Deliver the messages below, but not yet their replies',
                   showHeld(run, held, linkState)),
        stepButton('heal', 'Heal all links', '', !pairsOf(run).every(isOpen) && [{do: 'heal'}]),
        html('span', {class: 'faint key'}, ' The clocks stand still until you run them.'));
}
