// @ts-check
// The pane of the selected route: its heading and counters, the button that pauses it, and the calls that draw the rest.
import { on, once } from "./actions.js";
import { showDiagram } from "./diagram.js";
import { buttonById, byId, html, setText } from "./dom.js";
import { age, counted, joined, size, timeUntil, toneOf, whole, words } from "./format.js";
import { request } from "./host.js";
import { showLetters } from "./letters.js";
import { showPlots } from "./plots.js";
import { tryRefresh } from "./polling.js";
import { page, routeNamed } from "./state.js";
import { showTables } from "./tables.js";
import { showTrouble } from "./trouble.js";

/** Shown unless they are 0. @type {(keyof Counters)[]} */
const OUTCOMES = ["replied", "filtered", "duplicate", "discarded", "dead_lettered", "postponed", "rejected", "nacked", "returned"];
const UNPAUSABLE_STATES = ["completed", "stopped", "standby"];

/** The request that the button sends, and its label. @param {Route} route */
function controlOf(route) {
  if (route.state === "failed") return { action: "resume", label: "Restart" };
  if (route.state === "paused" || route.pause_requested) return { action: "resume", label: "Resume" };
  return { action: "pause", label: "Pause" };
}

/** @param {string} name @param {Route} route */
function showHeading(name, route) {
  byId("route").dataset.tone = toneOf(route.health);
  setText(byId("name"), name);
  setText(byId("health"), words(route.health.value));
  setText(byId("state"), route.state);
  const restart = route.state === "failed" && route.next_try && `restarts in ${timeUntil(route.next_try)}`;
  setText(byId("since"), joined(" · ", `for ${age(route.since)}`, restart, route.details.exclusive && "exclusive"));
  byId("pause-requested").hidden = !route.pause_requested;
  const { action, label } = controlOf(route);
  setText(byId("pause"), label);
  buttonById("pause").disabled = !page.token || (action === "pause" && UNPAUSABLE_STATES.includes(route.state));
}

/** @param {Route} route */
function showCounters(route) {
  /** @type {(keyof Counters)[]} */
  const keys = ["received", "delivered", ...OUTCOMES.filter((key) => route[key]), "in_flight"];
  const counters = [
    ...keys.map((key) => [key, whole(route[key] ?? 0)]),
    ["held", size(route.in_flight_bytes)],
    ["retries", whole(route.details.retries)],
    ["reconnects", whole(route.details.reconnects)],
  ];
  const entries = counters.map(([key, text]) => html("div", {}, html("dt", {}, words(key)), html("dd", { "data-counter": key }, text)));
  byId("counters").replaceChildren(...entries);

  const lossyRows = route.counts?.rows_with_lost_cells ?? 0;
  const loss = `Fields without a column were dropped from ${counted(lossyRows, "row")}. The log names the first.`;
  setText(byId("dropped"), lossyRows ? loss : "");
}

export function showRoute() {
  const name = page.selected;
  const route = routeNamed(name);
  byId("route").hidden = !route;
  const absence = name === null ? "The host has no routes." : `The host has no route named ${name}. It may have been removed or renamed.`;
  setText(byId("missing"), route ? "" : absence);
  if (name === null || !route) return;
  showHeading(name, route);
  showTrouble(name, route);
  showTables(route.tables ?? []);
  setText(byId("guarantee"), route.guarantee ?? "");
  showDiagram(name, route);
  showCounters(route);
  showPlots(name, route);
  showLetters(name);
}

on("pause", "click", async () => {
  const name = page.selected;
  const route = routeNamed(name);
  if (name === null || !route) return;
  const { action } = controlOf(route);
  await once(`${action} ${name}`, async () => {
    await request(action, { route: name }, "POST");
    await tryRefresh();
  });
});
