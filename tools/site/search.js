// search.js - searches the sections that build.py lists, with lunr. Material's own search needs a
// server from version 9 on, and cannot rank pages before version 8.3.
/* global lunr, SECTIONS */
{
    const HITS = 8, box = document.getElementById('search');
    const input = box.querySelector('input'), list = /** @type {HTMLElement} */ (box.lastElementChild);
    /** @type {lunr.Index} */
    let index;

    // lunr ignores common words, but "why" is also a command.
    let addresses;
    const isCommand = word => addresses.has(`docs/commands.html#${word}`);
    const withoutStopWord = token => lunr.stopWordFilter(token) ?? (isCommand(String(token)) ? token : undefined);

    const pageOf = section => `${section.page} ${section.address.split('.html')[0]}`;

    const buildIndex = () => {
        // "C++" and "raft_start" are words, and "key/value" is two.
        lunr.tokenizer.separator = /[^\p{L}\d_+]/u;
        addresses = new Set(SECTIONS.map(({address}) => address));
        lunr.Pipeline.registerFunction(withoutStopWord, 'withoutStopWord');
        index = lunr(builder => {
            builder.pipeline.reset();
            builder.pipeline.add(withoutStopWord, lunr.stemmer);
            builder.field('heading', {boost: 6});
            builder.field('page', {boost: 2, extractor: pageOf});
            builder.field('text');
            SECTIONS.forEach((section, id) => builder.add({...section, id}, {boost: section.weight}));
        });
    };

    // Any word may match, and the last may be incomplete. Sections with all of them come first, unless
    // a word such as "what" shows that this is a sentence, which also has words that do not matter.
    const sectionsFor = words => {
        const {presence, wildcard} = lunr.Query;
        const all = words.every(withoutStopWord) ? index.query(query => query.term(words, {presence: presence.REQUIRED})) : [];
        const any = index.query(query => query.term(words, {})
            .term(words.at(-1), {wildcard: wildcard.TRAILING, usePipeline: false, boost: 0.01}));
        return [...new Map([...all, ...any].map(hit => [hit.ref, hit])).values()].slice(0, HITS);
    };

    const element = (tag, properties, ...children) => {
        const made = Object.assign(document.createElement(tag), properties);
        made.append(...children);
        return made;
    };

    const item = ({ref, matchData}) => {
        const {page, heading, text, address} = SECTIONS[ref], [stem] = Object.keys(matchData.metadata);
        const from = text.lastIndexOf(' ', text.toLowerCase().indexOf(stem) - 30) + 1;
        return element('li', {}, element('a', {href: `${box.dataset.root}/${address}`},
            page === heading ? page : `${page}: ${heading}`), element('small', {}, text.slice(from, from + 140)));
    };

    const search = () => {
        const words = index ? lunr.tokenizer(input.value).map(String) : [];
        const hits = words.length ? sectionsFor(words) : [];
        list.hidden = !words.length;
        list.replaceChildren(...hits.length ? hits.map(item) : [element('li', {}, 'Nothing was found.')]);
    };

    const load = name => new Promise(onload => document.head.append(element('script', {src: `${box.dataset.root}/${name}`, onload})));

    input.addEventListener('focus', () => Promise.all(['lunr.js', 'sections.js'].map(load)).then(buildIndex).then(search), {once: true});
    input.oninput = search;
    input.addEventListener('keydown', ({key}) => key === 'Enter' && !list.hidden && list.querySelector('a')?.click());
    document.addEventListener('click', ({target}) => target === input ? search() : list.hidden = true);
}
