// The live page. Everything that comes from the host reaches the document as text, never as markup.
import { age, byId, compact, guarded, html, notify, on, page, request, setText, setToken, size, whole } from "./common.js";
import { showDiagram } from "./diagram.js";
import { deliveryRate, loadHistory, recordReadings } from "./history.js";
import { showLetters, startLetters } from "./letters.js";
import { showPlots } from "./plots.js";
import "./search.js";
import { showStall, stallTitle } from "./stall.js";

const POLL_MS = 2000;
const OUTCOMES = ["replied", "filtered", "duplicate", "discarded", "dead_lettered", "postponed", "rejected", "nacked", "returned"];
const ENDED = ["completed", "stopped"];
const RESUME_LABELS = { paused: "Resume", failed: "Restart" }; // by state

let nextRowId = 0;

function record(status) {
  const before = page.status;
  const time = status.host.details.clock_seconds;
  if (before && time <= before.host.details.clock_seconds && status.host.since === before.host.since) return;
  page.status = status;
  if (before) recordReadings(before, status);
}

// Replays have no details and are left out.
const routesOf = (status) => Object.entries(status.routes).filter(([, route]) => route.details);

// The list of routes

function createRow(name) {
  const parts = [html("strong", {}, name), ...["state", "muted", "muted rate", "cause"].map((kind) => html("span", { class: kind }))];
  const row = html("li", { role: "option", id: `route-${nextRowId++}` }, ...parts);
  row.addEventListener("click", () => select(name));
  page.rows.set(name, row);
  byId("routes").append(row);
  return row;
}

function showList() {
  const routes = new Map(routesOf(page.status));
  for (const [name, row] of page.rows) {
    if (routes.has(name)) continue;
    row.remove();
    page.rows.delete(name);
  }
  if (!routes.has(page.selected)) page.selected = routes.keys().next().value ?? null;
  const filter = byId("filter").value.trim().toLowerCase();
  const states = new Map();
  for (const [name, route] of routes) {
    const row = page.rows.get(name) ?? createRow(name);
    const [, state, path, rate, cause] = row.children;
    const stored = route.details.dead_letters?.count;
    row.dataset.state = route.state;
    row.setAttribute("aria-selected", name === page.selected);
    setText(state, route.state);
    const counts = [route.waiting?.count && `${whole(route.waiting.count)} waiting`, stored && `${whole(stored)} dead`].filter(Boolean);
    setText(path, [`${route.details.input} → ${route.details.output}`, ...counts].join(" · "));
    setText(rate, route.idle ? "idle" : `${compact(deliveryRate(name, route))}/s`);
    const ownCause = route.cause === route.state ? "" : route.cause;
    setText(cause, [route.stall && stallTitle(route.stall), ownCause].filter(Boolean).join(": "));
    row.hidden = !`${name} ${route.state} ${path.textContent} ${route.idle ? "idle" : ""}`.toLowerCase().includes(filter);
    states.set(route.state, (states.get(route.state) ?? 0) + 1);
  }
  byId("routes").setAttribute("aria-activedescendant", page.rows.get(page.selected)?.id ?? "");
  const { version, since, details } = page.status.host;
  const facts = [`version ${version}`, `up ${age(since)}`, ...[...states].map(([state, count]) => `${count} ${state}`)];
  setText(byId("summary"), [...facts, ...(details.last_reload_applied ? [] : ["the last reload failed"])].join(" · "));
}

function select(name) {
  if (name === undefined) return;
  page.selected = name;
  history.replaceState(null, "", `#${new URLSearchParams({ route: name })}`);
  show();
  page.rows.get(name).scrollIntoView({ block: "nearest" });
}

const visibleRoutes = () => [...page.rows].filter(([, row]) => !row.hidden).map(([name]) => name);

function onListKey(event) {
  const names = visibleRoutes();
  const step = { ArrowDown: 1, ArrowUp: -1, PageDown: 10, PageUp: -10, Home: -Infinity, End: Infinity }[event.key];
  if (step === undefined) return;
  event.preventDefault();
  select(names[Math.max(0, Math.min(names.length - 1, names.indexOf(page.selected) + step))]);
}

// The selected route

// The number of tables in each state, then those that need attention.
function tableLines(tables) {
  const MAX_LINES_PER_STATE = 20;
  const counts = [];
  const lines = [];
  for (const state of ["set_aside", "in_doubt", "copying", "in_step"]) {
    const words = state.replace("_", " ");
    const members = tables.filter((table) => table.state === state);
    if (members.length > 0) counts.push(`${whole(members.length)} ${words}`);
    for (const table of state === "in_step" ? [] : members.slice(0, MAX_LINES_PER_STATE)) {
      const name = table.schema ? `${table.schema}.${table.table}` : table.table;
      const estimate = table.rows_expected >= table.rows_read ? ` of about ${whole(table.rows_expected)}` : "";
      const progress = table.rows_read ? ` (${whole(table.rows_read)}${estimate} rows)` : "";
      lines.push(`${name} is ${words}${progress}${table.reason ? `: ${table.reason}` : ""}`);
    }
  }
  return counts.length > 0 ? [`Tables: ${counts.join(", ")}`, ...lines] : [];
}

