// update.js - redraws without replacing the elements that stay. A button that is
// replaced under the pointer loses its click, and a list loses its scroll position.
/* global byId */
/* exported update, inputById, buttonById, selectById, targetOf */

function updateNode(old, fresh) {
    if (old.isEqualNode(fresh)) return;
    if (old.nodeName !== fresh.nodeName || !old.attributes) return old.replaceWith(fresh);
    for (const {name} of [...old.attributes]) {
        if (!fresh.hasAttribute(name)) old.removeAttribute(name);
    }
    for (const {name, value} of fresh.attributes) {
        if (old.getAttribute(name) !== value) old.setAttribute(name, value);
    }
    updateChildren(old, [...fresh.childNodes]);
}

function updateChildren(parent, children) {
    const old = [...parent.childNodes];
    old.slice(children.length).forEach(node => node.remove());
    children.forEach((child, i) => old[i] ? updateNode(old[i], child) : parent.append(child));
}

// Like byId() of chart.js, for elements that have more properties.
const inputById = id => /** @type {HTMLInputElement} */ (byId(id));
const buttonById = id => /** @type {HTMLButtonElement} */ (byId(id));
const selectById = id => /** @type {HTMLSelectElement} */ (byId(id));

const targetOf = event => /** @type {HTMLElement} */ (event.target);

// Like put() of chart.js.
function update(id, ...children) {
    updateChildren(byId(id), children.flat().filter(Boolean)
        .map(child => child instanceof Node ? child : document.createTextNode(child)));
}
