// @ts-check
// What the list of dead letters offers, with the questions that come first.
import { once } from "./actions.js";
import { discardDrafts, drafts, draftsAmong } from "./drafts.js";
import { counted } from "./format.js";
import { request } from "./host.js";
import { forEachPortion, matchingIds } from "./letter_selection.js";
import { notify } from "./notices.js";
import { tryRefresh } from "./polling.js";
import { replay } from "./replay.js";

/** @param {string} route @param {number[] | null} ids null for all of the route */
async function remove(route, ids) {
  let deleted = 0;
  await forEachPortion(ids, async (portion) => {
    deleted += (await request("delete", ids === null ? { route, all: true } : { route, id: portion }, "POST")).deleted;
    discardDrafts(route, ids && portion);
  });
  await tryRefresh();
  notify(`Deleted ${counted(deleted, "dead letter")}.`);
}

/** @param {Letter} letter */
export const replayOne = ({ route, id }) =>
  once(`letter ${id}`, async () => {
    if (drafts.has(id) && !confirm(`Replay dead letter ${id} without your unsaved edit?`)) return;
    await replay(route, [id]);
  });

/** @param {Letter} letter */
export const deleteOne = ({ route, id }) =>
  once(`letter ${id}`, async () => {
    if (confirm(`Delete dead letter ${id} permanently?`)) await remove(route, [id]);
  });

/**
 * @param {string} verb @param {(route: string, ids: number[] | null) => Promise<unknown>} action
 * @param {string} route @param {Query | null} filter null for all
 */
async function actOnMatches(verb, action, route, filter) {
  const { ids, more } = filter === null ? { ids: null, more: false } : await matchingIds({ route, ...filter });
  if (ids?.length === 0) {
    notify("No dead letter matches.");
    return;
  }
  const selection = ids === null ? "all dead letters" : `${more ? "the first " : ""}${counted(ids.length, "dead letter")}`;
  const warnings = draftsAmong(route, ids).map((id) => `You have not saved your edit of dead letter ${id}.`);
  if (confirm([`${verb} ${selection} of ${route}?`, ...warnings].join(" "))) await action(route, ids);
}

/** @param {string} route @param {Query | null} filter */
export const replayMatches = (route, filter) => once(`replay ${route}`, () => actOnMatches("Replay", replay, route, filter));

/** @param {string} route @param {Query | null} filter */
export const deleteMatches = (route, filter) => once(`delete ${route}`, () => actOnMatches("Permanently delete", remove, route, filter));
