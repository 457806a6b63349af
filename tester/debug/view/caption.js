// caption.js - the two lines above the ring: the step, and what came of it.
/* global SOON_US, capitalized, noteOf, questionBefore, isPicture, data, session, sentence, beginsLife, search, hasEnded, html,
          update, storyNow, storyStep, isTelling, nextTitle, verdictText, lastCommonStep, commandName, callerFirst, withNames */
/* exported showCaption */

// Events that explain a step, with the most important ones first.
const EFFECTS = [['fault', 'submit', 'snapshot', 'state'], ['apply'], ['message'], ['late']];
const NEWS = ['fault', 'submit', 'snapshot', 'state', 'op']; // of a cluster that runs

const WITHOUT_EFFECT = {
    lose: 'The message is lost.',
    deliver: 'The message arrives, but changes no role or log.',
    time_out: 'The server sends its messages, and keeps its role.',
};

const NO_CHANGE_YET = 'So far in this step, no role or log has changed.';

const asSentence = text => `${capitalized(text)}.`;
const sayEvent = event => asSentence(event.kind === 'op'
    ? `clerk ${event.lane - session.film.run.servers} has its answer for the key ${event.key}: ${event.words}`
    : sentence({...session.film.run, brief: true}, event));

/* global playback, knownLog, isSameEntry, stateAt, hostName, legsSentIn */

// Says that an entry has replaced another between two events, if possible on the preferred server; undefined: none has.
function replacementText(from, to, preferred) {
    const {run} = session.film, log = (server, event) => knownLog(run, server, stateAt(run, server, event), event.at).entries;
    for (const server of run.hasRaft && !run.groups.length ? new Set([preferred, ...run.states.keys()].filter(lane => run.states[lane])) : []) {
        const before = new Map(log(server, from).map(entry => [entry.index, entry]));
        const added = log(server, to).find(entry => before.has(entry.index) && !isSameEntry(before.get(entry.index), entry));
        if (!added) continue;
        const gone = before.get(added.index);
        const name = ({command, term}) => commandName(run, command) + (gone.command === added.command ? ` of term ${term}` : '');
        return asSentence(`${hostName(run, server)} replaces ${name(gone)} by ${name(added)} at index ${added.index}`);
    }
}

// A leader may have a timer for each follower, and the step ends as soon as one of them has fired.
function heartbeatText(number, {server}, last) {
    const {film} = session, {run} = film, {begin, end} = film.steps[number];
    const legs = legsSentIn(film, begin, end).filter(leg => leg.from === server && !leg.isReply);
    const reached = [...run.states.keys()].filter(to => legs.some(leg => leg.to === to))
        .map(to => hostName(run, to) + (stateAt(run, to, last).role === 'down' ? ' (down)' : ''));
    return stateAt(run, server, last).role === 'leader' && reached.length > 0 && reached.length < run.servers - 1 &&
        asSentence(`${hostName(run, server)} sends only to ${new Intl.ListFormat('en-GB').format(reached)}. Its heartbeats are not all ` +
                   'due at once, and its clock stops at the first one. Click Heartbeat again for the next');
}

// One click may have added several steps. A step that was stopped halfway is told only up to the cursor.
function effectsText(number, cursor) {
    const {scenario, clickedAt, film, now} = session, step = scenario.steps[number - 1], {events} = film.run;
    if (['partition', 'begin_put', 'begin_append', 'begin_get'].includes(step.do) || step.clerks === true) return asSentence(film.run.steps[number - 1]);

    const end = events[film.steps[number].last], first = events[film.steps[Math.min(clickedAt, number - 1)].last];
    const last = now < Infinity && !playback.moving && cursor.id < end.id ? cursor : end;
    const told = film.told.filter(event => event.id > first.id && event.id <= last.id && (step.do === 'restart' || !beginsLife(event)));
    const effects = EFFECTS.map(kinds => told.filter(event => kinds.includes(event.kind)).slice(-2)).find(found => found.length) ?? [];
    const remark = step.do === 'time_out' && last === end && heartbeatText(number, step, last) || replacementText(first, last, effects.at(-1)?.lane);

    return [...effects.slice(remark ? -1 : 0).map(sayEvent), remark].filter(Boolean).join(' ') ||
        (last !== end ? NO_CHANGE_YET : WITHOUT_EFFECT[step.do] ?? 'No role or log changes.');
}

function latestNews({cursor}) {
    const {film: {told}, position, clickedAt} = session;
    for (let i = search(told, cursor.id, event => event.id); told[i]?.step === position; i--) {
        if (NEWS.includes(told[i].kind) && !beginsLife(told[i])) {
            return [sayEvent(told[i]), replacementText(told[i], cursor, told[i].lane)].filter(Boolean).join(' ');
        }
    }
    if (position === 1) return 'All timers run. The server whose arc ends first starts an election.';
    // A click while the cluster plays also adds this step, so its own caption has not been seen.
    return clickedAt < position - 1 ? effectsText(position - 1, cursor) : NO_CHANGE_YET;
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
            refused ? `This step could not be played: ${withNames(film.run, refused)}.`
                : note ? answerText(position) + note : hasEnded() ? 'The run fails in this step.'
                : step.do === 'run' ? latestNews(moment) : effectsText(position, moment.cursor)];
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
    if (hasEnded()) return ['The run has ended before its first step.', 'The run fails while the servers start.'];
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
