// @ts-check
// The path of a message through the selected route. A poll changes only the counts, so the focus stays where it is.
import { button, guarded } from "./actions.js";
import { byId, html, setText } from "./dom.js";
import { compact, whole } from "./format.js";
import { openSamples } from "./samples.js";
import { select } from "./selection.js";
import { page } from "./state.js";

const ARROWS = { away: "→", failure: "⇢", toward: "←", both: "↔" };

/** @type {{key: string, route: string, points: Map<string, Point>}} */
const drawn = { key: "", route: "", points: new Map() };

/** @param {number} count */
const countText = (count) => (count < 1e6 ? whole(count) : compact(count));

/** @param {Stage} stage */
function drawBox({ kind, type, path, detail, notes = [] }) {
  const point = drawn.points.get(path);
  const title = html("span", { class: "title" }, html("strong", {}, point?.name || type));
  if (point?.name) title.append(" ", html("small", {}, type));
  const box = html(point ? "button" : "div", { class: `box ${kind}`, "data-path": path, title: `${path}\n${detail}`.trim() }, title);
  if (detail) box.append(html("small", { class: "detail" }, detail));
  box.append(...notes.map((note) => html("small", { class: "note" }, note)), html("span", { class: "counts" }));
  if (point) box.addEventListener("click", () => guarded(() => openSamples(drawn.route, drawn.points.get(path) ?? point, kind)));
  return box;
}

/** Without the token, the host withholds labels, which can be conditions. @param {Branch} branch @param {string} parentPath */
function branchLabel({ label, stages }, parentPath) {
  const path = stages.at(-1)?.path ?? "";
  return label || path.slice(parentPath.length).replace(/^\.\w+\.?(cases\.)?|\.to$/g, "");
}

/**
 * @param {Branch} branch @param {string} parentPath
 * @param {string} origin names the parent of a branch that does not hang from it
 * @returns {HTMLElement}
 */
function drawBranch(branch, parentPath, origin = "") {
  const label = branchLabel(branch, parentPath);
  const heading = html("span", { class: "label" }, `${origin} ${ARROWS[branch.flow]} `, html("b", {}, label));
  return html("div", { class: `branch ${branch.flow}`, role: "group", "aria-label": label }, heading, ...drawLine(branch.stages));
}

/**
 * The branches of the last stage stand side by side below the line. Other branches hang from their stage.
 * @param {Stage[]} stages @param {Branch[]} extraBranches
 */
function drawLine(stages, extraBranches = []) {
  const line = html("div", { class: "line" });
  const ends = html("div", { class: "branches" });
  for (const stage of stages) {
    const cell = html("div", { class: "stage" }, drawBox(stage));
    const branches = stage.branches.filter((branch) => !extraBranches.includes(branch));
    if (stage === stages.at(-1)) ends.append(...branches.map((branch) => drawBranch(branch, stage.path, stage.type)));
    else cell.append(...branches.map((branch) => drawBranch(branch, stage.path)));
    line.append(cell);
  }
  ends.append(...extraBranches.map((branch) => drawBranch(branch, "", "failed")));
  return ends.childElementCount ? [line, ends] : [line];
}

/** @param {string} label @param {string[]} names */
function drawLinks(label, names) {
  const buttons = names.map((name) => button(name, `${label} ${name}`, () => select(name)));
  return names.length ? html("p", { class: "links muted" }, `${label} `, ...buttons) : "";
}

/** @param {string} name */
function drawDiagram(name) {
  const links = Object.entries(page.topology?.feeds ?? {});
  const writers = links.filter(([, targets]) => targets.includes(name)).map(([source]) => source);
  const readers = links.find(([source]) => source === name)?.[1] ?? [];
  const stages = page.topology?.routes[name] ?? [];
  const deadLetters = stages[0]?.branches.filter((branch) => branch.flow === "failure"); // they can come from any stage
  const parts = [drawLinks("Fed by", writers), ...drawLine(stages, deadLetters), drawLinks("Feeds", readers)];
  byId("diagram").replaceChildren(...parts);
}

/** Each count as its class and its text. @param {Point} point */
function countsOf(point) {
  const passed = `${countText(point.passed)} passed`;
  const counts = [["passed", point.passed > point.received && point.received > 0 ? `${countText(point.received)} in, ${passed}` : passed]];
  for (const key of /** @type {const} */ (["skipped", "dropped", "failed"])) {
    if (point[key]) counts.push([key, `${countText(point[key])} ${key}`]);
  }
  return counts;
}

/** @param {Route} route */
function showCounts(route) {
  const isIdle = route.health.value === "idle";
  const limits = isIdle || route.idle ? [] : (route.limited_by ?? []);
  const stored = route.details.dead_letters?.count ?? 0;
  for (const box of byId("diagram").querySelectorAll(".box")) {
    const path = box.getAttribute("data-path") ?? "";
    const point = drawn.points.get(path);
    const counts = point ? countsOf(point) : [];
    if (!point && path === "dead_letters") counts.push([stored ? "failed" : "passed", `${countText(stored)} stored`]);
    box.querySelector(".counts")?.replaceChildren(...counts.map(([kind, text]) => html("span", { class: kind }, text)));
    box.classList.toggle("failing", Boolean(point?.failed));
    box.classList.toggle("limit", path === limits[0]?.path);
  }
  const shares = limits.map(({ path, type, percent }) => `${drawn.points.get(path)?.name || path} (${type}) ${percent}%`);
  const limit = shares.length ? `In the last 10 s, limited by ${shares.join(", then ")}` : "";
  setText(byId("limit"), isIdle ? "Idle: the route is waiting for messages." : limit);
}

/** @param {string} name @param {Route} route */
export function showDiagram(name, route) {
  const points = route.points ?? [];
  const key = JSON.stringify([name, page.topologyKey, points.map((point) => [point.path, point.name])]);
  drawn.route = name;
  drawn.points = new Map(points.map((point) => [point.path, point]));
  if (key !== drawn.key) drawDiagram(name);
  drawn.key = key;
  showCounts(route);
  byId("diagram-hint").hidden = !page.token;
}
