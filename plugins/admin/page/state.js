// @ts-check
// What the parts of the page share: the host's latest responses, the token and the selected route.

/** @type {PageState} */
export const page = {
  token: sessionStorage.getItem("token") ?? "",
  status: null,
  topology: null,
  topologyKey: "",
  selected: null,
  letterChanges: 0,
};

/** @type {(() => void)[]} */
const views = [];

/** Calls `view` after each change of `page`, once the host has responded. @param {() => void} view */
export function onChange(view) {
  views.push(view);
}

export function redraw() {
  if (!page.topology) return;
  for (const view of views) view();
}

/** Reloads the list after a change of dead letters that their number does not show. */
export function noteLetterChange() {
  page.letterChanges++;
  redraw();
}

/** The routes in the host's order, without its replays. @returns {[string, Route][]} */
export function allRoutes() {
  return Object.entries(page.status?.routes ?? {}).flatMap(([name, entry]) => ("details" in entry ? [[name, entry]] : []));
}

/** @returns {Replay[]} */
export const allReplays = () => Object.values(page.status?.routes ?? {}).filter((entry) => "replay_of" in entry);

/** @param {string | null} name */
export const routeNamed = (name) => allRoutes().find(([candidate]) => candidate === name)?.[1];

/** @param {string} route */
export const replayOf = (route) => allReplays().find((replay) => replay.replay_of === route);

/** Undefined if the store cannot be read. @param {string} route */
export const storedCount = (route) => routeNamed(route)?.details.dead_letters?.count;
