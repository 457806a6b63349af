// caption.js - the two lines above the ring: the step, and what came of it.
/* global STORIES, data, session, view, sentence, beginsLife, html, put */
/* exported showCaption, isStory */

// Events that explain a step, with the most important ones first.
const EFFECTS = [['fault', 'submit', 'snapshot', 'state'], ['apply'], ['message'], ['late']];

const WITHOUT_EFFECT = {
    lose: 'The message is lost.',
    deliver: 'The message arrives, but changes no role or log.',
    time_out: 'The server sends its messages, and keeps its role.',
};

const isStory = ({title}) => STORIES.some(story => story.title === title);
const asSentence = text => `${text[0].toUpperCase()}${text.slice(1)}.`;

// One click may have added several steps.
function effectsText(said) {
    const {scenario, position, clickedAt} = session, step = scenario.steps[position - 1];
    if (step.do === 'partition') return asSentence(said);
    const events = view.told.filter(event => event.step > Math.min(clickedAt, position - 1) &&
        (step.do === 'restart' || !beginsLife(event)));
    const run = {...view.run, brief: true};
    return EFFECTS.map(kinds => events.filter(event => kinds.includes(event.kind)).slice(-2))
        .find(found => found.length)?.map(event => asSentence(sentence(run, event))).join(' ') ??
        WITHOUT_EFFECT[step.do] ?? 'No role or log changes.';
}

function captionOfStep(whole, hasEnded) {
    const {scenario, position, ends} = session, {note} = scenario.steps[position - 1];
    const said = whole.steps[position - 1];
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
