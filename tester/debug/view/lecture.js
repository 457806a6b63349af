// lecture.js - the order in which a remote moves through the stories, and the links to each stop.
//
// A stop is {story, position, asks, isRemoved}. A story has one for its introduction, one for each step,
// and one for the question before a step. Those without its rule follow, and then the next story.
/* global STORIES, data, session, playback, storyNow, isWholeStory, questionBefore, lastPosition, moveToStep, goTo, inTurn,
          openChoice */
/* exported goForward, goBack, openStop, stopOfLink, linkNow, switchRule, answerQuestion, nextTitle, lastCommonStep */

function openStop({story, position = story.first, asks = false, isRemoved = false}, isNew) {
    return openChoice(story.scenario, position, {isNew, asks, isRemoved});
}

const neighbourOf = (story, by) => STORIES[STORIES.indexOf(story) + by];

// Until this step, the run without the rule is like the one with it.
const lastCommonStep = story => story.lessons.findIndex(lesson => lesson.without);

const firstPosition = story => session.isRemoved ? lastCommonStep(story) : story.first;

function stopAfter(story) {
    if (story.without && !session.isRemoved) return {story, position: lastCommonStep(story), isRemoved: true};
    return neighbourOf(story, 1) && {story: neighbourOf(story, 1)};
}

function stopBefore(story) {
    const before = session.isRemoved ? story : neighbourOf(story, -1);
    return before && {story: before, position: before.lessons.length, isRemoved: !session.isRemoved && !!before.without};
}

// What the next key would open, at the end of a story.
function nextTitle() {
    const stop = isWholeStory() && session.position >= lastPosition() && stopAfter(storyNow());
    return stop && (stop.isRemoved ? 'the same steps without the rule' : stop.story.title);
}

function showQuestion(asks) {
    goTo(() => {
        moveToStep(session.position);
        session.asks = asks;
    });
}

// A step that was stopped halfway ends first; one that is still moving is left at once.
const goForward = () => inTurn(() => {
    const {film, now, position, asks} = session;
    if (film && now < Infinity && !playback.moving) return goTo(() => moveToStep(position));

    if (isWholeStory() && (!film || position >= lastPosition())) {
        const stop = stopAfter(storyNow());
        if (stop) return openStop(stop);
    }
    if (film && !asks && questionBefore(position + 1)) return showQuestion(true);
    goTo(() => moveToStep(session.position + 1), true);
});

const goBack = () => inTurn(() => {
    const {film, position, asks} = session;
    if (asks) return showQuestion(false);

    if (isWholeStory() && (!film || position <= firstPosition(storyNow()))) {
        const stop = stopBefore(storyNow());
        if (stop) return openStop(stop);
    }
    goTo(() => {
        moveToStep(session.position - 1);
        session.asks = !!film && position > 0 && !!questionBefore(position);
    });
});

function answerQuestion(isRight) {
    goTo(() => {
        moveToStep(session.position + 1);
        session.guess = {isRight};
    }, true);
}

function switchRule(isRemoved) {
    inTurn(() => openStop({story: storyNow(), position: session.position, isRemoved}));
}

// ---- Links, such as #figure-8/12/question ----

function linkNow() {
    const {position, asks, isRemoved} = session;
    if (!isWholeStory() || data.isSaved) return location.pathname + location.search;
    return `#${storyNow().name}/${position + Number(asks)}${asks ? '/question' : isRemoved ? '/without-rule' : ''}`;
}

// undefined: the link names no story.
function stopOfLink(link) {
    const [name, step, kind] = link.replace(/^#/, '').split('/');
    const story = STORIES.find(other => other.name === name);
    if (!story || !/^\d+$/.test(step)) return story && {story};

    const number = Math.min(+step, story.lessons.length), asks = kind === 'question' && !!story.lessons[number - 1]?.ask;
    return {story, position: number - Number(asks), asks, isRemoved: kind === 'without-rule' && !!story.without};
}
