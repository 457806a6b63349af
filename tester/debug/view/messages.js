// messages.js - the list of the messages in flight, with their fields.
/* global session, playback, html, update, gist, fieldsOf, fieldValue, lastingFlow, stepButton, whyNoSteps, byId, legsAt,
          serverLabel, clerkStates, capitalized, shardsShown, isInTurn */
/* exported describeLeg, legName, stepsOfAll, showMessages, showSent, picked */

const LISTED_MOST = 40; // as in turn.c

const picked = {name: ''}; // the message that was clicked in the ring

const legName = ({message, isReply}) => [message.lane, message.to, message.sent, message.request, isReply].join();

function describeLeg(run, {message, isReply}) {
    const {entries, style, yes, pre, snapshot} = gist(run, message), method = pre ? 'pre-vote request' : message.method;
    if (isReply) {
        return {style: `${style} reply${yes === false ? ' no' : ''}`, title: `reply to ${method}`,
                sign: yes === undefined ? '' : yes ? '✓' : '✗'};
    }
    return {style: snapshot ? 'entries' : style, title: method,
            sign: style === 'vote' ? (run.servers > 5 ? '?' : 'vote?') : snapshot ? 'snapshot' : entries ?? ''};
}

// Only the end of a step holds messages, so that a further step can move them.
const heldNow = () => session.now === Infinity && !playback.playing && !whyNoSteps()
    ? session.ends[session.position].held : [];

// A message does not cross a link that was cut after it was sent.
const canArrive = ({run, cursor}, {from, to}) => lastingFlow(run, cursor, from, to).state !== 'cut';

// The steps of Deliver all. During the animation of a step, they follow its end.
function stepsOfAll(moment) {
    const {film, position, now, ends} = session;
    return (now < Infinity && film.steps[position].runs ? [] : ends[position].held).map(({from, to}) =>
        ({do: canArrive(moment, {from, to}) ? 'deliver' : 'lose', from, to, nth: 1}));
}

function moveButtons(moment, {from, to, nth}) {
    const button = (kind, text, possible) =>
        stepButton(`${kind} ${from} ${to} ${nth}`, text, '', possible && [{do: kind, from, to, nth}]);
    return html('span', {class: 'joined'}, button('deliver', 'Deliver', canArrive(moment, {from, to})),
                button('lose', 'Lose', true));
}

// The message that a server is handling at the first wrong moment. It is no longer in flight.
function legsInHand({run, cursor}) {
    if (!run.in_hand || !isInTurn(run, cursor)) return [];

    const {lane, to, sent, isReply} = run.in_hand;
    return session.film.legs.filter(leg => leg.isReply === isReply && leg.message.lane === lane && leg.message.to === to &&
        leg.message.sent === sent && leg.until <= run.turn.end).slice(-1);
}

function showMessages(moment) {
    const {run} = moment, held = heldNow(), inHand = legsInHand(moment);
    const legs = [...inHand, ...moment.legs.filter(leg => !inHand.includes(leg))];
    const item = leg => {
        const {message, isReply, from, to} = leg, {style, title} = describeLeg(run, leg);
        const kept = held.find(({call, isReply}) => `${call} ${isReply}` === leg.call);
        return html('li', {class: legName(leg) === picked.name ? 'picked' : ''},
            html('div', {}, html('b', {class: style}, `${serverLabel(from)} → ${serverLabel(to)} ${title}`), inHand.includes(leg) && ' (being handled)',
                 fieldsOf(run, isReply ? message.reply : message.request).flatMap(([name, value]) =>
                     [' ', html('span', {class: 'field'}, html('i', {}, name), ' ', fieldValue(run, value))])),
            kept && moveButtons(moment, kept));
    };
    update('messageCount', legs.length ? `${legs.length}` : '');
    update('held', legs.length ? html('ul', {}, legs.slice(0, LISTED_MOST).map(item))
        : html('p', {class: 'nothing'}, 'No message is in flight.'));
}

// ---- The same for the back of a room ----

const SENT_LINES_MOST = 5;

function legText(run, {message, isReply}) {
    const {entries, style, term, yes, pre, snapshot} = gist(run, message), {reach} = message;
    if (isReply) return yes === undefined ? 'a reply' : yes ? 'yes' : 'no';
    if (style === 'vote') return `${pre ? 'pre-vote' : 'vote'} for me${term ? ` in term ${term}` : ''}?`;
    if (snapshot || !reach) return snapshot ? 'the snapshot' : message.method;
    return `${entries ? `store ${entries}` : 'heartbeat'}${reach.previous ? ` after index ${reach.previous}` : ''}`;
}

// One line for each message, or for several that differ only in their receiver: {from, to, text, style}.
function sentLines(run, legs) {
    const lines = new Map();
    for (const leg of legs.filter(({from, to}) => Math.max(from, to) < run.servers)) {
        const text = legText(run, leg), key = `${leg.from} ${text}`;
        if (!lines.has(key)) lines.set(key, {from: leg.from, to: new Set(), text, style: describeLeg(run, leg).style});
        lines.get(key).to.add(leg.to);
    }
    return [...lines.values()];
}

// The pane keeps one height throughout a story, and leaves the rest to the logs. Without a ring, it has the clerks.
function showSent(moment) {
    const {run, legs} = moment, {film} = session;
    if (run.groups.length) {
        // The tester's last clerk reads all shards.
        const others = film.calls.filter(call => !shardsShown(run).includes(call.shard)).map(call => call.lane);
        const lanes = new Set(film.calls.map(call => call.lane).filter(lane => !others.includes(lane)));
        const states = clerkStates(moment, [...lanes].map(lane => lane - run.servers)).filter(({text}) => text);
        return update('sent', states.map(({name, text, waits}) => html('p', {class: waits ? 'waits' : ''}, `${capitalized(name)}: ${text}`)));
    }

    film.sentLines = film.sentLines ??
        Math.min(Math.max(...film.steps.map(({end}, number) => sentLines(run, legsAt(film, number, end)).length)), SENT_LINES_MOST);
    byId('sent').style.setProperty('--lines', film.sentLines);
    update('sent', sentLines(run, legs).slice(0, film.sentLines).map(({from, to, text, style}) =>
        html('p', {class: style}, `${serverLabel(from)} → ${[...to].sort().map(serverLabel).join(', ')}: ${text}`)));
}
