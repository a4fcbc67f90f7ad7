// @ts-check
// Says what has become of replayed dead letters.
import { joined, period, whole } from "./format.js";
import { page } from "./state.js";

/** @param {Partial<ReplayResult>[]} results @param {(keyof Counters | "skipped" | "seconds")[]} keys */
function total(results, ...keys) {
  return results.flatMap((result) => keys.map((key) => result[key] ?? 0)).reduce((sum, count) => sum + count, 0);
}

/** The endpoints that take failed messages. @param {Stage[]} stages @param {boolean} isFailurePath @returns {Stage[]} */
function failureEndpoints(stages, isFailurePath = false) {
  return stages.flatMap((stage) => [
    ...(isFailurePath && stage.kind === "endpoint" ? [stage] : []),
    ...stage.branches.flatMap((branch) => failureEndpoints(branch.stages, isFailurePath || branch.flow === "failure")),
  ]);
}

/** Where the `dlq` steps have sent messages. @param {string} route @param {ReplayResult[]} results */
function destinationText(route, results) {
  const used = failureEndpoints(page.topology?.routes[route] ?? []).filter(({ path }) => results.some(({ passed }) => passed[path]));
  return used.map(({ type, detail }) => joined(" ", type, detail)).join(" and ") || "the endpoint of a dlq step";
}

/** The number of dead letters with each outcome. @param {ReplayResult[]} results */
export function outcomesOf(results) {
  const delivered = total(results, "delivered", "replied");
  const dropped = total(results, "filtered", "duplicate", "discarded");
  const diverted = total(results, "dead_lettered");
  const failed = total(results, "received") - delivered - dropped - diverted;
  return { delivered, dropped, diverted, failed, skipped: total(results, "skipped") };
}

/** @param {string} route @param {number[] | null} ids @param {ReplayResult[]} results */
export function resultText(route, ids, results) {
  const { delivered, dropped, diverted, failed, skipped } = outcomesOf(results);
  /** @type {[number, string][]} */
  const outcomes = [
    [delivered, "delivered"],
    [dropped, "dropped by the route"],
    [diverted, `failed again and went to ${destinationText(route, results)}`],
    [failed, "failed again"],
    [skipped, "skipped"],
  ];
  const occurred = outcomes.filter(([count]) => count > 0);
  if (occurred.length === 0) return "Nothing was replayed";
  if (ids?.length === 1) return `Dead letter ${ids[0]} ${occurred.map(([, outcome]) => outcome).join(", ")}`;
  return occurred.map(([count, outcome]) => `${whole(count)} ${outcome}`).join(", ");
}

/** @param {string} route @param {Partial<ReplayResult>[]} results @param {number | undefined} selected the number of dead letters */
export function progressText(route, results, selected) {
  const inFlight = total(results, "in_flight");
  const done = total(results, "received", "skipped") - inFlight;
  const seconds = total(results, "seconds");
  const share = selected === undefined ? whole(done) : `${whole(done)} of ${whole(Math.max(done, selected))}`;
  const facts = joined(", ", `${share} done`, inFlight && `${whole(inFlight)} in flight`, seconds >= 1 && `after ${period(seconds)}`);
  return `Replaying dead letters of ${route}: ${facts}`;
}
