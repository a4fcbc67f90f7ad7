// @ts-check
// Edits that have not been saved. They outlive the editor and the token, and the browser asks before it discards them.

/** By the id of the dead letter. `version` is that of the payload which the edit started from. @type {Map<number, Draft>} */
export const drafts = new Map();

/** The ids that have a draft. @param {string} route @param {number[] | null} ids null for all of the route */
export function draftsAmong(route, ids) {
  return (ids ?? [...drafts.keys()]).filter((id) => drafts.get(id)?.route === route);
}

/** @param {string} route @param {number[] | null} ids null for all of the route */
export function discardDrafts(route, ids) {
  for (const id of draftsAmong(route, ids)) drafts.delete(id);
}

addEventListener("beforeunload", (event) => {
  if (drafts.size > 0) event.preventDefault();
});
