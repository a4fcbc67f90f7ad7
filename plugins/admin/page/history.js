// @ts-check
// The readings behind the plots: the host's from before the page was opened, and then one from each poll.
import { request } from "./host.js";

export const HISTORY_SECONDS = 900;
const MAX_POLL_GAP_SECONDS = 20; // browsers slow the timers of a hidden tab

/** Only the selected route has a history. @type {{route: string | null, readings: Reading[]}} */
let timeline = { route: null, readings: [] };
/** @type {Map<string, Reading>} */
const latest = new Map();

/**
 * Interpolates within the bucket, as histogram_quantile does in Prometheus.
 * @param {number} fraction @param {number[]} counts @param {number[]} bounds
 */
function quantile(fraction, counts, bounds) {
  let rank = fraction * counts.reduce((sum, count) => sum + count, 0);
  if (rank <= 0) return null;
  for (const [index, bound] of bounds.entries()) {
    const lower = bounds[index - 1] ?? 0;
    if (rank <= counts[index]) return lower + ((bound - lower) * rank) / counts[index];
    rank -= counts[index];
  }
  return bounds[bounds.length - 1];
}

/** @param {Status} before @param {Status} status */
export function recordReadings(before, status) {
  const { clock_seconds: time, bucket_bounds: bounds } = status.host.details;
  const seconds = time - before.host.details.clock_seconds;
  if (before.host.since !== status.host.since || seconds > MAX_POLL_GAP_SECONDS) {
    timeline = { route: null, readings: [] };
    latest.clear();
    return;
  }
  if (seconds < 1) return;
  latest.clear();
  for (const [name, now] of Object.entries(status.routes)) {
    const then = Object.hasOwn(before.routes, name) ? before.routes[name] : null;
    if (!("details" in now) || !then || !("details" in then)) continue;
    const counts = now.details.latency.buckets.map((count, index) => count - then.details.latency.buckets[index]);
    const reading = {
      time,
      received: Math.max(0, now.received - then.received) / seconds,
      delivered: Math.max(0, now.delivered + now.replied - then.delivered - then.replied) / seconds,
      lag: now.lag?.messages ?? now.lag?.bytes ?? null,
      p50: quantile(0.5, counts, bounds),
      p99: quantile(0.99, counts, bounds),
    };
    latest.set(name, reading);
    if (name === timeline.route) timeline.readings.push(reading);
  }
  timeline.readings = timeline.readings.filter((reading) => reading.time > time - HISTORY_SECONDS);
}

/** Returns whether readings have been added. @param {string} route */
export async function loadHistory(route) {
  if (route === timeline.route) return false;
  const reading = latest.get(route);
  timeline = { route, readings: reading ? [reading] : [] };
  const own = timeline;
  /** @type {{samples: Reading[]}} */
  const { samples } = await request("history", { route }).catch(() => ({ samples: [] })); // the polls still fill the plots
  const firstPolled = own.readings[0]?.time ?? Infinity;
  own.readings.unshift(...samples.filter((sample) => sample.time < firstPolled));
  return own === timeline;
}

export const selectedReadings = () => timeline.readings;

/** @param {string} name @param {Route} route */
export const deliveryRate = (name, route) => latest.get(name)?.delivered ?? route.details.delivered_per_second ?? 0;
