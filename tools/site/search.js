// search.js - searches the sections that build.py lists. Material's own search needs a server from
// version 9 on, and cannot rank pages before version 8.3.
{
    const HITS = 8, box = document.getElementById('search'), [input, list] = box.children;
    const wordsOf = text => text.toLowerCase().match(/[\p{L}\d_+]+/gu) ?? [];

    // Every word must begin one of the section. Headings count most, and "lab" also fits a lab's address.
    const score = (section, words) => {
        section.words = section.words ?? [section.heading, `${section.page} ${section.address.split('#')[0]}`, section.text].map(wordsOf);
        const scores = words.map(word => {
            const [heading, page, text] = section.words.map(all => all.filter(other => other.startsWith(word)).length);
            return 6 * !!heading + 3 * !!page + Math.log2(1 + text);
        });
        return scores.every(Boolean) ? section.weight * scores.reduce((sum, each) => sum + each, 0) : 0;
    };

    const element = (tag, properties, ...children) => {
        const made = Object.assign(document.createElement(tag), properties);
        made.append(...children);
        return made;
    };

    const item = ({page, heading, text, address}, word) => {
        const from = text.lastIndexOf(' ', text.toLowerCase().indexOf(word) - 30) + 1;
        return element('li', {}, element('a', {href: `${box.dataset.root}/${address}`},
            page === heading ? page : `${page}: ${heading}`), element('small', {}, text.slice(from, from + 140)));
    };

    const search = () => {
        const words = wordsOf(input.value);
        const hits = (window.SECTIONS ?? []).map(section => ({section, score: score(section, words)}))
            .filter(hit => hit.score).sort((a, b) => b.score - a.score).slice(0, HITS);
        list.hidden = !words.length || !window.SECTIONS;
        list.replaceChildren(...hits.length ? hits.map(hit => item(hit.section, words[0])) : [element('li', {}, 'Nothing was found.')]);
    };

    input.addEventListener('focus', () =>
        document.head.append(element('script', {src: `${box.dataset.root}/sections.js`, onload: search})), {once: true});
    input.oninput = search;
    input.addEventListener('keydown', ({key}) => key === 'Enter' && !list.hidden && list.querySelector('a')?.click());
    document.addEventListener('click', ({target}) => target === input ? search() : list.hidden = true);
}
