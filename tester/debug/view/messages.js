// messages.js - the list of the messages in flight, with their fields.
/* global session, playback, html, update, gist, fieldsOf, fieldValue, lastingFlow, stepButton, whyNoSteps */
/* exported describeLeg, legName, stepsOfAll, showMessages, picked */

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

function showMessages(moment) {
    const {run, legs} = moment, held = heldNow();
    const item = leg => {
        const {message, isReply, from, to} = leg, {style, title} = describeLeg(run, leg);
        const kept = held.find(({call, isReply}) => `${call} ${isReply}` === leg.call);
        return html('li', {class: legName(leg) === picked.name ? 'picked' : ''},
            html('div', {}, html('b', {class: style}, `${from} → ${to} ${title}`),
                 fieldsOf(run, isReply ? message.reply : message.request).flatMap(([name, value]) =>
                     [' ', html('span', {class: 'field'}, html('i', {}, name), ' ', fieldValue(run, value))])),
            kept && moveButtons(moment, kept));
    };
    update('messageCount', legs.length ? `${legs.length}` : '');
    update('held', legs.length ? html('ul', {}, legs.slice(0, LISTED_MOST).map(item))
        : html('p', {class: 'nothing'}, 'No message is in flight.'));
}