/** @param {Waiting | undefined} waiting */
function waitingText(waiting) {
  if (!waiting?.count) return "";
  const parts = [`${whole(waiting.count)} waiting${waiting.behind ? ` (${whole(waiting.behind)} behind their keys)` : ""}`];
  if (waiting.in_memory) parts.push(`${whole(waiting.in_memory)} in memory, unacknowledged`);
  if (waiting.next_attempt) parts.push(`next attempt at ${new Date(waiting.next_attempt).toLocaleString()}`);
  if (waiting.error) parts.push(`attempt ${waiting.attempts} failed: ${waiting.error}`);
  return parts.join(" · ");
}

function showRoute(route) {
  byId("route").dataset.state = route.state;
  setText(byId("name"), page.selected);
  setText(byId("state"), route.state);
  const restart = route.state === "failed" && route.next_try ? ` · restarts at ${new Date(route.next_try).toLocaleTimeString()}` : "";
  setText(byId("since"), `for ${age(route.since)}${restart}${route.details.exclusive ? " · exclusive" : ""}`);
  setText(byId("cause"), route.cause === route.state ? "" : (route.cause ?? ""));
  showStall(route.stall);
  setText(byId("waiting"), waitingText(route.waiting));
  const warnings = (route.warnings ?? []).map((text, index) => (route.warning_times ? `${age(route.warning_times[index])} ago: ${text}` : text));
  setText(byId("tables"), tableLines(route.tables ?? []).join("\n"));
  setText(byId("warnings"), warnings.join("\n"));
  setText(byId("pause"), RESUME_LABELS[route.state] ?? "Pause");
  byId("pause").disabled = !page.token || ENDED.includes(route.state) || route.state === "standby";

  setText(byId("guarantee"), route.guarantee ?? "");
  showDiagram(page.selected, route, select);
  const lossyRows = route.counts?.rows_with_lost_cells;
  const loss = `Fields without a column were dropped from ${whole(lossyRows)} ${lossyRows === 1 ? "row" : "rows"}. The log names the first.`;
  setText(byId("dropped"), lossyRows ? loss : "");

  const counters = ["received", "delivered", ...OUTCOMES.filter((key) => route[key]), "in_flight"].map((key) => [key, whole(route[key])]);
  counters.push(["held", size(route.in_flight_bytes)], ["retries", whole(route.details.retries)], ["reconnects", whole(route.details.reconnects)]);
  byId("counters").replaceChildren(
    ...counters.map(([key, text]) => html("div", {}, html("dt", {}, key.replace("_", " ")), html("dd", { "data-counter": key }, text))),
  );
  guarded(async () => {
    if (await loadHistory(page.selected)) show();
  });
  showPlots(route, page.status.host.details.clock_seconds);
}

// The update loop

function show() {
  if (!page.topology) return;
  byId("login").hidden = Boolean(page.token) || !page.topology.has_token;
  byId("lock").hidden = !page.token;
  byId("diagram-hint").hidden = !page.token;
  showList();
  byId("route").hidden = page.selected === null;
  if (page.selected === null) return;
  showRoute(page.status.routes[page.selected]);
  guarded(showLetters);
}

async function refresh() {
  record(await request("details"));
  const { since, details } = page.status.host;
  const key = JSON.stringify([since, details.reloads, page.token]);
  if (key !== page.topologyKey) page.topology = await request("topology");
  page.topologyKey = key;
  show();
}

async function poll() {
  try {
    await refresh();
    byId("offline").hidden = true;
  } catch (error) {
    setText(byId("offline"), `The host cannot be reached, so this page is out of date. ${error.message}`);
    byId("offline").hidden = error.status === 401;
  }
  setTimeout(poll, POLL_MS);
}

on("routes", "keydown", onListKey);
on("filter", "input", show);
on("filter", "keydown", (event) => {
  if (event.key !== "Enter" && event.key !== "ArrowDown") return;
  select(visibleRoutes()[0]);
  byId("routes").focus();
});
on("login", "submit", async (event) => {
  event.preventDefault();
  const token = byId("token").value.trim();
  byId("token").value = "";
  if (!/^[!-~]+$/.test(token)) throw new Error("The token is wrong.");
  setToken(token);
  await refresh();
  notify("");
  byId("routes").focus();
});
on("lock", "click", () => {
  setToken("");
  return refresh();
});
on("pause", "click", async () => {
  await request(page.status.routes[page.selected].state in RESUME_LABELS ? "resume" : "pause", { route: page.selected }, "POST");
  await refresh();
});
on("notice", "click", () => notify(""));
document.addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.target.matches("input, textarea")) return;
  event.preventDefault();
  byId("filter").focus();
});
startLetters(refresh);
poll();
