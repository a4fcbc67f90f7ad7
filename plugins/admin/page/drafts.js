// @ts-check
// Edits that have not been saved. They outlive the editor and the token, and the browser asks before it discards them.

/** By the id of the dead letter. `version` is that of the payload which the edit started from. @type {Map<number, Draft>} */
export const drafts = new Map();

addEventListener("beforeunload", (event) => {
  if (drafts.size > 0) event.preventDefault();
});
