// @ts-check
// The dialog that shows the message which blocks the selected route, and skips it.
import { on, once, requireToken } from "./actions.js";
import { byId, dialogById, setText } from "./dom.js";
import { payloadNotes, payloadText } from "./format.js";
import { request } from "./host.js";
import { notify } from "./notices.js";
import { tryRefresh } from "./polling.js";
import { page } from "./state.js";

let shown = { route: "", id: "" };

async function showFront() {
  const route = page.selected;
  if (route === null || !requireToken("skip a message")) return;
  /** @type {{message: Preview, last_error: string}} */
  const { message, last_error: error } = await request("front", { route });
  shown = { route, id: message.id };
  setText(byId("front-title"), `Message ${message.id}`);
  setText(byId("front-error"), error);
  setText(byId("front-notes"), `Payload (${payloadNotes(message)})`);
  setText(byId("front-payload"), payloadText(message));
  dialogById("front").showModal();
  notify("");
}

async function skipShown() {
  await request("skip", shown, "POST");
  dialogById("front").close();
  notify(`The message ${shown.id} is now a dead letter.`);
  await tryRefresh();
}

on("show-front", "click", () => once("front", showFront));
on("skip", "click", () => once("front", skipShown));
on("close-front", "click", () => dialogById("front").close());
