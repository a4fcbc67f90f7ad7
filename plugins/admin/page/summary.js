// @ts-check
// The header's account of the host, which begins with the number of routes that need attention.
import { byId, setText } from "./dom.js";
import { age, counted, joined, whole, words } from "./format.js";
import { allRoutes, page } from "./state.js";

/** @param {number} troubled @param {number} total */
function attentionText(troubled, total) {
  if (troubled === 0) return "No route needs attention";
  return `${whole(troubled)} of ${counted(total, "route")} ${troubled === 1 ? "needs" : "need"} attention`;
}

export function showSummary() {
  if (!page.status) return;
  const healths = allRoutes().map(([, route]) => route.health);
  const troubled = healths.filter((health) => health.needs_attention);
  setText(byId("attention"), attentionText(troubled.length, healths.length));
  byId("attention").dataset.tone = troubled.length > 0 ? "bad" : "good";

  const values = new Set([...troubled, ...healths].map((health) => health.value));
  const counts = [...values].map((value) => `${whole(healths.filter((health) => health.value === value).length)} ${words(value)}`);
  const { version, since, details } = page.status.host;
  setText(byId("summary"), joined(" · ", ...counts, `version ${version}`, `up ${age(since)}`));
  byId("reload-failed").hidden = details.last_reload_applied;
}
