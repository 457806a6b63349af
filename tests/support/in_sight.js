// in_sight.js - collects in `problems` what is wrong with the layout of the page as it stands: text that
// overlaps other text, lies under a message or a clerk, is struck through, is too small, or cannot be scrolled into view.

const SLACK_PX = 1.5, TYPE_LEAST_PX = 9;
const ABRIDGED = 'td [data-cell], .entry.long, #running'; // of any length, with the whole text in a tooltip or the report
const AXES = [['overflowX', 'left', 'right', 'scrollLeft', 'clientLeft', 'clientWidth'],
              ['overflowY', 'top', 'bottom', 'scrollTop', 'clientTop', 'clientHeight']];

const problems = new Set(), plain = ({left, right, top, bottom}) => ({left, right, top, bottom});
const nameOf = ({element, text}) => `“${text.trim().slice(0, 30)}” in #${element.closest('[id]').id}`;
const overlap = (a, b) => AXES.every(([, low, high]) => Math.min(a[high], b[high]) - Math.max(a[low], b[low]) > SLACK_PX);

function* textsInPage() {
    const walker = document.createTreeWalker(document.getElementById('app'), NodeFilter.SHOW_TEXT), range = document.createRange();
    for (let node; (node = walker.nextNode());) {
        const element = node.parentElement;
        if (!node.data.trim() || element.closest('title, option, details:not([open]) > :not(summary)') ||
            !element.checkVisibility({opacityProperty: true, visibilityProperty: true})) continue;

        range.selectNodeContents(node);
        for (const box of range.getClientRects()) {
            const lead = box.height * .2; // no ink lies there
            if (box.width > 0) yield {element, node, text: node.data, box: {...plain(box), top: box.top + lead, bottom: box.bottom - lead}};
        }
    }
}

// Shrinks the box to the part that is in sight. Beyond a box that scrolls, it is enough that this box can be reached.
function clip(piece) {
    for (const [overflow, low, high, scrolled, border, size] of AXES) {
        let [from, to] = [piece.box[low], piece.box[high]];
        for (let outer = piece.element; outer !== document.body; outer = outer.parentElement) {
            const how = getComputedStyle(outer)[overflow];
            if (how === 'visible' || outer instanceof SVGElement && outer.ownerSVGElement) continue;

            const begin = outer.getBoundingClientRect()[low] + outer[border], end = begin + outer[size];
            const scrolls = ['auto', 'scroll'].includes(how), isBeyond = from < begin - SLACK_PX || to > end + SLACK_PX;
            const isLost = scrolls ? from + outer[scrolled] < begin - SLACK_PX || isBeyond && outer[size] < 2 * TYPE_LEAST_PX : isBeyond;
            // The chart is a window, which the reader moves over the run.
            if (isLost && !piece.element.closest(ABRIDGED) && outer.id !== 'chart') problems.add(`${nameOf(piece)} cannot be scrolled into view`);

            [from, to] = scrolls ? [begin, end] : [Math.max(from, begin), Math.min(to, end)];
            piece.box[low] = Math.max(piece.box[low], begin);
            piece.box[high] = Math.min(piece.box[high], end);
        }
        if (from < -SLACK_PX || to > document.documentElement[size] + SLACK_PX) problems.add(`${nameOf(piece)} is outside the window`);
    }
    return piece;
}

function crosses(line, box) {
    const length = line.getTotalLength();
    for (let way = 0; way < length; way += 2) {
        const {x, y} = line.getPointAtLength(way).matrixTransform(line.getScreenCTM());
        if (box.left < x && x < box.right && box.top < y && y < box.bottom) return true;
    }
    return false;
}

// The heading of a table stays above the rows that have been scrolled.
function isPinned({element}) {
    const cell = element.closest('th, td'), scroller = cell?.closest('div');
    return cell && getComputedStyle(cell).position === 'sticky' && scroller.scrollTop + scroller.scrollLeft > 0;
}

const pieces = [...textsInPage()].map(clip);
pieces.forEach((piece, i) => pieces.slice(i + 1).forEach(other => {
    if (piece.node !== other.node && overlap(piece.box, other.box) && !isPinned(piece) && !isPinned(other)) {
        problems.add(`${nameOf(piece)} overlaps ${nameOf(other)}`);
    }
}));

const shapes = [...document.querySelectorAll('#ring :is(.letter, .clerk, .badge) rect')], divide = document.querySelector('#ring .divide');
for (const piece of pieces.filter(({element}) => element.closest('#ring'))) {
    const {element, box} = piece, size = parseFloat(getComputedStyle(element).fontSize) * element.getScreenCTM().a;
    if (size < TYPE_LEAST_PX) problems.add('the ring is too small to read');

    if (shapes.some(shape => shape.parentNode !== element.parentNode && overlap(box, shape.getBoundingClientRect()))) {
        problems.add(`a shape covers ${nameOf(piece)}`);
    }
    const hasGround = element.closest('.server') || element.parentNode.querySelector('rect');
    if (divide && !hasGround && crosses(divide, box)) problems.add(`the partition's line strikes through ${nameOf(piece)}`);
}
