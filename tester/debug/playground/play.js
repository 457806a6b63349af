// play.js - the playground's stage, menu and keys. It comes last, and starts the page.
/* global STORIES, data, views, painters, actions, onClick, openTab, show, html, put, byId, utf8,
          renamed, view, showCaption, isStory, inTurn, runUpTo, session, lastPosition, openScenario, addSteps, moveToStep,
          watchEdits, saveScenario, savePage, controls, showControls, showRing, showServers,
          stateAt, stateText */
/* exported redraw */

const SIZES = [3, 5, 7]; // of new clusters
const READING_MS = 1500, LETTER_MS = 45; // how long autoplay shows a caption

const newCluster = servers =>
    ({format: 'raftlab-scenario/1', title: 'made in the playground', servers, steps: []});

// A story is told for the Raft of the paper; another one may refuse a step.
const storyScenario = story =>
    ({...story, steps: story.steps.map(step => ({...step, may_refuse: true}))});

const nameOf = story => story.title.split(':')[0];

function showSteps(whole) {
    const {scenario, position, ends} = session, list = byId('steps');
    const style = number => ends[number]?.refused ? 'refused'
        : number === ends.begun && !['pass', 'not applicable'].includes(whole.verdict) ? 'wrong' : '';
    const buttons = [0, ...scenario.steps].map((_, number) => html('button', {
        'data-step': number, 'aria-pressed': number === position, class: style(number),
        title: whole.steps?.[number - 1] ?? '', ...number > lastPosition() && {disabled: ''},
    }, number));
    // There may be a thousand, and the browser need not lay out again those that stay.
    while (list.children.length > buttons.length) list.lastChild.remove();
    buttons.forEach((button, number) => {
        const old = list.children[number];
        if (!old) list.append(button);
        else if (!old.isEqualNode(button)) old.replaceWith(button);
    });
    requestAnimationFrame(() =>
        list.scrollLeft = list.children[position]?.offsetLeft - list.clientWidth / 2);
}

function showNotice() {
    const {notice, broken, messages, result} = session;
    const folded = (title, text) => text &&
        html('details', {}, html('summary', {}, title), html('pre', {}, text));
    put('notice', notice && html('p', {}, notice), broken && [
        html('h1', {class: 'wrong'}, 'This cannot be run'), html('pre', {}, messages),
        data.impl && html('p', {}, 'Your steps will run again as soon as you save a change to the code.')]);
    put('printed', !broken && folded('Warnings', messages),
        folded('What the Raft printed during all steps', utf8(result?.output)));
}

// The head of a picture, without the name and command of a file that is not saved yet.
function showEnding(run, cause) {
    const head = byId('head'), paragraph = (title, text) => text ? [html('p', {}, title, text)] : [];
    head.querySelector('h1').replaceChildren(head.querySelector('h1 span'));
    head.querySelector('code').parentNode.remove();
    head.append(...paragraph('The cause: ', cause && renamed(run, cause)),
                ...paragraph('In your code: ', run.places || run.where));
    head.hidden = false;
}

function redraw() {
    const {scenario, position, ends, result, broken} = session, whole = result?.runs[0];
    document.body.classList.toggle('empty', !whole);
    document.body.classList.toggle('stale', broken);
    byId('stepBack').disabled = byId('saveScenario').disabled = position === 0;
    byId('stepForward').disabled = position >= lastPosition();
    byId('savePage').disabled = byId('autoplay').disabled = lastPosition() === 0;
    showNotice();
    byId('head').hidden = true;
    if (!whole) return put('caption'), put('steps');
    // After its last step, a run that passes only shuts the servers down.
    const hasEnded = position === ends.begun && whole.verdict !== 'pass';
    data.runs = [hasEnded || !ends[position] ? whole : runUpTo(whole, ends[position])];
    data.rule_says = result.rule_says;
    views.length = 0;
    showSteps(whole);
    openTab(0, run => run.events.at(-1));
    showCaption(whole, hasEnded);
    if (!data.saved) byId('stories').firstChild.text = isStory(scenario) ? nameOf(scenario) : 'Stories and clusters';
    document.title = `${scenario.title}: raftlab playground`;
    if (hasEnded) showEnding(view.run, utf8(result.cause));
}

let autoplay;

function setAutoplay(on) {
    clearTimeout(autoplay);
    const advance = () => {
        moveToStep(session.position + 1);
        setAutoplay(true);
    };
    autoplay = on && session.position < lastPosition() &&
        setTimeout(advance, READING_MS + LETTER_MS * byId('caption').lastChild.textContent.length);
    byId('autoplay').setAttribute('aria-pressed', !!autoplay);
}

