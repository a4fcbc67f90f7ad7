// @ts-check
// The list of the selected route's dead letters, with its search, groups and pages.
import { button, on } from "./actions.js";
import { byId, html, inputById, setChildren, setText } from "./dom.js";
import { drafts } from "./drafts.js";
import { errorText, joined, localTime, payloadNotes, payloadText, placeOf, whole } from "./format.js";
import { request } from "./host.js";
import { deleteMatches, deleteOne, replayMatches, replayOne } from "./letter_actions.js";
import { openLetter } from "./letter_dialog.js";
import { findPage } from "./letter_selection.js";
import { page, replayOf, routeNamed } from "./state.js";

const SEARCH_DELAY_MS = 250;
const MAX_ERROR_LENGTH = 300;
const NO_FILTER = { search: "", group: "", at: "" };
/** @type {LetterPage} */
const NO_LETTERS = { letters: [], more: false, next: 0 };
/** @type {Groups} */
const NO_GROUPS = { groups: {}, latest: {}, more: false };

const list = {
  route: "",
  filter: NO_FILTER,
  /** For each page before the current one, the id after which its successor begins. @type {number[]} */
  pageEnds: [],
  next: 0,
  /** Identifies what the list shows or is loading. A response for another key is discarded, and clearing the key forces a reload. */
  key: "",
  pendingLoads: 0,
  /** By all that they show. @type {Map<string, HTMLElement>} */
  rows: new Map(),
};
let searchTimer = 0;

const activeFilter = () => (Object.values(list.filter).some(Boolean) ? list.filter : null);

/** @param {Preview | undefined} preview */
function drawPreview(preview) {
  const cell = html("td", { class: "message" });
  if (!preview) return cell;
  const key = preview.metadata.at(-1)?.value;
  if (key) cell.append(html("small", { class: "key" }, `key ${key}`));
  cell.append(html("code", {}, preview.payload ? payloadText(preview) + (preview.truncated ? "…" : "") : `(${payloadNotes(preview)})`));
  return cell;
}

/** @param {Letter} letter */
function drawLetter(letter) {
  const { id } = letter;
  const actions = [
    button("View", `View dead letter ${id}`, () => openLetter(id)),
    button("Replay", `Replay dead letter ${id}`, () => replayOne(letter)),
    button("Delete", `Delete dead letter ${id}`, () => deleteOne(letter)),
  ];
  const place = joined(" · ", placeOf(letter), letter.source.edited_at && "edited", drafts.has(id) && "unsaved edit");
  const cells = [String(id), localTime(letter.last_at), place].map((text) => html("td", {}, text));
  const error = html("td", { class: "error" }, letter.error.slice(0, MAX_ERROR_LENGTH));
  return html("tr", {}, ...cells, drawPreview(letter.preview), error, html("td", {}, ...actions));
}

/** @param {Groups} found */
function drawGroups({ groups, latest, more }) {
  const { group } = list.filter;
  const entries = Object.entries(groups).sort((first, second) => second[1] - first[1]);
  if (group && !Object.hasOwn(groups, group)) entries.push([group, 0]);
  const toggles = entries.map(([pattern, count]) => {
    const text = `${whole(count)}${more ? "+" : ""} × ${latest[pattern]?.error || pattern}`;
    const toggle = button(text, text, () => changeFilter({ group: pattern === group ? "" : pattern }));
    toggle.setAttribute("aria-pressed", String(pattern === group));
    return toggle;
  });
  byId("groups").replaceChildren(...toggles);
}

/** The focus never passes to a button that changes another dead letter. @param {string | null} label */
function restoreFocus(label) {
  const buttons = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("#letters button, #groups button")]);
  (buttons.find((candidate) => candidate.ariaLabel === label) ?? buttons.at(0) ?? byId("routes")).focus({ preventScroll: true });
}

/** @param {LetterPage} found @param {Groups} groups */
function drawList({ letters, more, next }, groups) {
  const focused = document.activeElement?.closest("#letters button, #groups button");
  list.next = next;
  byId("letters").hidden = letters.length === 0;
  byId("first-page").hidden = list.pageEnds.length === 0;
  byId("next-page").hidden = !more;
  setText(byId("letter-hint"), activeFilter() && letters.length === 0 ? "No dead letter matches." : "");
  const rows = new Map();
  for (const letter of letters) {
    const content = JSON.stringify([letter, drafts.has(letter.id)]);
    rows.set(content, list.rows.get(content) ?? drawLetter(letter));
  }
  list.rows = rows;
  setChildren(byId("letter-rows"), [...rows.values()]);
  drawGroups(groups);
  if (focused && !focused.isConnected) restoreFocus(focused.ariaLabel);
}

