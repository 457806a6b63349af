// player.js - moves the moment that is shown through the film.
//
// To run the cluster, the page asks for a last step "run" that is some seconds longer than
// what it has shown. A click cuts that step short, which changes nothing before the cut.
/* global questionBefore, isPicture, view, moveToEvent, session, lastPosition, stepsSoFar, changeSteps, moveToStep, inTurn,
          remember, announce, scenesOf, forgetTimers, whyNoSteps, redraw, drawMoment */
/* exported playback, togglePlaying, pause, goTo, addSteps, onResult */

const AHEAD_MS = 3000;     // of the run that should be known at least, at any speed
const AHEAD_REAL_MS = 4000; // and of watching
const RUN_MOST_MS = 1000000, STEPS_MOST = 1000; // of a scenario
const FIRST_WAIT_MS = 2000; // on the screen, until the first election
const READING_MS = 1200, LETTER_MS = 45;        // how long a caption stays

const playback = {
    playing: false,   // it goes on to the next step by itself
    moving: false,    // within a step
    speed: 1 / 20,
    scenes: [],       // that are left of a step other than "run"
    restsUntil: 0,    // for the reader of a caption
    extending: false,
    frame: 0,         // the request for the next one
    frameAt: 0,
};

const isCalm = matchMedia('(prefers-reduced-motion: reduce)');
const aheadMs = () => AHEAD_MS + Math.ceil(AHEAD_REAL_MS * playback.speed);
const newRun = () => ({do: 'run', ms: 2 * aheadMs()});

function wake() {
    if (playback.frame) return;
    playback.frameAt = performance.now();
    playback.frame = requestAnimationFrame(onFrame);
}

// Show the current step from its beginning.
function rollStep() {
    const {film, position} = session, {begin, runs} = film.steps[position];
    playback.scenes = runs || isCalm.matches ? [] : scenesOf(film, position);
    playback.moving = playback.scenes.length > 0 || runs > 0 && (playback.playing || !isCalm.matches);
    session.now = playback.moving ? playback.scenes[0]?.from ?? begin : Infinity;
    if (!playback.moving) endStep();
    wake();
}

function endStep() {
    const note = session.scenario.steps[session.position - 1]?.note;
    session.now = Infinity;
    playback.moving = false;
    playback.restsUntil = note ? performance.now() + READING_MS + LETTER_MS * note.length : 0;
}

function advanceScenes(ms) {
    for (const {scenes} = playback; scenes.length; scenes.shift()) {
        const {from, to, ms: whole} = scenes[0], left = (to - session.now) / (to - from) * whole;
        if (ms < left) return session.now += (to - from) * ms / whole;
        ms -= left;
        session.now = to;
    }
    endStep();
}

async function extendRun() {
    const steps = session.scenario.steps, last = steps.at(-1);
    playback.extending = true;
    await changeSteps([...steps.slice(0, -1), {...last, ms: Math.min(last.ms + 2 * aheadMs(), RUN_MOST_MS)}],
                      {}, {quiet: true});
    playback.extending = false;
}

function advanceRun(ms) {
    const {film, position, ends, scenario} = session, {stop, runs} = film.steps[position];
    const isOpen = session.ahead && position === scenario.steps.length;
    // Nothing happens before the first message, so that wait is cut short.
    const first = film.legs[0]?.sent ?? 0, hurry = Math.min((first - film.steps[position].begin) / FIRST_WAIT_MS, (first - session.now) / (ms || 1));
    session.now = Math.min(session.now + ms * Math.max(1000 * playback.speed, hurry), stop);
    if (isOpen && ends[position] && runs < RUN_MOST_MS * 1000) {
        if (stop - session.now < aheadMs() * 1000 && !playback.extending) extendRun();
    } else if (session.now === stop) {
        if (isOpen) pause();
        else endStep();
    }
}

// Go on with the last step if that is a plain "run", so that a pause leaves no trace.
function runOn() {
    const {scenario: {steps}, film, position} = session, last = steps.at(-1);
    if (last?.do === 'run' && !last.note && last.ms < RUN_MOST_MS) {
        const ms = Math.min(last.ms + 2 * aheadMs(), RUN_MOST_MS);
        playback.moving = true;
        changeSteps([...steps.slice(0, -1), {...last, ms}], {ahead: true, now: film.steps[position].stop});
    } else {
        changeSteps([...steps, newRun()], {ahead: true, clickedAt: Infinity});
    }
}

