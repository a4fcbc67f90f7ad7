// The live page. Everything that comes from the host reaches the document as text, never as markup.
import { age, button, byId, compact, duration, guarded, html, notify, on, page, request, setText, setToken, size, svg, whole } from "./common.js";
import { showLetters, startLetters } from "./letters.js";

const POLL_MS = 2000;
const HISTORY_SECONDS = 300;
const OUTCOMES = ["replied", "filtered", "duplicate", "discarded", "dead_lettered", "rejected", "nacked", "returned"];
const ENDED = ["completed", "stopped"];
const RESUME_LABELS = { paused: "Resume", failed: "Restart" }; // by state

let nextRowId = 0;

// Samples

// Interpolates within the bucket, as histogram_quantile does in Prometheus.
function quantile(fraction, counts, bounds) {
  let rank = fraction * counts.reduce((sum, count) => sum + count, 0);
  if (rank <= 0) return null;
  for (const [index, bound] of bounds.entries()) {
    const lower = bounds[index - 1] ?? 0;
    if (rank <= counts[index]) return lower + ((bound - lower) * rank) / counts[index];
    rank -= counts[index];
  }
  return bounds.at(-1);
}

function record(status) {
  const before = page.status;
  const time = status.host.details.clock_seconds;
  if (before && time <= before.host.details.clock_seconds && status.host.since === before.host.since) return;
  page.status = status;
  if (before?.host.since !== status.host.since) return page.history.clear();
  const seconds = time - before.host.details.clock_seconds;
  for (const [name, now] of routesOf(status)) {
    const then = Object.hasOwn(before.routes, name) ? before.routes[name] : null;
    if (!then?.details || seconds < 0.2) continue;
    const counts = now.details.latency.buckets.map((count, index) => count - then.details.latency.buckets[index]);
    const samples = (page.history.get(name) ?? []).filter((sample) => sample.time > time - HISTORY_SECONDS);
    samples.push({
      time,
      received: Math.max(0, now.received - then.received) / seconds,
      delivered: Math.max(0, now.delivered + now.replied - then.delivered - then.replied) / seconds,
      lag: now.lag?.messages ?? now.lag?.bytes ?? null,
      p50: quantile(0.5, counts, status.host.details.bucket_bounds),
      p99: quantile(0.99, counts, status.host.details.bucket_bounds),
    });
    page.history.set(name, samples);
  }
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
    page.history.delete(name);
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
    setText(path, `${route.details.input} → ${route.details.output}${stored ? ` · ${whole(stored)} dead` : ""}`);
    setText(rate, `${compact(page.history.get(name)?.at(-1).delivered ?? 0)}/s`);
    setText(cause, route.cause === route.state ? "" : (route.cause ?? ""));
    row.hidden = !`${name} ${route.state} ${path.textContent}`.toLowerCase().includes(filter);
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

function drawLine(stages) {
  const arrows = { away: "→", failure: "⇢", toward: "←", both: "↔" };
  const drawBranch = ({ label, flow, stages }) =>
    html("div", { class: `branch ${flow}` }, html("span", {}, `${label} ${arrows[flow]}`), drawLine(stages));
  const drawStage = ({ kind, type, path = "", detail, notes = [], branches }) => {
    const box = html("div", { class: `box ${kind}`, "data-path": path }, html("strong", {}, type), html("small", {}, detail));
    box.append(...notes.map((note) => html("small", { class: "note" }, note)));
    return html("div", { class: "stage" }, html("div", {}, box, ...branches.map(drawBranch)));
  };
  return html("div", { class: "line" }, ...stages.map(drawStage));
}

function drawDiagram(name) {
  const links = Object.entries(page.topology.feeds ?? {});
  const writers = links.filter(([, targets]) => targets.includes(name)).map(([source]) => source);
  const readers = links.find(([source]) => source === name)?.[1] ?? [];
  const drawLinks = (label, names) => {
    const buttons = names.map((other) => button(other, `${label} ${other}`, () => select(other)));
    return names.length ? html("p", { class: "links muted" }, `${label} `, ...buttons) : "";
  };
  return [drawLinks("Fed by", writers), drawLine(page.topology.routes[name] ?? []), drawLinks("Feeds", readers)];
}

function drawPlot(title, series, format, emptyText) {
  const samples = page.history.get(page.selected) ?? [];
  const [left, right, top, bottom] = [52, 296, 8, 104];
  const now = page.status.host.details.clock_seconds;
  const span = Math.min(HISTORY_SECONDS, Math.max(1, Math.ceil((now - (samples[0]?.time ?? now)) / 60)) * 60);
  const values = samples.flatMap((sample) => series.map((key) => sample[key])).filter((value) => value !== null);
  const highest = Math.max(0, ...values) || 1;
  const magnitude = 10 ** Math.floor(Math.log10(highest));
  const ceiling = Math.ceil(highest / magnitude) * magnitude;
  const chart = svg("svg", { viewBox: "0 0 300 122", role: "img", "aria-label": `${title} over the last ${span / 60} min` });
  for (const fraction of [0, 0.5, 1]) {
    const y = bottom - fraction * (bottom - top);
    chart.append(svg("line", { x1: left, x2: right, y1: y, y2: y }));
    if (values.length) chart.append(svg("text", { x: left - 5, y: y + 3, "text-anchor": "end" }, format(ceiling * fraction)));
  }
  chart.append(svg("text", { x: left, y: 119 }, `${span / 60} min ago`), svg("text", { x: right, y: 119, "text-anchor": "end" }, "now"));
  if (!values.length) chart.append(svg("text", { x: (left + right) / 2, y: 48, "text-anchor": "middle" }, emptyText));
  const legend = series.map((key, index) => {
    const steps = samples.map((sample, at) => {
      if (sample[key] === null) return "";
      const point = `${right - ((now - sample.time) / span) * (right - left)} ${bottom - (sample[key] / ceiling) * (bottom - top)}`;
      return (samples[at - 1]?.[key] ?? null) === null ? `M${point}h0` : `L${point}`;
    });
    chart.append(svg("path", { class: `series-${index}`, d: steps.join("") }));
    const latest = samples.at(-1)?.[key] ?? null;
    return html("span", { class: `series-${index}` }, `${series.length > 1 ? key : ""} ${latest === null ? "–" : format(latest)}`);
  });
  return html("figure", { class: "card" }, html("figcaption", {}, html("strong", {}, title), ...legend), chart);
}

function showLimit(parts) {
  const shares = parts.map(({ path, type, percent }) => `${path} (${type}) ${percent}%`);
  setText(byId("limit"), parts.length ? `In the last 10 s, limited by ${shares.join(", then ")}` : "");
  for (const box of byId("diagram").querySelectorAll(".box")) box.classList.toggle("limit", box.dataset.path === parts[0]?.path);
}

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

function showRoute(route) {
  byId("route").dataset.state = route.state;
  setText(byId("name"), page.selected);
  setText(byId("state"), route.state);
  const restart = route.state === "failed" && route.next_try ? ` · restarts at ${new Date(route.next_try).toLocaleTimeString()}` : "";
  setText(byId("since"), `for ${age(route.since)}${restart}${route.details.exclusive ? " · exclusive" : ""}`);
  setText(byId("cause"), route.cause === route.state ? "" : (route.cause ?? ""));
  const warnings = (route.warnings ?? []).map((text, index) => (route.warning_times ? `${age(route.warning_times[index])} ago: ${text}` : text));
  setText(byId("tables"), tableLines(route.tables ?? []).join("\n"));
  setText(byId("warnings"), warnings.join("\n"));
  setText(byId("pause"), RESUME_LABELS[route.state] ?? "Pause");
  byId("pause").disabled = !page.token || ENDED.includes(route.state) || route.state === "standby";

  const diagramKey = JSON.stringify([page.selected, page.topologyKey]);
  if (diagramKey !== page.diagramKey) byId("diagram").replaceChildren(...drawDiagram(page.selected));
  page.diagramKey = diagramKey;
  showLimit(route.limited_by ?? []);
  const lossyRows = route.counts?.rows_with_lost_cells;
  const loss = `Fields without a column were dropped from ${whole(lossyRows)} ${lossyRows === 1 ? "row" : "rows"}. The log names the first.`;
  setText(byId("dropped"), lossyRows ? loss : "");

  const counters = ["received", "delivered", ...OUTCOMES.filter((key) => route[key]), "in_flight"].map((key) => [key, whole(route[key])]);
  counters.push(["held", size(route.in_flight_bytes)], ["retries", whole(route.details.retries)], ["reconnects", whole(route.details.reconnects)]);
  byId("counters").replaceChildren(
    ...counters.map(([key, text]) => html("div", {}, html("dt", {}, key.replace("_", " ")), html("dd", { "data-counter": key }, text))),
  );
  byId("plots").replaceChildren(
    drawPlot("Rate", ["received", "delivered"], (rate) => `${compact(rate)}/s`, "Collecting samples"),
    drawPlot("Lag", ["lag"], route.lag && !("messages" in route.lag) ? size : compact, "The source reports no lag"),
    drawPlot("Latency", ["p50", "p99"], duration, "No messages"),
  );
}

// The update loop

function show() {
  if (!page.topology) return;
  byId("login").hidden = Boolean(page.token) || !page.topology.has_token;
  byId("lock").hidden = !page.token;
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
