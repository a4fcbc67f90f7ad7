// @ts-check
// Starts the live page.
import { showLogin } from "./login.js";
import { poll } from "./polling.js";
import { showReplays } from "./replay.js";
import { showList } from "./route_list.js";
import { showRoute } from "./route_pane.js";
import { showSampling } from "./samples.js";
import "./search.js";
import "./skip.js";
import { onChange } from "./state.js";
import { showSummary } from "./summary.js";

// The list comes before the pane, because it selects the first route.
for (const view of [showLogin, showSummary, showList, showRoute, showReplays, showSampling]) onChange(view);
void poll();
