// @ts-check
// The tables of a mirror: the number in each state, and then those that are not in step.
import { byId, setText } from "./dom.js";
import { whole, words } from "./format.js";

const STATES = ["set_aside", "in_doubt", "copying", "in_step"];
const MAX_LINES_PER_STATE = 20;

/** @param {Table} table */
function tableText({ schema, table, state, reason, rows_read: read = 0, rows_expected: expected }) {
  const estimate = expected && expected >= read ? ` of about ${whole(expected)}` : "";
  const progress = read ? ` (${whole(read)}${estimate} rows)` : "";
  return `${schema ? `${schema}.` : ""}${table} is ${words(state)}${progress}${reason ? `: ${reason}` : ""}`;
}

/** @param {Table[]} tables */
export function showTables(tables) {
  const counts = [];
  const lines = [];
  for (const state of STATES) {
    const members = tables.filter((table) => table.state === state);
    if (members.length > 0) counts.push(`${whole(members.length)} ${words(state)}`);
    if (state !== "in_step") lines.push(...members.slice(0, MAX_LINES_PER_STATE).map(tableText));
  }
  setText(byId("tables"), counts.length > 0 ? [`Tables: ${counts.join(", ")}`, ...lines].join("\n") : "");
}
