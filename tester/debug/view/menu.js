// menu.js - what the page opens: at its start, from the menu, and from a link.
/* global STORIES, data, isPicture, session, display, playback, controls, html, put, byId, selectById, utf8, inTurn, watchEdits, openScenario,
          openTab, openStop, stopOfLink, storyNow, isWholeStory, togglePlaying */
/* exported openChoice, showMenu, startPage */

const SIZES = [3, 5, 7]; // of new clusters

const newCluster = servers =>
    ({format: 'raftlab-scenario/1', title: 'made in the playground', servers, steps: []});
const newService = () => ({...newCluster(3), clerks: 2});

// By their names in the menu.
const FRESH = new Map(SIZES.map(size => [`Cluster of ${size} servers`, newCluster(size)])).set('Key/value service', newService());

function openChoice(scenario, position, how) {
    Object.assign(playback, {playing: false, moving: false});
    controls.chosen = -1;
    display.pane = isWholeStory(scenario) ? 'sent' : scenario.clerks ? 'clerks' : scenario.groups ? 'diagram'
        : display.pane === 'sent' ? 'held' : display.pane;
    return openScenario(scenario, position, how);
}

// The menu holds a story for as long as its steps are unchanged, so that choosing it again restores them.
function showMenu() {
    const {scenario: {title, servers, clerks, steps}} = session, menu = selectById('stories');
    if (menu.hidden) return;
    const name = storyNow()?.title ??
        (title !== newCluster().title ? 'Your scenario' : clerks ? 'Key/value service' : `Cluster of ${servers} servers`);
    menu.options[0].text = name;
    menu.value = isWholeStory() || !steps.length ? name : '';
}

function startMenu() {
    const group = (label, names) => html('optgroup', {label}, names.map(name => html('option', {value: name}, name)));
    put('stories', html('option', {value: '', hidden: ''}),
        data.lectures.map(({title, stories}) => group(title, stories.map(story => story.title))),
        data.live && group('Start afresh', [...FRESH.keys()]));
    byId('stories').hidden = false;

    // The arrow keys go on through a closed menu, so it keeps the focus after one of them.
    let isByArrow = false;
    byId('stories').onkeydown = ({key}) => isByArrow = key.startsWith('Arrow');
    byId('stories').onpointerdown = () => isByArrow = false;
    byId('stories').onchange = () => {
        const menu = selectById('stories'), story = STORIES.find(({title}) => title === menu.value);
        if (story) openStop({story}, true);
        else openChoice(FRESH.get(menu.value), 0, {isNew: true});
        if (!isByArrow) menu.blur();
    };
}

// Open the steps that the browser has kept, or else the stop that the address names. False: there is neither.
function resume() {
    const {scenario, position, ...how} = history.state ?? {}, stop = stopOfLink(location.hash);
    if (scenario && data.live) openChoice(scenario, position, {...how, isRemoved: how.isRemoved && !!storyNow(scenario)?.without});
    else if (stop) openStop(stop);
    return !!(scenario && data.live || stop);
}

// Only the first run tells whether the solution is a service.
function startLive() {
    const first = data.first && JSON.parse(utf8(data.first));
    if (data.impl) setTimeout(watchEdits);
    if (resume()) return;

    openChoice(first || newCluster(5), first ? first.steps.length : 0);
    inTurn(() => {
        if (!first && session.result?.has_shards) openStop({story: STORIES.find(story => story.scenario.groups)});
        else if (!first && session.result?.has_service) openChoice(newService(), 0);
    });
}

function startPage() {
    if (isPicture) {
        document.body.classList.add('picture', 'recorded');
        return openTab(0);
    }
    if (data.isSaved) {
        openStop({story: STORIES[0]});
        return togglePlaying();
    }

    startMenu();
    window.onpopstate = resume;
    if (data.live) startLive();
    else if (!resume()) openStop(stopOfLink(data.opens));
}
