// @ts-check
// The form for the token, and the button that forgets it.
import { on } from "./actions.js";
import { byId, inputById } from "./dom.js";
import { setToken } from "./host.js";
import { notify } from "./notices.js";
import { refresh, tryRefresh } from "./polling.js";
import { page } from "./state.js";

export function showLogin() {
  byId("login").hidden = Boolean(page.token) || !page.topology?.has_token;
  byId("lock").hidden = !page.token;
}

on("login", "submit", async (event) => {
  event.preventDefault();
  const token = inputById("token").value.trim();
  inputById("token").value = "";
  if (!/^[!-~]+$/.test(token)) throw new Error("The token is wrong.");
  setToken(token);
  await refresh();
  notify("");
  byId("routes").focus();
});
on("lock", "click", () => {
  setToken("");
  return tryRefresh();
});
