// @ts-check
// The dialog that shows, edits and replays one dead letter.
import { on, once } from "./actions.js";
import { buttonById, byId, dialogById, inputById, setText } from "./dom.js";
import { drafts } from "./drafts.js";
import { metadataText, payloadNotes, payloadText, placeOf } from "./format.js";
import { hasStatus, request } from "./host.js";
import { notify } from "./notices.js";
import { replay } from "./replay.js";
import { noteLetterChange, page } from "./state.js";

/** @type {LetterView | null} */
let opened = null;

/** @param {number} id */
const isOpen = (id) => dialogById("letter").open && opened?.record.id === id;

/** A text area would change line ends. @param {LetterView} letter */
const isEditable = (letter) => letter.editable && !letter.payload?.includes("\r");

/** @param {LetterView} letter */
function editHint(letter) {
  const { id, source } = letter.record;
  if (!isEditable(letter)) {
    return `This payload is binary, too long, or contains a secret or a carriage return. Edit it with: mqbridge dlq edit ${id}`;
  }
  if (!source.unreadable) return "";
  return "The input does not parse this record again. Enter the message that it would have produced, such as a JSON object for a CSV row.";
}

/** @param {string} id @param {string} title @param {Preview} message */
function showPayload(id, title, message) {
  setText(byId(`${id}-title`), `${title} (${payloadNotes(message)})`);
  setText(byId(id), payloadText(message));
}

/** If the payload has changed since the draft was begun, both are shown. @param {LetterView} letter @param {boolean} isEditing */
function showEditor(letter, isEditing) {
  const draft = drafts.get(letter.record.id);
  const hasConflict = draft !== undefined && draft.version !== letter.version;
  byId("editing").hidden = !isEditing;
  byId("conflict").hidden = !hasConflict;
  byId("payload").hidden = isEditing && !hasConflict;
  for (const id of ["edit", "replay-letter", "restore"]) byId(id).hidden = isEditing;
  inputById("editor").value = isEditing ? (draft?.text ?? letter.payload ?? "") : "";
  if (isEditing) byId("editor").focus();
}

/** @param {LetterView} letter */
function showLetter(letter) {
  const { record, original } = letter;
  opened = letter;
  setText(byId("letter-title"), `Dead letter ${record.id}`);
  setText(byId("letter-route"), `of ${record.route}`);
  setText(byId("letter-error"), `${record.class} at ${placeOf(record)}, attempts: ${record.attempts}. ${record.error}`);
  showPayload("payload", original ? "Edited payload" : "Payload", letter);
  if (original) showPayload("original", "Original payload", original);
  byId("before-edit").hidden = !original;
  setText(byId("metadata"), metadataText(letter) || "none");
  buttonById("edit").disabled = !isEditable(letter);
  setText(byId("edit-hint"), editHint(letter));
  showEditor(letter, drafts.has(record.id));
}

/** @param {number} id */
export const openLetter = (id) =>
  once("opening a dead letter", async () => {
    const letter = await request("letter", { id });
    notify("");
    dialogById("letter").showModal();
    showLetter(letter);
  });

/** The user may have turned to another dead letter meanwhile. @param {number} id */
async function reloadLetter(id) {
  /** @type {LetterView} */
  const letter = await request("letter", { id });
  if (isOpen(id)) showLetter(letter);
  return letter;
}

/**
 * The host refuses the change unless the stored payload is still the one that the dialog shows.
 * @param {LetterView} letter @param {"edit" | "restore"} action @param {string | null} payload
 */
async function changePayload({ record: { id }, version }, action, payload) {
  inputById("editor").readOnly = true; // what is typed now would not be saved
  try {
    await request(action, { id, version }, "POST", payload);
  } catch (error) {
    if (!hasStatus(error, 409) || (await reloadLetter(id)).version === version) throw error;
    throw new Error(`Not saved: dead letter ${id} was changed meanwhile. The dialog now shows the newer payload.`, { cause: error });
  } finally {
    inputById("editor").readOnly = false;
  }
}

/** @param {LetterView} letter */
async function save(letter) {
  const { id, route } = letter.record;
  const text = inputById("editor").value;
  drafts.set(id, { route, text, version: drafts.get(id)?.version ?? letter.version });
  await changePayload(letter, "edit", text);
  drafts.delete(id);
  await reloadLetter(id);
  noteLetterChange();
  notify("Saved.");
  if (isOpen(id)) byId("edit").focus();
}

/** @param {LetterView} letter */
async function restore(letter) {
  await changePayload(letter, "restore", null);
  await reloadLetter(letter.record.id);
  noteLetterChange();
  notify("The original payload is restored.");
  byId("edit").focus();
}

/** @param {LetterView} letter */
async function replayOpened({ record: { route, id } }) {
  const hasLeft = await replay(route, [id]);
  if (!isOpen(id)) return;
  if (hasLeft) dialogById("letter").close();
  else await reloadLetter(id);
}

/** @param {LetterView} letter */
function cancelEdit(letter) {
  if (drafts.has(letter.record.id) && !confirm("Discard your unsaved edit?")) return;
  drafts.delete(letter.record.id);
  noteLetterChange();
  showEditor(letter, false);
  byId("edit").focus();
}

/** @param {string} id @param {(letter: LetterView) => unknown} action */
function onLetterClick(id, action) {
  on(id, "click", () => {
    const letter = opened;
    return letter && once(`letter ${letter.record.id}`, () => action(letter));
  });
}

onLetterClick("edit", (letter) => showEditor(letter, true));
onLetterClick("cancel-edit", cancelEdit);
onLetterClick("save", save);
onLetterClick("restore", restore);
onLetterClick("replay-letter", replayOpened);
onLetterClick("save-replay", async (letter) => {
  await save(letter);
  await replayOpened(letter);
});
on("editor", "input", () => {
  if (!opened) return;
  const { record, payload, version } = opened;
  const text = inputById("editor").value;
  if (text === (payload ?? "")) drafts.delete(record.id);
  else drafts.set(record.id, { route: record.route, text, version: drafts.get(record.id)?.version ?? version });
});
on("close-letter", "click", () => dialogById("letter").close());
on("letter", "close", () => {
  if (dialogById("letter").open || !opened || !drafts.has(opened.record.id)) return; // the event comes late
  const remedy = page.token ? "Open it again" : "Enter the token and open it again";
  notify(`Your unsaved edit of dead letter ${opened.record.id} is kept. ${remedy} to continue.`);
  noteLetterChange();
});
