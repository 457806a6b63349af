// clients.js - the clients in the corners of the ring, each with its command or its answer.
// A service has clerks. In a story about Raft alone, whoever submits to a server is its client.
/* global session, svg, label, stage, stagePoint, callsAt, commandName, abridged, isTelling */
/* exported drawClients, clerkStates */

const CLIENT_WIDTH = 122, CLIENT_HEIGHT = 40, CLIENT_LETTERS = 16;
const CLIENTS_OF_RAFT = 2;

// As in "get x", and then `x is "a"`.
function callText({words, key, returned}) {
    const [call, result] = words.split(' -> ');
    if (returned === Infinity) return call;
    return result && call.startsWith('get') ? `${key} is ${result}` : `${call} ✓`;
}

// Each clerk's last call: {name, text, waits, server}.
function clerkStates(moment, clerks) {
    const {run, at} = moment, calls = clerks.length ? callsAt(moment) : [];
    return clerks.map(clerk => {
        const call = calls.findLast(other => other.clerk === clerk), waits = call?.returned === Infinity;
        const asked = waits && run.events.findLast(event =>
            event.kind === 'message' && event.lane === call.lane && event.sent >= call.sent && event.sent <= at);
        return {name: `clerk ${clerk}${waits ? ' waits' : ''}`, text: call ? callText(call) : '', waits,
                server: asked?.arrived <= at && !(asked.returned <= at) ? asked.to : undefined};
    });
}

// A service would answer once this server applies the index that raft_start() has returned.
function submitterState({run, cursor}, submit) {
    const {lane, index, command} = submit, name = commandName(run, command);
    const end = run.events.slice(submit.id, cursor.id + 1).find(event => event.lane === lane &&
        (event.name === 'crash' || event.kind === 'apply' && event.index >= index));
    const text = !end ? `${name} …` : end.kind !== 'apply' ? `${name}: no answer`
        : end.command === command ? `${name} is done ✓` : `${name} has failed ✗`;
    return {name: end ? 'client' : 'client waits', text, waits: !end, server: lane};
}

// The last command of each of the servers that were given one most recently.
function submitterStates(moment) {
    const submits = moment.run.events.slice(0, moment.cursor.id + 1).filter(event => event.kind === 'submit' && event.index);
    const latest = submits.filter((submit, i) => !submits.slice(i + 1).some(({lane}) => lane === submit.lane));
    const across = ({server}) => stagePoint(moment.run, server)[0];
    const states = latest.slice(-CLIENTS_OF_RAFT).map(submit => submitterState(moment, submit)).sort((a, b) => across(a) - across(b));
    return states.length === 1 && across(states[0]) >= 0 ? [undefined, ...states] : states;
}

// The corners are taken from the top left to the bottom right.
function drawClient({run}, {name, text, waits, server}, corner) {
    const scale = isTelling() ? 1 : .8, [width, height] = [CLIENT_WIDTH * scale, CLIENT_HEIGHT * scale];
    const x = (corner % 2 ? 1 : -1) * (stage.right - width / 2 - 4), y = (corner < 2 ? -1 : 1) * (stage.bottom - height / 2 - 4);
    const [x2, y2] = server === undefined ? [x, y] : stagePoint(run, server);
    stage.taken.push([x, y, width, height]);
    return svg('g', {class: waits ? 'clerk waits' : 'clerk'}, svg('line', {x1: x, y1: y, x2, y2}),
        svg('g', {transform: `translate(${x} ${y}) scale(${scale})`},
            svg('rect', {x: -CLIENT_WIDTH / 2, y: -CLIENT_HEIGHT / 2, width: CLIENT_WIDTH, height: CLIENT_HEIGHT, rx: 6}),
            label(0, text ? -4 : 5, name, 'middle'), label(0, 13, abridged(text, CLIENT_LETTERS), 'middle command')));
}

function drawClients(moment) {
    const {clerks} = session.scenario;
    const states = clerks ? clerkStates(moment, [...Array(clerks).keys()]) : isTelling() ? submitterStates(moment) : [];
    return states.map((state, corner) => state && drawClient(moment, state, corner));
}
