// @ts-check
// Turns a filter into the ids of dead letters, and divides ids among requests.
import { counted } from "./format.js";
import { request } from "./host.js";

const IDS_PER_REQUEST = 500;
const MAX_SELECTED = 10000;

/**
 * The first page that is not empty, or the last. The host ends a page after a second, even if nothing has matched.
 * @param {Query} query @param {number} after @param {() => boolean} isWanted @returns {Promise<LetterPage>}
 */
export async function findPage(query, after, isWanted) {
  /** @type {LetterPage} */
  let found = { letters: [], more: true, next: after };
  while (found.more && found.letters.length === 0 && isWanted()) found = await request("letters", { ...query, after: found.next });
  return found;
}

/** @param {Query} query */
export async function matchingIds(query) {
  const ids = [];
  /** @type {LetterPage} */
  let found = { letters: [], more: true, next: 0 };
  while (found.more && ids.length < MAX_SELECTED) {
    found = await request("letters", { ...query, after: found.next });
    ids.push(...found.letters.map((letter) => letter.id));
  }
  return { ids, more: found.more };
}

/** @param {number[] | null} ids null for all, which is one call without ids @param {(portion: number[]) => Promise<unknown>} send */
export async function forEachPortion(ids, send) {
  if (ids === null) {
    await send([]);
    return;
  }
  for (let start = 0; start < ids.length; start += IDS_PER_REQUEST) {
    try {
      await send(ids.slice(start, start + IDS_PER_REQUEST));
    } catch (error) {
      const unsent = ids.length - start - IDS_PER_REQUEST;
      if (unsent > 0 && error instanceof Error) error.message += ` Not attempted: ${counted(unsent, "dead letter")}.`;
      throw error;
    }
  }
}
