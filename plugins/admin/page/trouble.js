// @ts-check
// What holds the selected route up: its health, a stall, waiting messages and warnings. An error is printed only once.
import { byId, setText } from "./dom.js";
import { age, joined, size, timeUntil, whole } from "./format.js";
import { replayOf } from "./state.js";

/** A warning has other words between an error's path, such as `output`, and the rest. @param {string} error */
const withoutPath = (error) => error.replace(/^(input|output|steps)\S*: /, "");

/** Returns a function that passes a text on unless it repeats an earlier one, or is part of it. */
function repeatFilter() {
  /** @type {string[]} */
  const printed = [];
  return (/** @type {string | null | undefined} */ text) => {
    if (!text) return "";
    const essence = withoutPath(text);
    if (printed.some((earlier) => earlier.includes(essence) || essence.includes(earlier))) return "";
    printed.push(essence);
    return text;
  };
}

/** @param {Stall} stall @param {string} error */
function stallText({ since, waits_for: waitsFor, message_id: id, message_size: bytes, remedy }, error) {
  const message = id ? ` at the message ${id} (${size(bytes ?? 0)})` : "";
  return joined("\n", `stalled for ${age(since)} (${waitsFor})${message}`, error, remedy);
}

/** @param {Waiting} waiting @param {string} error */
function waitingText({ count, behind, in_memory: inMemory, next_attempt: nextAttempt, attempts }, error) {
  return joined(
    " · ",
    `${whole(count)} waiting${behind ? ` (${whole(behind)} behind their keys)` : ""}`,
    inMemory && `${whole(inMemory)} in memory, unacknowledged`,
    nextAttempt && `next attempt in ${timeUntil(nextAttempt)}`,
    attempts && joined(": ", `attempt ${attempts} failed`, error),
  );
}

/** @param {string} name @param {Route} route */
export function showTrouble(name, route) {
  const { health, waiting, warnings = [], warning_times: warningTimes = [] } = route;
  const unlessRepeated = repeatFilter();
  const healthLine = joined(": ", health.reason, unlessRepeated(health.error));
  const hasOwnCause = route.cause !== route.state && route.cause !== health.reason;
  setText(byId("cause"), joined("\n", healthLine, hasOwnCause && unlessRepeated(route.cause)));

  const stall = route.stall ?? replayOf(name)?.stall;
  byId("stall").hidden = !stall;
  setText(byId("stall-text"), stall ? `${route.stall ? "" : "Its replay is "}${stallText(stall, unlessRepeated(stall.error))}` : "");
  byId("show-front").hidden = !route.stall?.can_skip;

  setText(byId("waiting"), waiting?.count ? waitingText(waiting, unlessRepeated(waiting.error)) : "");
  const lines = warnings.map((text, index) => unlessRepeated(text) && `${age(warningTimes[index])} ago: ${text}`);
  setText(byId("warnings"), joined("\n", ...lines));
}
