// caption.js - the two lines above the ring: the step, and what came of it.
/* global SOON_US, capitalized, noteOf, questionBefore, isPicture, data, session, sentence, beginsLife, search, hasEnded, html,
          update, storyNow, storyStep, isTelling, nextTitle, verdictText, lastCommonStep, commandName, callerFirst */
/* exported showCaption */

// Events that explain a step, with the most important ones first.
const EFFECTS = [['fault', 'submit', 'snapshot', 'state'], ['apply'], ['message'], ['late']];
const NEWS = ['fault', 'submit', 'snapshot', 'state', 'op']; // of a cluster that runs

const WITHOUT_EFFECT = {
    lose: 'The message is lost.',
    deliver: 'The message arrives, but changes no role or log.',
    time_out: 'The server sends its messages, and keeps its role.',
};

const asSentence = text => `${capitalized(text)}.`;
const sayEvent = event => asSentence(event.kind === 'op'
    ? `clerk ${event.lane - session.film.run.servers} has its answer for the key ${event.key}: ${event.words}`
    : sentence({...session.film.run, brief: true}, event));

// One click may have added several steps.
function effectsText(number) {
    const {scenario, clickedAt, film} = session, step = scenario.steps[number - 1];
    if (['partition', 'begin_put', 'begin_append', 'begin_get'].includes(step.do)) return asSentence(film.run.steps[number - 1]);
    const events = film.told.filter(event => event.step > Math.min(clickedAt, number - 1) && event.step <= number &&
        (step.do === 'restart' || !beginsLife(event)));
    return EFFECTS.map(kinds => events.filter(event => kinds.includes(event.kind)).slice(-2))
        .find(found => found.length)?.map(sayEvent).join(' ') ?? WITHOUT_EFFECT[step.do] ?? 'No role or log changes.';
}

function latestNews({cursor}) {
    const {film: {told}, position} = session;
    for (let i = search(told, cursor.id, event => event.id); told[i]?.step === position; i--) {
        if (NEWS.includes(told[i].kind) && !beginsLife(told[i])) return sayEvent(told[i]);
    }
    return position > 1 ? effectsText(position - 1) : 'All timers run. The server whose arc ends first starts an election.';
}

// What follows a question begins with its answer.
function answerText(number) {
    const [, answer] = questionBefore(number) ?? [], {guess} = session;
    return !answer ? '' : `${!guess ? '' : guess.isRight ? 'Right. ' : 'Not quite. '}${answer}. `;
}

// A story names itself, where any other scenario says what the step does.
function stepText() {
    const {scenario: {steps}, position, ahead, film, isRemoved} = session;
    if (isTelling()) return `${storyNow().title}${isRemoved ? ' without the rule' : ''}, step ${position} of ${steps.length}`;
    return ahead && position === steps.length ? `Step ${position}: the cluster runs`
        : `Step ${position} of ${steps.length}: ${film.run.steps[position - 1]}`;
}

function captionOfStep(moment) {
    const {scenario, position, ends, film, isRemoved} = session, step = scenario.steps[position - 1];
    const refused = ends[position]?.refused, {note, remark} = noteOf(position), next = isTelling() && nextTitle();
    const verdict = isRemoved && hasEnded() && `The tester stops the run: ${verdictText(film.run)}.`;
    // A link may lead straight to an answer.
    const asked = note && questionBefore(position)?.[0];
    return [[`${stepText()}.`, asked, remark, verdict, next && `Next: ${next}.`].filter(Boolean).join(' '),
            refused ? `This step could not be played: ${refused}.`
                : note ? answerText(position) + note : hasEnded() ? 'The run fails in this step.'
                : step.do === 'run' ? latestNews(moment) : effectsText(position)];
}

// The thread that sends a request may only pass on what another has prepared, so name what ran just before, too.
function placeOfMark({passages, mark_place, mark_at, events, variables}) {
    if (!mark_place || passages?.some(([kind]) => kind === 'listing')) return '';

    const sender = events.find(event => event.method && event.sent === mark_at)?.lane;
    const writes = variables?.writes.filter(([at, server]) => server === sender && at <= mark_at && mark_at - at < SOON_US) ?? [];
    const functions = new Map(variables?.functions);
    const names = [...new Set(writes.flatMap(write => variables.texts[functions.get(write[5])] ?? []))].slice(-3);
    return !names.length ? ` In your code: ${callerFirst(mark_place)}.`
        : ` It sent the request in ${mark_place}, just after it had run ${new Intl.ListFormat('en-GB').format(names)}.`;
}

// A step has its own name for a command that the explanation has numbered.
function numberText(run, position) {
    const {steps} = session.scenario, name = steps[position - 1].command;
    const submit = run.isNumbered && name && run.events.find(event => event.kind === 'submit' && steps[event.step - 1]?.command === name);
    return submit && !submit.operation ? ` (${name} is ${commandName(run, submit.command)})` : '';
}

function captionOfEvent({run, cursor}) {
    const {position, scenario, film} = session;
    const last = cursor.kind === 'end' && film.told.findLast(event => !['end', 'step'].includes(event.kind));
    return [position ? `Step ${position} of ${scenario.steps.length}: ${run.steps[position - 1]}${numberText(run, position)}`
                : 'Press ← and → to move through the events.',
            last ? `The run ends here. Its last event: ${sentence(run, last)}.`
                : asSentence(sentence(run, cursor)) + (cursor.kind === 'mark' ? placeOfMark(run) : '')];
}

// The part of the Raft lab that a solution must have reached to play all steps of a story.
function partNeeded({steps}) {
    const has = kind => steps.some(step => step.do === kind);
    return has('snapshot') ? '2D' : has('restart') ? '2C' : has('submit') ? '2B' : '2A';
}

function captionOfStart() {
    const {scenario} = session, story = storyNow(), isOfRaft = !scenario.clerks && !scenario.groups;
    if (!scenario.steps.length) {
        return ['The servers have just started, and their clocks stand still.',
                'Press Play to run the cluster, or choose a story from the menu.'];
    }
    const needs = data.impl && isOfRaft && storyStep(1) ? ` This story needs part ${partNeeded(scenario)}.` : '';
    return isTelling() && session.position === story.first ? [`${scenario.title}. Press → or PageDown.${needs}`, story.intro]
        : [`Press Play to watch, or → to take one step at a time.${needs}`, scenario.title];
}

function captionOf(moment) {
    const {position, now, event, isRemoved} = session, story = storyNow();
    if (isPicture && (event || now < Infinity || !position)) return captionOfEvent(moment);
    if (isRemoved && position === lastCommonStep(story)) {
        return [`${stepText()}.`, `We return to this step with a faulty Raft, which lacks the rule that ${story.rule}.`];
    }
    return position === 0 || isTelling() && position === story.first && !session.difference ? captionOfStart() : captionOfStep(moment);
}

function showCaption(moment) {
    const question = session.asks && questionBefore(session.position + 1);
    const [small, large] = question ? [`${storyNow().title}: a question. Choose an answer, or press → or PageDown to see it.`, question[0]]
        : captionOf(moment);
    // The order of the buttons must not give the answer away.
    const choices = question && [1, 2].sort((a, b) => question[a].localeCompare(question[b]));
    update('caption', html('p', {class: 'faint'}, small),
        html('p', {class: question ? 'large asked' : 'large'}, session.compiling ? 'Compiling your code…' : large),
        question && html('p', {class: 'question'}, choices.map(i => html('button', {'data-guess': i}, question[i]))));
}
