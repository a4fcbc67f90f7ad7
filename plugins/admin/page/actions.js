// @ts-check
// Runs what the user asks for, once, and reports a failure.
import { byId, html } from "./dom.js";
import { errorText } from "./format.js";
import { hasStatus, isOutage } from "./host.js";
import { notify } from "./notices.js";
import { page } from "./state.js";

/** @type {Set<string>} */
const busySubjects = new Set();

/** @param {() => unknown} action */
export async function guarded(action) {
  try {
    await action();
  } catch (error) {
    if (hasStatus(error, 401)) return; // the request has reported it
    if (isOutage(error)) notify(`${errorText(error)} Check the result before you try again.`, "outage");
    else notify(errorText(error), hasStatus(error, 202) ? "info" : "error");
  }
}

/** Does nothing while an earlier action on the subject runs. @param {string} subject @param {() => unknown} action */
export async function once(subject, action) {
  if (busySubjects.has(subject)) return;
  busySubjects.add(subject);
  try {
    await action();
  } finally {
    busySubjects.delete(subject);
  }
}

/**
 * @template {keyof HTMLElementEventMap} Type
 * @param {string} id @param {Type} type @param {(event: HTMLElementEventMap[Type]) => unknown} action
 */
export function on(id, type, action) {
  byId(id).addEventListener(type, (event) => guarded(() => action(event)));
}

/** @param {string} text @param {string} label @param {() => unknown} action */
export function button(text, label, action) {
  const node = html("button", { "aria-label": label }, text);
  node.addEventListener("click", () => guarded(action));
  return node;
}

/** Returns whether the page has the token, and asks for it otherwise. @param {string} purpose */
export function requireToken(purpose) {
  if (page.token) return true;
  notify(`${page.topology?.has_token ? "Enter the token" : "Set admin.token"} to ${purpose}.`);
  byId("token").focus();
  return false;
}

/**
 * By the second click of a double click, or the repeat of a held key, the first may have put another button in the same place.
 * @param {MouseEvent | KeyboardEvent} event
 */
function ignoreRepeat(event) {
  const isRepeat = event instanceof KeyboardEvent ? event.repeat && event.key === "Enter" : event.detail > 1;
  if (!isRepeat || !(event.target instanceof Element) || !event.target.closest("button, [role=option]")) return;
  event.preventDefault();
  event.stopPropagation();
}

document.addEventListener("click", ignoreRepeat, { capture: true });
document.addEventListener("keydown", ignoreRepeat, { capture: true });
