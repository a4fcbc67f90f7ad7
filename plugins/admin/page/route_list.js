// @ts-check
// The list of routes, in which those that need attention come first, and its filter.
import { on } from "./actions.js";
import { byId, html, inputById, setChildren, setText } from "./dom.js";
import { compact, healthText, joined, toneOf, whole, words } from "./format.js";
import { deliveryRate } from "./history.js";
import { select } from "./selection.js";
import { allRoutes, page } from "./state.js";

const WORST_FIRST = ["failed", "standby", "stalled", "disconnected", "paused", "dead_lettering", "out_of_step"];
/** @type {Record<string, number | undefined>} */
const KEY_STEPS = { ArrowDown: 1, ArrowUp: -1, PageDown: 10, PageUp: -10, Home: -Infinity, End: Infinity };

/** By route, in the order of the list. @type {Map<string, HTMLElement>} */
let rows = new Map();
let nextRowId = 0;
/** The list scrolls to a selected route only once. @type {string | null} */
let revealed = null;

/** @param {Health} health */
function rankOf({ value, needs_attention: needsAttention }) {
  if (!needsAttention) return WORST_FIRST.length + 1;
  return WORST_FIRST.includes(value) ? WORST_FIRST.indexOf(value) : WORST_FIRST.length;
}

/** @param {string} name */
function createRow(name) {
  const cells = ["state", "muted path", "muted rate", "cause"].map((kind) => html("span", { class: kind }));
  const row = html("li", { role: "option", id: `route-${nextRowId++}` }, html("strong", {}, name), ...cells);
  row.addEventListener("click", () => select(name));
  return row;
}

/** @param {string} name @param {Route} route @param {string} filter */
function drawRow(name, route, filter) {
  const row = rows.get(name) ?? createRow(name);
  const [, badge, path, rate, cause] = row.children;
  const { health, details, waiting } = route;
  const stored = details.dead_letters?.count;
  const counts = [waiting?.count && `${whole(waiting.count)} waiting`, stored && `${whole(stored)} dead`];
  row.dataset.tone = toneOf(health);
  row.setAttribute("aria-selected", String(name === page.selected));
  setText(badge, words(health.value));
  setText(path, joined(" · ", `${details.input} → ${details.output}`, ...counts));
  setText(rate, `${compact(deliveryRate(name, route))}/s`);
  setText(cause, joined(" · ", route.pause_requested && "pause requested", healthText(health)));
  const texts = [name, badge.textContent, path.textContent, cause.textContent, route.state, health.value];
  row.hidden = !joined(" ", ...texts, health.needs_attention && "needs attention").toLowerCase().includes(filter);
  return row;
}

const filterText = () => inputById("filter").value.trim();
const visibleRoutes = () => [...rows].filter(([, row]) => !row.hidden).map(([name]) => name);

export function showList() {
  const routes = allRoutes().sort(([, first], [, second]) => rankOf(first.health) - rankOf(second.health));
  page.selected ??= routes[0]?.[0] ?? null;
  const filter = filterText().toLowerCase();
  rows = new Map(routes.map(([name, route]) => [name, drawRow(name, route, filter)]));
  setChildren(byId("routes"), [...rows.values()]);
  byId("no-match").hidden = visibleRoutes().length > 0 || !filter;

  const selectedRow = rows.get(page.selected ?? "");
  byId("routes").setAttribute("aria-activedescendant", selectedRow?.id ?? "");
  if (page.selected !== revealed) selectedRow?.scrollIntoView({ block: "nearest" });
  revealed = page.selected;
}

/** The route with exactly the typed name, or else the first that is listed. */
function bestMatch() {
  const names = visibleRoutes();
  const typed = filterText();
  return names.find((name) => name === typed) ?? names.find((name) => name.toLowerCase() === typed.toLowerCase()) ?? names.at(0);
}

on("routes", "keydown", (event) => {
  const step = KEY_STEPS[event.key];
  const names = visibleRoutes();
  if (step === undefined || names.length === 0) return;
  event.preventDefault();
  select(names[Math.max(0, Math.min(names.length - 1, names.indexOf(page.selected ?? "") + step))]);
});
on("filter", "input", showList);
on("filter", "keydown", (event) => {
  const name = bestMatch();
  if ((event.key !== "Enter" && event.key !== "ArrowDown") || name === undefined) return;
  event.preventDefault();
  select(name);
  byId("routes").focus();
});
document.addEventListener("keydown", (event) => {
  if (event.key !== "/" || (event.target instanceof Element && event.target.matches("input, textarea"))) return;
  event.preventDefault();
  byId("filter").focus();
});
