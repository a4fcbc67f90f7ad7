// @ts-check
// The tray at the bottom of the window, and the notice in it. The tray floats, so that it never moves a button under the pointer.
import { byId, setText } from "./dom.js";

const LIFETIMES_MS = { info: 8000, error: 20000, outage: 20000 };

let expiryTimer = 0;
/** The one in front is last. @type {HTMLDialogElement[]} */
let openDialogs = [];

/** @param {string} text empty to remove the notice @param {keyof typeof LIFETIMES_MS} kind */
export function notify(text, kind = "info") {
  setText(byId("notice"), text);
  byId("notice").dataset.kind = kind;
  clearTimeout(expiryTimer);
  if (text) expiryTimer = setTimeout(() => notify(""), LIFETIMES_MS[kind]);
}

export function removeOutageNotice() {
  if (byId("notice").dataset.kind === "outage") notify("");
}

/** A modal dialog covers and disables everything outside it, so the tray moves into the one in front. */
function followDialogs() {
  const open = [...document.querySelectorAll("dialog")].filter((dialog) => dialog.open);
  openDialogs = [...new Set([...openDialogs, ...open])].filter((dialog) => dialog.open);
  (openDialogs.at(-1) ?? document.body).append(byId("tray"));
}

new MutationObserver(followDialogs).observe(document.body, { subtree: true, attributeFilter: ["open"] });
byId("notice").addEventListener("click", () => {
  if (getSelection()?.isCollapsed !== false) notify(""); // not while its text is being copied
});
