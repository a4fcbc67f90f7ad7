// @ts-check
// Keeps the host's status up to date, and warns while it is not.
import { byId, setText } from "./dom.js";
import { errorText } from "./format.js";
import { recordReadings } from "./history.js";
import { hasStatus, request } from "./host.js";
import { removeOutageNotice } from "./notices.js";
import { page, redraw } from "./state.js";

const POLL_MS = 2000;
const PATIENCE_MS = 4000; // a host that cannot read its state server responds after 2 s

/** A response can overtake an earlier one. @param {Status} status */
function record(status) {
  const before = page.status;
  const isSameHost = status.host.since === before?.host.since;
  if (before && isSameHost && status.host.details.clock_seconds <= before.host.details.clock_seconds) return;
  page.status = status;
  if (before) recordReadings(before, status);
}

export async function refresh() {
  const { token } = page;
  /** @type {Status} */
  const status = await request("details");
  const key = JSON.stringify([status.host.since, status.host.details.reloads, token]);
  if (key !== page.topologyKey) {
    page.topology = await request("topology");
    page.topologyKey = key;
  }
  record(status);
  redraw();
}

/** After an action that has succeeded. If this fails, the next poll warns. */
export const tryRefresh = () => refresh().catch(redraw);

/** @param {string} problem empty if the page is up to date */
function showProblem(problem) {
  if (!problem && !byId("offline").hidden) removeOutageNotice();
  setText(byId("offline"), `This page is out of date. ${problem}`);
  byId("offline").hidden = !problem;
  document.body.classList.toggle("stale", Boolean(problem));
}

export async function poll() {
  const watchdog = setTimeout(() => showProblem("The host is not responding."), PATIENCE_MS);
  try {
    await refresh();
    showProblem("");
  } catch (error) {
    showProblem(hasStatus(error, 401) ? "" : errorText(error));
  }
  clearTimeout(watchdog);
  setTimeout(poll, POLL_MS);
}
