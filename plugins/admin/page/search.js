// @ts-check
// Finds a message in the journal and among the dead letters of all routes.
import { button, on, requireToken } from "./actions.js";
import { byId, dialogById, html, inputById, setText } from "./dom.js";
import { errorText, localTime, words } from "./format.js";
import { request } from "./host.js";
import { openLetter } from "./letter_dialog.js";
import { findPage } from "./letter_selection.js";

/** @param {string} text */
const drawHint = (text) => html("p", { class: "muted" }, text);
/** @param {number} id */
const letterButton = (id) => button(`Dead letter ${id}`, `Open dead letter ${id}`, () => openLetter(id));

/** @param {TraceEntry["destinations"][number]} destination */
function destinationText({ path, type, address, delivered, failed }) {
  const results = [delivered && "delivered", failed && `failed ${failed} ×`].filter(Boolean);
  return `${[type, address].join(" ").trim()} (${path}): ${results.join(", ")}`;
}

/** @param {TraceEntry} entry */
function drawEntry(entry) {
  const { step, dead_letter: letter, waiting } = entry;
  const facts = {
    Source: entry.source,
    Position: Object.entries(entry.position).map((pair) => pair.join(" ")).join(", "),
    "Decided by": step && `${step.name || step.type} (${step.path})`,
    "Failed, passed on": entry.passed_failures.map(({ name, type, path }) => `${name || type} (${path})`).join("\n"),
    Destinations: entry.destinations.map(destinationText).join("\n"),
    Error: letter?.error ?? waiting?.error,
    "Waiting as": waiting?.id,
    "Next attempt": waiting?.behind ? "after the earlier messages of its key" : waiting?.next_attempt && localTime(waiting.next_attempt),
    Attempts: entry.attempts,
    Key: entry.key,
    "Sender's id": entry.sender_id,
    "Correlation id": entry.correlation_id,
    "Message id": entry.id,
  };
  const rows = Object.entries(facts).flatMap(([name, value]) => (value ? [html("dt", {}, name), html("dd", {}, String(value))] : []));
  const context = [localTime(entry.time), entry.replay && "replay", entry.part && "part of a message"].filter(Boolean).join(" · ");
  const outcome = html("span", { class: "state" }, words(entry.outcome));
  const heading = html("div", { class: "heading" }, html("strong", {}, entry.route), outcome, html("small", { class: "muted" }, context));
  if (letter) heading.append(letterButton(letter.id));
  return html("li", { "data-outcome": entry.outcome }, heading, html("dl", {}, ...rows));
}

/** @param {Trace["gaps"][number]} gap */
function drawGap({ from, until, reason }) {
  const period = `${from ? ` from ${localTime(from)}` : ""}${until ? ` until ${localTime(until)}` : ""}`;
  return html("p", { class: "gap" }, `Entries may be missing${period}: ${reason}`);
}

/** @param {string} value */
async function searchJournal(value) {
  /** @type {Trace} */
  const { enabled, since, more, gaps, entries } = await request("trace", { value });
  if (!enabled) return [drawHint("The journal is off. Add journal: {} to the route file to find delivered and filtered messages too.")];
  const parts = [html("ol", { class: "results" }, ...entries.map(drawEntry))];
  if (!entries.length) parts.push(drawHint(`No message has had exactly this id or key${since ? ` since ${localTime(since)}` : ""}.`));
  if (more) parts.push(drawHint(`Only ${entries.length} of the entries are shown.`));
  return [...parts, ...gaps.map(drawGap)];
}

/** @param {Letter} letter */
function drawLetter({ id, route, error }) {
  const heading = html("div", { class: "heading" }, html("strong", {}, route), letterButton(id));
  return html("li", {}, heading, html("p", {}, error.slice(0, 300)));
}

/** @param {string} search @param {HTMLElement} section the search ends when it leaves the document */
async function searchLetters(search, section) {
  const found = await findPage({ search }, 0, () => section.isConnected);
  if (!found.letters.length) return [drawHint("No dead letter contains this text.")];
  const list = html("ol", { class: "results" }, ...found.letters.map(drawLetter));
  return found.more ? [list, drawHint("There may be more. Search the dead letters of a route to see all.")] : [list];
}

/** @param {string} title @param {string} value @param {(value: string, section: HTMLElement) => Promise<HTMLElement[]>} search */
async function addSection(title, value, search) {
  const progress = drawHint("Searching…");
  const section = html("section", { "aria-label": title }, html("h3", {}, title), progress);
  byId("findings").append(section);
  try {
    progress.replaceWith(...(await search(value, section)));
  } catch (error) {
    setText(progress, `The search failed: ${errorText(error)}`);
  }
}

on("find", "submit", async (event) => {
  event.preventDefault();
  const value = inputById("wanted").value.trim();
  if (!value || !requireToken("find a message")) return;
  setText(byId("found-title"), `Search for ${value}`);
  byId("findings").replaceChildren();
  dialogById("found").showModal();
  await Promise.all([addSection("Journal", value, searchJournal), addSection("Dead letters", value, searchLetters)]);
});
on("close-found", "click", () => dialogById("found").close());
on("found", "close", () => {
  if (!dialogById("found").open) byId("findings").replaceChildren(); // the event comes late
});
