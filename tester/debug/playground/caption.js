// caption.js - the two lines above the ring: the step, and what came of it.
/* global STORIES, data, session, view, sentence, html, put */
/* exported showCaption, isStory */

// Events that explain a step, with the most important ones first.
const EFFECTS = [['fault', 'submit', 'snapshot', 'state'], ['apply'], ['message'], ['late']];

// A picture's sentences have details that would distract here.
const SHORTER = [
    [/; (reply: still on its way|no reply)$|, sent at [\d.]+ s|: \S+, of term \d+, saved on .*/g, ''],
    [/the late /, 'the '], [/^(cut|open): (.*)/, (_, is, link) => `the link ${link} is ${is}`],
    [/^[a-z]{3}/, start => start[0].toUpperCase() + start.slice(1)], [/$/, '.'],
];

const WITHOUT_EFFECT = {
    lose: 'The message is lost.',
    deliver: 'The message arrives, but changes no role or log.',
    time_out: 'The server sends its messages, and keeps its role.',
};

const isStory = ({title}) => STORIES.some(story => story.title === title);
const shorten = text => SHORTER.reduce((text, [from, to]) => text.replace(from, to), text);

// One click may have added several steps.
function effectsText(said) {
    const {scenario, position, clickedAt} = session, step = scenario.steps[position - 1];
    if (step.do === 'partition') return shorten(said);
    const events = view.told.filter(event => event.step > Math.min(clickedAt, position - 1) &&
        (step.do === 'restart' || !/ begins in /.test(sentence(view.run, event))));
    return EFFECTS.map(kinds => events.filter(event => kinds.includes(event.kind)).slice(-2))
        .find(found => found.length)?.map(event => shorten(sentence(view.run, event))).join(' ') ??
        WITHOUT_EFFECT[step.do] ?? 'No role or log changes.';
}

function captionOfStep(whole, hasEnded) {
    const {scenario, position, ends} = session, {note} = scenario.steps[position - 1];
    const said = whole.steps[position - 1].replace('held message', 'message').replace(' (number 1)', '');
    const refused = ends[position]?.refused;
    return [`Step ${position} of ${scenario.steps.length}: ${said}` +
                (note && data.impl && isStory(scenario) ? '. With the reference Raft, this happens:' : ''),
            refused ? `This step could not be played: ${refused}.`
                : note ?? (hasEnded ? 'The run fails in this step.' : effectsText(said))];
}

function showCaption(whole, hasEnded) {
    const {title, steps} = session.scenario;
    const [small, large] = session.position > 0 ? captionOfStep(whole, hasEnded)
        : steps.length ? ['Press → or Forward to play the first step.', title]
        : ['The servers have just started, and their clocks stand still.',
           'Let a server time out to start an election, or choose a story from the menu.'];
    put('caption', html('p', {class: 'faint'}, small), html('p', {class: 'large'}, large));
}