// A picture plays event by event.
function nextEvent() {
    const event = view.told.find(({id}) => id > view.cursor.id);
    if (!event) return pause();
    moveToEvent(event);
    playback.restsUntil = performance.now() + READING_MS;
    redraw();
}

function nextStep() {
    if (isPicture) return nextEvent();
    if (session.position >= lastPosition()) return pause();
    if (!session.asks && questionBefore(session.position + 1)) {
        session.asks = true;
        return pause();
    }
    const {clickedAt, ahead} = session;
    moveToStep(session.position + 1);
    if (ahead) session.clickedAt = clickedAt;
    rollStep();
    redraw();
}

function onFrame(time) {
    // A hidden tab gets no frames, and should not jump when it returns.
    const ms = Math.min(Math.max(time - playback.frameAt, 0), 1000), {film, position, waiting} = session;
    const wasMoving = playback.moving;
    playback.frameAt = time;
    if (film && !waiting) {
        if (wasMoving && film.steps[position].runs) advanceRun(ms);
        else if (wasMoving) advanceScenes(ms * (playback.speed > 1 / 10 ? 3 : 1));
        else if (playback.playing && time >= playback.restsUntil) nextStep();
        if (wasMoving && playback.moving) drawMoment();
        else if (wasMoving) redraw();
    }
    playback.frame = playback.playing || playback.moving ? requestAnimationFrame(onFrame) : 0;
}

// What was run ahead is not part of the scenario.
function pause() {
    Object.assign(playback, {playing: false, moving: false, restsUntil: 0});
    inTurn(() => {
        if (!session.ahead) return redraw();
        const steps = stepsSoFar();
        playback.moving = false;
        if (session.broken) Object.assign(session, {scenario: {...session.scenario, steps}, ahead: false});
        else changeSteps(steps, {ahead: false, now: Infinity});
    });
}

function play() {
    if (!session.film) return;
    const isAtEnd = session.now === Infinity && session.position >= lastPosition();
    playback.playing = true;
    if (isPicture) {
        if (view.cursor.id >= view.told.at(-1).id) moveToStep(0, 0);
    } else if (isAtEnd && (whyNoSteps() || session.difference?.number === session.position)) {
        moveToStep(0);
    } else if (isAtEnd) {
        runOn();
    } else if (session.now < Infinity) {
        playback.scenes = scenesOf(session.film, session.position).filter(scene => scene.to > session.now);
        playback.moving = true;
    }
    wake();
    redraw();
}

function togglePlaying() {
    if (playback.playing) pause();
    else inTurn(play);
}

// Show another moment. `choose` calls moveToStep(); a step that comes next is played.
function goTo(choose, rolls) {
    pause();
    inTurn(() => {
        const before = session.position;
        choose();
        playback.moving = false;
        if (rolls && session.position === before + 1) rollStep();
        remember();
        redraw();
    });
}

// They replace what follows the moment that is shown. After an edit, the new code may
// refuse one of them, and the later ones should still run.
function addSteps(added) {
    const before = stepsSoFar(), {playing} = playback;
    const steps = [...before, ...added.map(step => ({...step, may_refuse: true}))], goal = steps.length;
    if (goal + Number(playing) > STEPS_MOST) return announce(`A scenario has at most ${STEPS_MOST} steps.`);
    forgetTimers(before.length, before.at(-1)?.ms);
    changeSteps(playing ? [...steps, newRun()] : steps,
                {goal, now: Infinity, ahead: playing, clickedAt: before.length, asks: false, guess: null}, {tried: goal});
}

// For session.js. `played`: the result has the step of a click. `lost`: there is no result.
function onResult({played, lost}) {
    if (lost) Object.assign(playback, {playing: false, moving: false});
    else if (session.ahead && !playback.playing) pause(); // it came while the server was at work
    else if (played) rollStep();
    else if (session.now === Infinity) playback.moving = false;
}
