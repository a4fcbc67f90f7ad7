// @ts-check
// The plots of the selected route.
import { byId, html, svg } from "./dom.js";
import { compact, duration, size } from "./format.js";
import { HISTORY_SECONDS, loadHistory, selectedReadings } from "./history.js";
import { page, redraw } from "./state.js";

const [LEFT, RIGHT, TOP, BOTTOM] = [52, 296, 8, 104];

/** @typedef {{title: string, series: Series[], format: (value: number) => string, emptyText: string}} Plot */

/** @param {number[]} values */
function ceilingOf(values) {
  const highest = Math.max(0, ...values) || 2; // keeps the labels of a flat line whole
  const magnitude = 10 ** Math.floor(Math.log10(highest));
  return Math.ceil(highest / magnitude) * magnitude;
}

/** @param {Plot} plot @param {number} minutes @param {number | null} ceiling null without values */
function drawAxes({ title, format, emptyText }, minutes, ceiling) {
  const chart = svg("svg", { viewBox: "0 0 300 122", role: "img", "aria-label": `${title} over the last ${minutes} min` });
  for (const fraction of [0, 0.5, 1]) {
    const y = BOTTOM - fraction * (BOTTOM - TOP);
    chart.append(svg("line", { x1: LEFT, x2: RIGHT, y1: y, y2: y }));
    if (ceiling !== null) chart.append(svg("text", { x: LEFT - 5, y: y + 3, "text-anchor": "end" }, format(ceiling * fraction)));
  }
  chart.append(svg("text", { x: LEFT, y: 119 }, `${minutes} min ago`), svg("text", { x: RIGHT, y: 119, "text-anchor": "end" }, "now"));
  if (ceiling === null) chart.append(svg("text", { x: (LEFT + RIGHT) / 2, y: 48, "text-anchor": "middle" }, emptyText));
  return chart;
}

/** @param {Plot} plot @param {number} now */
function drawPlot(plot, now) {
  const readings = selectedReadings();
  const seconds = Math.min(HISTORY_SECONDS, now - (readings[0]?.time ?? now));
  const minutes = Math.max(1, Math.ceil(seconds / 60));
  const values = readings.flatMap((reading) => plot.series.map((key) => reading[key])).filter((value) => value !== null);
  const ceiling = ceilingOf(values);
  const chart = drawAxes(plot, minutes, values.length ? ceiling : null);
  const caption = html("figcaption", {}, html("strong", {}, plot.title));
  for (const [index, key] of plot.series.entries()) {
    const segments = readings.map((reading, at) => {
      const value = reading[key];
      if (value === null) return "";
      const x = RIGHT - (Math.max(0, now - reading.time) / (minutes * 60)) * (RIGHT - LEFT);
      const y = BOTTOM - (value / ceiling) * (BOTTOM - TOP);
      return (readings[at - 1]?.[key] ?? null) === null ? `M${x} ${y}h0` : `L${x} ${y}`;
    });
    chart.append(svg("path", { class: `series-${index}`, d: segments.join("") }));
    const last = readings.at(-1)?.[key] ?? null;
    const legend = `${plot.series.length > 1 ? key : ""} ${last === null ? "–" : plot.format(last)}`;
    caption.append(html("span", { class: `series-${index}` }, legend));
  }
  return html("figure", { class: "card" }, caption, chart);
}

/** @param {string} name @param {Route} route */
export function showPlots(name, route) {
  void loadHistory(name).then((hasGrown) => hasGrown && redraw());
  const now = page.status?.host.details.clock_seconds ?? 0;
  const lagFormat = route.lag && !("messages" in route.lag) ? size : compact;
  /** @type {Plot[]} */
  const plots = [
    { title: "Rate", series: ["received", "delivered"], format: (rate) => `${compact(rate)}/s`, emptyText: "Collecting samples" },
    { title: "Lag", series: ["lag"], format: lagFormat, emptyText: route.lag ? "Collecting samples" : "The source reports no lag" },
    { title: "Latency", series: ["p50", "p99"], format: duration, emptyText: "No messages" },
  ];
  byId("plots").replaceChildren(...plots.map((plot) => drawPlot(plot, now)));
}
