// network.js - the state of the links as a whole: the two groups of a partition, and a sentence.
/* global svg, pairsOf, lastingFlow, isOpenPair, stage, stagePoint, serverLabel, session, flowNow */
/* exported isCutPair, sidesOf, drawSides, networkText */

const SIDE_WIDTH = 94;    // of the area behind a group, around servers of the usual size
const DIVIDE_REACH = 16;  // of the dividing line beyond the ring; further out are the timers' numbers

const isCutPair = ({run, cursor}, [a, b]) =>
    [[a, b], [b, a]].every(link => lastingFlow(run, cursor, ...link).state === 'cut');

// The two groups, if all links within them are open and all between them are cut.
function sidesOf(moment) {
    const servers = [...moment.states.keys()], isNear = server => server === 0 || isOpenPair(moment, [0, server]);
    const sides = [servers.filter(isNear), servers.filter(server => !isNear(server))];
    const fits = ([a, b]) => (isNear(a) === isNear(b) ? isOpenPair : isCutPair)(moment, [a, b]);
    return sides[1].length > 0 && pairsOf(moment.run).every(fits) ? sides : undefined;
}

// A line can divide the ring only if each group sits together.
function drawDivide({run}, [near]) {
    const next = server => (server + 1) % run.servers;
    const gaps = [...run.states.keys()].filter(server => near.includes(server) !== near.includes(next(server)));
    if (gaps.length !== 2) return undefined;

    const [[ax, ay], [bx, by]] = gaps.map(server =>
        [0, 1].map(axis => (stagePoint(run, server)[axis] + stagePoint(run, next(server))[axis]) / 2));
    const length = Math.hypot(bx - ax, by - ay);
    const [dx, dy] = [bx - ax, by - ay].map(part => part / length * DIVIDE_REACH);
    return length > 1 && svg('line', {class: 'divide', x1: ax - dx, y1: ay - dy, x2: bx + dx, y2: by + dy});
}

function drawSides(moment, sides) {
    const areas = sides.map((side, i) => svg('path', {
        class: `side g${i + 1}`, 'stroke-width': SIDE_WIDTH * stage.zoom,
        d: `M${side.map(server => stagePoint(moment.run, server)).join('L')}Z`}));
    return svg('g', {}, areas, drawDivide(moment, sides));
}

function networkText(moment) {
    const sides = sidesOf(moment), pairs = pairsOf(moment.run);
    const listed = servers => new Intl.ListFormat('en-GB').format(servers.map(serverLabel));
    if (sides) return `The network is split: ${listed(sides[0])} cannot reach ${listed(sides[1])}.`;

    const cut = pairs.filter(pair => isCutPair(moment, pair));
    if (cut.length === 1) return `The link between ${listed(cut[0])} is cut.`;

    const isLossy = pairs.some(([a, b]) => [flowNow(moment, a, b), flowNow(moment, b, a)].some(({state}) => state === 'cut'));
    if (isLossy && session.scenario.steps[session.position - 1]?.silent) return 'The votes arrive, but the next messages are lost.';
    return isLossy ? `A link with a cross loses its messages${cut.length ? '' : ' in this step'}.` : '';
}