/** Goes back to the last page that still has dead letters. @param {() => boolean} isWanted */
async function findCurrentPage(isWanted) {
  const query = { route: list.route, ...list.filter, previews: true };
  while (true) {
    const found = await findPage(query, list.pageEnds.at(-1) ?? 0, isWanted);
    if (found.letters.length > 0 || list.pageEnds.length === 0 || !isWanted()) return found;
    list.pageEnds.pop();
  }
}

/** @param {string} key */
async function loadList(key) {
  const isWanted = () => key === list.key;
  list.pendingLoads++;
  try {
    const groups = await request("groups", { route: list.route, at: list.filter.at });
    const found = await findCurrentPage(isWanted);
    if (isWanted()) drawList(found, groups);
  } catch (error) {
    if (!isWanted()) return;
    list.key = ""; // the next poll tries again
    setText(byId("letter-hint"), `The list is out of date. ${errorText(error)}`);
  } finally {
    list.pendingLoads--;
  }
}

/** @param {number | undefined} count */
function showTools(count) {
  setText(byId("letter-count"), count === undefined ? "the store cannot be read" : `${whole(count)} stored`);
  byId("letter-tools").hidden = !page.token || !count;
  setText(byId("replay-all"), activeFilter() ? "Replay matches" : "Replay all");
  setText(byId("delete-all"), activeFilter() ? "Delete matches" : "Delete all");
  byId("any-place").hidden = !list.filter.at;
  setText(byId("any-place"), `Only at ${list.filter.at} ✕`);
}

/** @param {string} route */
export function showLetters(route) {
  if (route !== list.route || !page.token) {
    Object.assign(list, { route, filter: NO_FILTER, pageEnds: [], key: "" });
    inputById("search").value = "";
    drawList(NO_LETTERS, NO_GROUPS);
  }
  const usage = routeNamed(route)?.details.dead_letters;
  showTools(usage?.count);
  if (!page.token) {
    const remedy = page.topology?.has_token ? "Enter the token" : "Set admin.token";
    setText(byId("letter-hint"), `${remedy} to browse dead letters, replay them and pause routes.`);
    return;
  }
  // A changing count must not restart a slow search.
  const key = JSON.stringify([route, list.filter, list.pageEnds, usage, Boolean(replayOf(route)), page.letterChanges]);
  if (key === list.key || (list.key && list.pendingLoads > 0)) return;
  list.key = key;
  if (usage?.count) {
    void loadList(key);
  } else {
    list.pageEnds = [];
    drawList(NO_LETTERS, NO_GROUPS);
  }
}

/** @param {number[]} pageEnds */
function turnTo(pageEnds) {
  Object.assign(list, { pageEnds, key: "" });
  showLetters(list.route);
}

/** @param {Partial<typeof NO_FILTER>} changes */
function changeFilter(changes) {
  list.filter = { ...list.filter, ...changes };
  turnTo([]);
}

/** @param {string} at the path of a step, `input` or `output` */
export function goToLetters(at) {
  inputById("search").value = "";
  changeFilter({ ...NO_FILTER, at });
  byId("search").focus();
  byId("search").scrollIntoView();
}

on("search", "input", () => {
  Object.assign(list, { filter: { ...list.filter, search: inputById("search").value }, pageEnds: [], key: "" });
  clearTimeout(searchTimer);
  searchTimer = setTimeout(() => showLetters(list.route), SEARCH_DELAY_MS);
});
on("any-place", "click", () => changeFilter({ at: "" }));
on("replay-all", "click", () => replayMatches(list.route, activeFilter()));
on("delete-all", "click", () => deleteMatches(list.route, activeFilter()));
on("first-page", "click", () => turnTo([]));
on("next-page", "click", () => {
  if (list.next !== list.pageEnds.at(-1)) turnTo([...list.pageEnds, list.next]);
});
