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

    say('head', texts('#head > *').replaceAll('\n', '; '));
    say('report', texts('#report > p'));
    say('details', texts('#report > [open]').replaceAll('\n', ' '));
    say('lanes', all('#chart .lane').length);
    say('groups', texts('#chart .group text'));
    say('owners', texts('#overview .owner text'));
    say('red', texts('#chart .wrong > title'));
    say('logs', texts('#servers .cell'));
    say('story', texts('#story li'));
    say('ring', texts('#ring .link:not(.open) title'));
    say('members', texts('#ring .outside .halo'));
    say('cuts', view.run.links.length);
    const {right, bottom} = byId('servers').querySelector('table')?.getBoundingClientRect() ?? {};
    say('in sight', Math.max(bottom, byId('ring').getBoundingClientRect().bottom) <= innerHeight &&
        right <= document.querySelector('section').clientWidth);
    say('bad numbers', /NaN|undefined/.test(document.querySelector('main').outerHTML));

    click(all('#chart .message').find(arrow => /does not reach/.test(arrow.textContent)));
    say('fields', texts('#detail p'));
    say('what if', all('#detail code')[0]?.textContent);

    press(' ');
    say('playing', view.cursor === view.told[0] && byId('play').ariaPressed);
    press(' ');

    press('Home');
    press('ArrowRight');
    say('second', texts('#story .now'));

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
    say('tab', texts('[aria-pressed=true], #head code'));
    say('elements', all('img, script').length);
}
