// The live page. Everything that comes from the host reaches the document as text, never as markup.
const POLL_MS = 2000;
const HISTORY_SECONDS = 300;
const OUTCOMES = ["replied", "filtered", "duplicate", "discarded", "dead_lettered", "rejected", "nacked", "returned"];
const ENDED = ["completed", "stopped"];
const RESUME_LABELS = { paused: "Resume", failed: "Restart" }; // by state

const byId = (id) => document.getElementById(id);
const page = {
  token: sessionStorage.getItem("token") ?? "",
  status: null,
  topology: null,
  topologyKey: "",
  history: new Map(), // by route
  rows: new Map(), // by route
  selected: new URLSearchParams(location.hash.slice(1)).get("route"),
  diagramKey: "",
  letters: { key: "", route: null, after: 0, last: 0 },
};
let nextRowId = 0;

// Elements and formats

function fill(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}
const html = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);
const svg = (tag, attributes = {}, ...children) => fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);

function setText(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

function button(text, label, action) {
  const node = html("button", { "aria-label": label }, text);
  node.addEventListener("click", () => guarded(action));
  return node;
}

const wholeFormat = new Intl.NumberFormat("en");
const compactFormat = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const whole = (number) => wholeFormat.format(number);
const compact = (number) => compactFormat.format(number);
const duration = (seconds) => (seconds < 1 ? `${compact(seconds * 1000)} ms` : `${compact(seconds)} s`);

function size(bytes) {
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), 4);
  return `${whole(Number((bytes / 1024 ** power).toPrecision(3)))} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

function age(time) {
  const seconds = Math.max(0, (Date.now() - Date.parse(time)) / 1000);
  const [unit, length] = [["d", 86400], ["h", 3600], ["min", 60]].find(([, length]) => seconds >= length) ?? ["s", 1];
  return `${Math.floor(seconds / length)} ${unit}`;
}

// Requests

async function request(path, parameters = {}, method = "GET") {
  const headers = page.token ? { Authorization: `Bearer ${page.token}` } : {};
  const response = await fetch(`api/${path}?${new URLSearchParams(parameters)}`, { method, headers, signal: AbortSignal.timeout(40000) });
  if (response.status === 200) return response.json();
  const error = Object.assign(new Error((await response.text()).trim()), { status: response.status });
  if (response.status === 401) {
    setToken("");
    notify(error.message, true);
  }
  throw error;
}

function notify(text, isError = false) {
  setText(byId("notice"), text);
  byId("notice").classList.toggle("error", isError);
}

async function guarded(action) {
  try {
    await action();
  } catch (error) {
    notify(error.message, error.status !== 202);
  }
}

function setToken(token) {
  page.token = token;
  sessionStorage.setItem("token", token);
  byId("letter").close();
}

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
  page.letters.after = 0;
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
  const drawStage = ({ kind, type, detail, branches }) => {
    const box = html("div", { class: `box ${kind}` }, html("strong", {}, type), html("small", {}, detail));
    return html("div", { class: "stage" }, html("div", {}, box, ...branches.map(drawBranch)));
  };
  return html("div", { class: "line" }, ...stages.map(drawStage));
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

function showRoute(route) {
  byId("route").dataset.state = route.state;
  setText(byId("name"), page.selected);
  setText(byId("state"), route.state);
  const restart = route.state === "failed" && route.next_try ? ` · restarts at ${new Date(route.next_try).toLocaleTimeString()}` : "";
  setText(byId("since"), `for ${age(route.since)}${restart}${route.details.exclusive ? " · exclusive" : ""}`);
  setText(byId("cause"), route.cause === route.state ? "" : (route.cause ?? ""));
  const warnings = (route.warnings ?? []).map((text, index) => (route.warning_times ? `${age(route.warning_times[index])} ago: ${text}` : text));
  setText(byId("warnings"), warnings.join("\n"));
  setText(byId("pause"), RESUME_LABELS[route.state] ?? "Pause");
  byId("pause").disabled = !page.token || ENDED.includes(route.state) || route.state === "standby";

  const diagramKey = JSON.stringify([page.selected, page.topologyKey]);
  if (diagramKey !== page.diagramKey) byId("diagram").replaceChildren(drawLine(page.topology.routes[page.selected] ?? []));
  page.diagramKey = diagramKey;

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

// Dead letters

async function showLetters(route) {
  const count = route.details.dead_letters?.count;
  const name = page.selected;
  setText(byId("letter-count"), count === undefined ? "the store cannot be read" : `${whole(count)} stored`);
  byId("replay-all").disabled = !page.token || !count;
  const hint = page.topology.has_token ? "Enter the token to browse dead letters, replay them and pause routes." : "Set admin.token to enable dead letters and actions.";
  setText(byId("letter-hint"), page.token ? "" : hint);
  const key = JSON.stringify([name, count, page.letters.after, page.token]);
  if (key === page.letters.key) return;
  if (name !== page.letters.route) byId("letters").hidden = true;
  Object.assign(page.letters, { key, route: name });
  const loading = page.token && count ? request("letters", { route: name, after: page.letters.after }) : Promise.resolve({ letters: [] });
  const { letters, more } = await loading.catch((error) => {
    page.letters.key = ""; // the next poll tries again
    throw error;
  });
  if (key !== page.letters.key) return;
  page.letters.last = letters.at(-1)?.id;
  byId("letters").hidden = !letters.length;
  byId("first-page").hidden = !page.letters.after;
  byId("next-page").hidden = !more;
  const body = byId("letters").tBodies[0];
  const focused = body.contains(document.activeElement) && document.activeElement.ariaLabel;
  body.replaceChildren(...letters.map(drawLetter));
  const buttons = [...body.querySelectorAll("button")];
  if (focused) (buttons.find((one) => one.ariaLabel === focused) ?? buttons[0] ?? byId("routes")).focus();
}

function drawLetter(letter) {
  const actions = [
    button("View", `View dead letter ${letter.id}`, () => openLetter(letter)),
    button("Replay", `Replay dead letter ${letter.id}`, () => replay({ route: letter.route, id: letter.id })),
  ];
  const cells = [String(letter.id), new Date(letter.last_at).toLocaleString(), letter.endpoint].map((text) => html("td", {}, text));
  return html("tr", {}, ...cells, html("td", { class: "error" }, letter.error.slice(0, 300)), html("td", {}, ...actions));
}

async function openLetter(letter) {
  const message = await request("letter", { id: letter.id });
  const notes = [size(message.size), message.truncated && "truncated", "payload_base64" in message && "base64", message.payload === null && "null"];
  setText(byId("letter-title"), `Dead letter ${letter.id}`);
  setText(byId("letter-error"), `${letter.class} at ${letter.endpoint}, attempts: ${letter.attempts}. ${letter.error}`);
  setText(byId("payload-title"), `Payload (${notes.filter(Boolean).join(", ")})`);
  setText(byId("payload"), message.payload ?? message.payload_base64 ?? "");
  setText(byId("metadata"), message.metadata.map(({ key, value }) => `${key}: ${value}`).join("\n") || "none");
  byId("letter").showModal();
}

async function replay(which) {
  notify("Replaying…");
  const result = await request("replay", which, "POST");
  const settled = result.delivered + result.replied + result.filtered + result.duplicate + result.discarded;
  const remaining = result.received - settled + (result.skipped ?? 0);
  notify(`Replayed ${settled}; ${remaining} still in the store.${result.cause ? ` ${result.cause}` : ""}`, remaining > 0 || result.state === "failed");
  page.letters.key = "";
  await refresh();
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
  guarded(() => showLetters(page.status.routes[page.selected]));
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

function on(id, type, action) {
  byId(id).addEventListener(type, (event) => guarded(() => action(event)));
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
on("replay-all", "click", () => confirm(`Replay all dead letters of ${page.selected}?`) && replay({ route: page.selected }));
for (const [id, after] of [["first-page", () => 0], ["next-page", () => page.letters.last]]) {
  on(id, "click", () => {
    page.letters.after = after();
    show();
  });
}
on("close-letter", "click", () => byId("letter").close());
document.addEventListener("keydown", (event) => {
  if (event.key !== "/" || event.target instanceof HTMLInputElement) return;
  event.preventDefault();
  byId("filter").focus();
});
poll();
