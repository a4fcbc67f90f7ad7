// @ts-check
// Finds and creates elements. Everything that comes from the host reaches the document as text, never as markup.

export const byId = /** @type {(id: string) => HTMLElement} */ (document.getElementById.bind(document));
export const buttonById = /** @type {(id: string) => HTMLButtonElement} */ (byId);
export const dialogById = /** @type {(id: string) => HTMLDialogElement} */ (byId);
export const inputById = /** @type {(id: string) => HTMLInputElement} */ (byId);

/** @template {Element} T @param {T} node @param {object} attributes @param {(Node | string)[]} children */
function fill(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}

/** @param {string} tag @param {object} attributes @param {(Node | string)[]} children */
export const html = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

/** @param {string} tag @param {object} attributes @param {(Node | string)[]} children */
export function svg(tag, attributes = {}, ...children) {
  return fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

/** Leaves an unchanged text alone, so that it stays selected. @param {Element} node @param {string} text */
export function setText(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

/** Children that stay in place keep the focus, and a click that has begun. @param {Element} parent @param {Element[]} nodes */
export function setChildren(parent, nodes) {
  const wanted = new Set(nodes);
  for (const child of [...parent.children]) {
    if (!wanted.has(child)) child.remove();
  }
  let next = parent.firstElementChild;
  for (const node of nodes) {
    if (node === next) next = next.nextElementSibling;
    else parent.insertBefore(node, next);
  }
}
