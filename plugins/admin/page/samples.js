// @ts-check
// The dialog with messages before and after one step. Payloads are not parsed, which would change their numbers.
import { on, requireToken } from "./actions.js";
import { byId, dialogById, html, inputById, setText } from "./dom.js";
import { age, errorText, metadataText, payloadNotes, payloadText, words } from "./format.js";
import { request } from "./host.js";
import { goToLetters } from "./letters.js";
import { routeNamed } from "./state.js";

const MAX_SAMPLES = 5;
const HALTING_HEALTH = ["failed", "standby", "stalled", "disconnected", "paused", "ended", "starting"];

/**
 * What is being sampled. A loop ends when this is no longer its own object. `place` is where its dead letters say that they failed,
 * and `ending` says why no more samples come.
 * @type {{route: string, at: string, place: string, ending: string} | null}
 */
let target = null;

/** @param {string} text */
const wordsOf = (text) => text.match(/[\p{L}\p{N}_.]+|./gsu) ?? [];

/** Marks what lies between the common start and the common end of two texts. @param {string} text @param {string} otherText */
function drawDifference(text, otherText) {
  const own = wordsOf(text);
  const others = wordsOf(otherText);
  const shorter = Math.min(own.length, others.length);
  let head = 0;
  while (head < shorter && own[head] === others[head]) head++;
  let tail = 0;
  while (head + tail < shorter && own.at(-1 - tail) === others.at(-1 - tail)) tail++;
  const end = own.length - tail;
  const change = end > head ? html("mark", {}, own.slice(head, end).join("")) : "";
  return html("pre", { tabindex: 0 }, own.slice(0, head).join(""), change, own.slice(end).join(""));
}

/** @param {string} title @param {Preview} message @param {Preview} other */
function drawMessage(title, message, other = message) {
  const heading = html("small", { class: "muted" }, `${title} (${payloadNotes(message)})`);
  const pane = html("div", { class: "pane" }, heading, drawDifference(payloadText(message), payloadText(other)));
  if (!message.metadata.length) return pane;
  const metadata = metadataText(message);
  const otherMetadata = metadataText(other);
  const summary = html("summary", {}, `Metadata (${message.metadata.length})`);
  pane.append(html("details", metadata === otherMetadata ? {} : { open: "" }, summary, drawDifference(metadata, otherMetadata)));
  return pane;
}

/** @param {Sample} sample */
function drawPanes(sample) {
  const { before } = sample;
  if (!before) return [drawMessage("Payload", sample)];
  const isUnchanged = !sample.truncated && payloadText(before) === payloadText(sample) && metadataText(before) === metadataText(sample);
  if (isUnchanged && before.size === sample.size) return [drawMessage("Unchanged", sample)];
  return [drawMessage("Before", before, sample), drawMessage("After", sample, before)];
}

/** @param {Sample} sample */
function drawSample(sample) {
  const outcome = html("span", { class: "state" }, sample.event);
  const heading = html("div", { class: "heading" }, outcome, html("small", { class: "muted" }, sample.id));
  const reason = html("p", { class: "cause" }, sample.reason ?? "");
  return html("li", { "data-outcome": sample.event }, heading, reason, html("div", { class: "panes" }, ...drawPanes(sample)));
}

/** @param {Route | undefined} route */
function waitingText(route) {
  if (!route) return "The route has been removed.";
  const { value, reason } = route.health;
  return HALTING_HEALTH.includes(value) ? `No messages pass now: ${reason || words(value)}` : "Waiting for the next messages…";
}

export function showSampling() {
  if (target) setText(byId("sample-status"), target.ending || waitingText(routeNamed(target.route)));
}

async function collectSamples() {
  if (!target) return;
  const own = { ...target, ending: "" };
  target = own;
  const list = byId("sample-list");
  /** @type {Query} */
  const query = { route: own.route, at: own.at, show: inputById("only-removed").checked ? "dropped" : "both" };
  list.replaceChildren();
  showSampling();
  try {
    while (list.childElementCount < MAX_SAMPLES) {
      /** @type {{messages: Sample[], session: number}} */
      const { messages, session } = await request("tap", query);
      if (target !== own) return;
      query.session = session;
      list.append(...messages.slice(0, MAX_SAMPLES - list.childElementCount).map(drawSample));
    }
    own.ending = `${MAX_SAMPLES} samples`;
  } catch (error) {
    own.ending = errorText(error);
  }
  showSampling();
}

/**
 * A dead letter names a step, the input or the output. A nested endpoint that has failed gets the dead letters of what contains it.
 * @param {Point} point @param {Stage["kind"]} kind
 */
function failurePlace({ path, failed }, kind) {
  const [container = ""] = path.match(/^.*(steps|middlewares)\[\d+\]/) ?? path.match(/^\w+/) ?? [];
  return kind === "step" || !failed ? path : container;
}

/** Shows the newest dead letter of a place, and offers the others. @param {string} route @param {string} place */
async function showLatestFailure(route, place) {
  const isStillOpen = () => target?.route === route && target.place === place;
  byId("step-letters").hidden = true;
  byId("step-failure").replaceChildren();
  /** @type {Groups} */
  const { latest, more } = await request("groups", { route, at: place });
  const ids = Object.values(latest).map((newest) => newest?.id ?? 0);
  if (!ids.length || !isStillOpen()) return;
  byId("step-letters").hidden = false;
  /** @type {LetterView} */
  const letter = await request("letter", { id: Math.max(...ids) });
  if (!isStillOpen()) return;
  const { id, last_at: time, error } = letter.record;
  const title = html("strong", {}, more ? "An earlier failure" : "Latest failure");
  const note = html("small", { class: "muted" }, `dead letter ${id} at ${place}, ${age(time)} ago`);
  const parts = [html("div", { class: "heading" }, title, note), html("p", { class: "cause" }, error)];
  const payload = drawMessage("As received", letter.original ?? letter);
  byId("step-failure").replaceChildren(html("li", { "data-outcome": "failed" }, ...parts, payload));
}

/** @param {string} route @param {Point} point @param {Stage["kind"]} kind */
export async function openSamples(route, point, kind) {
  if (!requireToken("see samples")) return;
  const place = failurePlace(point, kind);
  target = { route, at: point.path, place, ending: "" };
  setText(byId("sample-title"), `Samples at ${point.name || point.type}`);
  setText(byId("sample-path"), point.path);
  setText(byId("step-letters"), `Dead letters of ${kind === "step" ? "this step" : place}`);
  inputById("only-removed").checked = false;
  dialogById("samples").showModal();
  await Promise.all([collectSamples(), showLatestFailure(route, place)]);
}

on("step-letters", "click", () => {
  const place = target?.place ?? "";
  dialogById("samples").close();
  goToLetters(place);
});
on("resample", "click", collectSamples);
on("only-removed", "change", collectSamples);
on("close-samples", "click", () => dialogById("samples").close());
on("samples", "close", () => {
  if (dialogById("samples").open) return; // the event comes late
  target = null;
  byId("step-failure").replaceChildren();
  byId("sample-list").replaceChildren();
});
