// page_check.js - uses a page as a reader does, and prints what it then shows.
// tests/e2e/view.sh appends it to pages, and compares that with their tapes.
{
    const name = location.pathname.replace(/.*\/|\.html/g, '');
    const say = (what, value) => console.log(`@${name} ${what}: ${value}@`);
    const all = selector => [...document.querySelectorAll(selector)];
    const texts = selector => all(selector).map(element => element.textContent).join('|');
    const press = key =>
        document.body.dispatchEvent(new KeyboardEvent('keydown', {key, bubbles: true}));
    const click = element => element?.dispatchEvent(new MouseEvent('click', {bubbles: true}));
    const filter = text => {
        byId('filter').value = text;
        byId('filter').dispatchEvent(new Event('input'));
    };

    const open = pane => click(all(`[data-pane=${pane}]`)[0]);

    say('head', texts('#head > *, #report > p').replaceAll('\n', '; '));
    say('opens', texts('#caption .large'));
    say('report', texts('#report > .faint'));
    say('details', texts('#report > [open]').replaceAll('\n', ' '));
    say('lanes', all('#chart .lane').length);
    say('groups', texts('#chart .group text'));
    say('owners', texts('#chart .owner text'));
    say('bands', texts('#chart .lane text'));
    say('arrow labels', texts('#chart .message text'));
    say('shards', texts('#servers .group'));
    say('shown', ['cluster', 'logs'].filter(id => byId(id).offsetHeight > 0).join());
    say('of Raft', /follower|term \d/.test(texts('#ring, #chart, #caption')));
    say('head fits', byId('head').scrollHeight <= byId('head').clientHeight && document.body.scrollWidth <= innerWidth);
    say('red', texts('#chart .wrong > title'));
    const {top, bottom} = byId('chart').getBoundingClientRect();
    say('in sight', top > 0 && bottom <= byId('diagram').getBoundingClientRect().bottom + 1 && byId('app').offsetHeight <= innerHeight);
    // A text's box has some room above and below its letters.
    const meet = (a, b) => {
        const [p, q] = [a, b].map(element => element.getBoundingClientRect());
        return Math.min(p.right, q.right) - Math.max(p.left, q.left) > 1 && Math.min(p.bottom, q.bottom) - Math.max(p.top, q.top) > 3;
    };
    const overlaps = (some, others) => all(some).flatMap(a =>
        all(others).filter(b => a !== b && meet(a, b)).map(b => `${a.textContent}/${b.textContent}`));
    say('overlaps', [...overlaps('#chart text', '#chart text'), ...overlaps('#ring .letter rect', '#ring .badge')]);
    say('labels', `|${texts('#chart text')}|`);
    say('breaks', texts('#chart .break'));
    say('timeline', texts('#steps button'));
    say('small print', all('#ring text').filter(text => text.textContent &&
        parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM().a < 9.5).length);
    say('lanes in sight', all('#chart .lane').filter(lane => lane.getBoundingClientRect().bottom <= byId('diagram').getBoundingClientRect().bottom).length);
    say('red in sight', all('#chart .wrong text').some(text => text.getBoundingClientRect().bottom <= byId('diagram').getBoundingClientRect().bottom));
    say('red entries', texts('#servers .wrong'));
    open('clerks');
    say('red calls', texts('#history .wrong'));
    open('diagram');
    say('bad numbers', /NaN|undefined/.test(document.querySelector('main').outerHTML));
    press('End');
    say('logs', texts('#servers .entry'));
    say('ring', texts('#ring .link:is(.cut, .partly) title'));
    say('own match', texts('#ownKey'));
    say('members', texts('#ring .badge'));
    say('cuts', view.run.links.length);
    open('events');
    say('story', texts('#story li'));
    open('diagram');

    click(all('#chart .message').find(arrow => /does not reach/.test(arrow.textContent)));
    say('fields', texts('#detail p'));
    say('what if', all('#detail code')[0]?.textContent);

    press(' ');
    say('playing', playback.playing);
    press(' ');

    press('Home');
    press('ArrowRight');
    say('second', texts('#caption .large'));

    press('0');
    const {left, width} = byId('overview').getBoundingClientRect();
    for (const [type, share] of [['pointerdown', .2], ['pointerup', .4]]) {
        byId('overview').dispatchEvent(
            new PointerEvent(type, {clientX: left + share * width, bubbles: true}));
    }
    say('brushed', view.from > 0 && view.to < view.axis.length);

    click(byId('dull'));
    press('0');
    say('arrows', all('#chart .message').length);
    say('applied', all('#chart .apply').length);
    if (view.run.events.length < 2000) {
        filter('server:1 requestvote');
        press('0');
        say('filtered', all('#chart .message').length);
    }
    click(all('#tabs button')[1]);
    say('tab', texts('#tabs [aria-pressed=true], #report code'));
    say('elements', all('img, script').length);
}