function goTo(positionFrom) {
    setAutoplay(false);
    inTurn(() => moveToStep(positionFrom(session.position)));
}

function act(name) {
    setAutoplay(false);
    inTurn(() => controls.steps.has(name) && addSteps(controls.steps.get(name)));
}

function selectServer(server) {
    if (server < session.scenario.servers) controls.selected = server;
    show();
}

Object.assign(actions, {
    stepBack: () => goTo(now => now - 1),
    stepForward: () => goTo(now => now + 1),
    autoplay: () => {
        if (!autoplay && session.position >= lastPosition()) moveToStep(0);
        setAutoplay(!autoplay);
    },
    saveScenario: () => inTurn(saveScenario),
    savePage: () => inTurn(savePage),
});

const onSelected = name => () => act(`${name} ${controls.selected}`);
const PLAY_KEYS = {
    ArrowLeft: actions.stepBack, PageUp: actions.stepBack,
    ArrowRight: actions.stepForward, PageDown: actions.stepForward,
    Home: () => goTo(() => 0), End: () => goTo(() => Infinity), p: actions.autoplay,
    w: () => act('wait 100'), W: () => act('wait 1000'), d: () => act('deliver all'), h: () => act('heal'),
    t: onSelected('time_out'), s: onSelected('submit'), c: onSelected('crash'),
    x: onSelected('split'), n: onSelected('snapshot'),
};

document.onkeydown = press => {
    const action = /^\d$/.test(press.key) ? () => selectServer(+press.key) : PLAY_KEYS[press.key];
    if (!action || press.target.matches('#filter, select') ||
        press.ctrlKey || press.metaKey || press.altKey) return;
    press.preventDefault();
    action();
};

document.onclick = click => {
    const target = click.target.closest('[data-do], [data-step], [data-server]')?.dataset;
    if (!target) onClick(click);
    else if (target.do) act(target.do);
    else if (target.step) goTo(() => +target.step);
    else selectServer(+target.server);
};

function startMenu() {
    const choices = [...STORIES.map(storyScenario), ...SIZES.map(newCluster)];
    const option = (choice, value) => html('option', {value},
        choice.steps.length ? nameOf(choice) : `New cluster of ${choice.servers} servers`);
    put('stories', html('option', {value: '', hidden: ''}, 'Stories and clusters'), choices.map(option));
    byId('stories').onchange = ({target}) => {
        setAutoplay(false);
        controls.selected = -1;
        openScenario(choices[target.value], 0, true);
        target.value = '';
        target.blur();
    };
}

// Each state gets two lines, so that the rows keep their height. A snapshot is shown in the log.
function adaptTable({run, cursor}) {
    const [heading, ...rows] = byId('servers').querySelectorAll('tr');
    if (heading?.children[2]?.textContent > 1) heading.children[1].textContent = 'earlier: …';
    for (const [lane, {children: [, words, ...cells]}] of rows.entries()) {
        const {save, ...state} = stateAt(run, lane, cursor), snapshot = save?.snapshot ?? 0;
        words.title = words.textContent;
        words.textContent = stateText(state, '\n');
        for (const cell of cells) {
            if (cell.textContent || +heading.children[cell.cellIndex].textContent > snapshot) continue;
            cell.replaceWith(html('td', {class: 'covered', title: 'in the snapshot'}, 'snap'));
        }
    }
}

// The chart and the story take most of a click's time, so draw them only while in sight.
const ON_STAGE = [showRing, showServers, adaptTable, showControls];
const BELOW = painters.filter(paint => !ON_STAGE.includes(paint));
new IntersectionObserver(changes => {
    painters.splice(0, Infinity, ...changes.at(-1).isIntersecting ? BELOW : [], ...ON_STAGE);
    show();
}).observe(document.querySelector('main'));
painters.splice(0, Infinity, ...ON_STAGE);
put('running', data.impl ? utf8(data.impl).replace(/.*\/(?=.)/, '').replace(/^\.$/, 'your Raft') : 'the reference Raft');
if (data.saved) {
    document.body.classList.add('saved');
    openScenario(data.saved.scenario, 0);
    setAutoplay(true);
} else {
    const resume = state => openScenario(state.scenario, state.position);
    const first = data.first ? JSON.parse(utf8(data.first)) : newCluster(5);
    startMenu();
    window.onpopstate = ({state}) => state && resume(state);
    resume(history.state ?? {scenario: first, position: first.steps.length});
    if (data.impl) watchEdits();
}
