// @ts-check
// The selected route, which the address names as `#route=NAME`.
import { page, redraw } from "./state.js";

const routeInAddress = () => new URLSearchParams(location.hash.slice(1)).get("route");

/** @param {string} name */
export function select(name) {
  page.selected = name;
  history.replaceState(null, "", `#${new URLSearchParams({ route: name })}`);
  redraw();
}

page.selected = routeInAddress();
addEventListener("hashchange", () => {
  page.selected = routeInAddress();
  redraw();
});
