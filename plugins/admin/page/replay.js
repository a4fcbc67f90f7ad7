// @ts-check
// Replays dead letters, and shows the progress of every running replay and the result of this page's own.
import { byId, setText } from "./dom.js";
import { discardDrafts } from "./drafts.js";
import { errorText, joined, whole } from "./format.js";
import { isOutage, request } from "./host.js";
import { forEachPortion } from "./letter_selection.js";
import { notify } from "./notices.js";
import { tryRefresh } from "./polling.js";
import { outcomesOf, progressText, resultText } from "./replay_report.js";
import { allReplays, noteLetterChange, page, replayOf, storedCount } from "./state.js";

const FIRST_DELAY_MS = 50;
const MAX_DELAY_MS = 1000;

/** This page's running replays, by route. A long selection has several results. @type {Map<string, OwnReplay>} */
const running = new Map();
/** The result of this page's last replay, by route, for a user who has missed the notice. @type {Map<string, string>} */
const lastResults = new Map();

export function showReplays() {
  const own = [...running].map(([route, { results, selected }]) => ({ route, text: progressText(route, results, selected) }));
  const others = allReplays()
    .filter(({ replay_of: route }) => !running.has(route))
    .map((replay) => ({ route: replay.replay_of, text: progressText(replay.replay_of, [replay], undefined) }));
  const lines = [...own, ...others].map(({ route, text }) => {
    const health = replayOf(route)?.health;
    return joined(" · ", text, health?.needs_attention && health.reason);
  });
  setText(byId("progress"), lines.join("\n"));
  const lastResult = page.token && lastResults.get(page.selected ?? "");
  setText(byId("last-replay"), lastResult ? `Last replay: ${lastResult}` : "");
}

/** Appends the replay's result, and updates it until the replay has ended. @param {number} replay @param {ReplayResult[]} results */
async function follow(replay, results) {
  const index = results.length;
  for (let delay = FIRST_DELAY_MS; !results[index]?.ended; delay = Math.min(delay * 2, MAX_DELAY_MS)) {
    await new Promise((resolve) => setTimeout(resolve, delay));
    try {
      results[index] = await request("progress", { replay });
    } catch (error) {
      if (!isOutage(error)) throw error;
    }
    showReplays();
  }
}

/** @param {number[] | null} ids @param {ReplayResult[]} results */
async function failureReason(ids, results) {
  const cause = results.find((result) => result.cause)?.cause;
  if (cause || outcomesOf(results).failed === 0) return cause;
  if (ids?.length !== 1) return "the list shows the new errors";
  /** @type {LetterView | null} */
  const letter = await request("letter", { id: ids[0] }).catch(() => null);
  return letter?.record.error;
}

/**
 * Reports the result, and returns whether all of the dead letters have left the store.
 * @param {string} route @param {number[] | null} ids null for all of the route
 */
export async function replay(route, ids) {
  if (running.has(route)) throw new Error(`A replay of ${route} is already running. Try again when it has ended.`);
  /** @type {ReplayResult[]} */
  const results = [];
  let interruption = "";
  running.set(route, { results, selected: ids?.length ?? storedCount(route) });
  notify("");
  showReplays();
  try {
    await forEachPortion(ids, async (id) => follow((await request("replay", { route, id, wait: false }, "POST")).replay, results));
  } catch (error) {
    if (results.length === 0) throw error;
    interruption = errorText(error);
  } finally {
    await tryRefresh();
    running.delete(route);
    noteLetterChange();
  }

  const reason = interruption || (await failureReason(ids, results));
  const ended = results.filter((result) => result.ended);
  const { delivered, dropped, diverted, failed, skipped } = outcomesOf(ended);
  const haveLeft = delivered + dropped + diverted > 0 && failed === 0 && !reason;
  const summary = ended.length < results.length ? "The result of the replay is unknown" : resultText(route, ids, ended);
  const stored = storedCount(route);
  const report = joined(": ", summary, reason);
  notify(joined(" ", report, stored !== undefined && `(${whole(stored)} still in the store)`), haveLeft && !diverted ? "info" : "error");
  lastResults.set(route, report);
  if (ids === null ? stored === 0 : haveLeft && skipped === 0) discardDrafts(route, ids);
  showReplays();
  return haveLeft;
}
