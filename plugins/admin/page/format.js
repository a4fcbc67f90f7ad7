// @ts-check
// Numbers, times, payloads and health as text.
import { page } from "./state.js";

const SIZE_UNITS = ["B", "KiB", "MiB", "GiB", "TiB"];
const TIME_UNITS = Object.entries({ d: 86400, h: 3600, min: 60 });

export const whole = new Intl.NumberFormat("en").format;
export const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 }).format;

/** @param {number} seconds */
export const duration = (seconds) => (seconds < 1 ? `${compact(seconds * 1000)} ms` : `${compact(seconds)} s`);

/** @param {number} count @param {string} noun */
export const counted = (count, noun) => `${whole(count)} ${noun}${count === 1 ? "" : "s"}`;

/** @param {string} identifier such as `in_flight` */
export const words = (identifier) => identifier.replaceAll("_", " ");

/** Joins the parts that are present. @param {string} separator @param {unknown[]} parts */
export const joined = (separator, ...parts) => parts.filter(Boolean).join(separator);

/** @param {number} bytes */
export function size(bytes) {
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), SIZE_UNITS.length - 1);
  return `${whole(Number((bytes / 1024 ** power).toPrecision(3)))} ${SIZE_UNITS[power]}`;
}

/** @param {number} seconds */
export function period(seconds) {
  const [unit, length] = TIME_UNITS.find(([, length]) => seconds >= length) ?? ["s", 1];
  return `${Math.floor(Math.max(0, seconds) / length)} ${unit}`;
}

/** By the host's clock, because the browser's may differ. @param {string} time */
const secondsSince = (time) => (Date.parse(page.status?.host.now ?? time) - Date.parse(time)) / 1000;
/** @param {string} time */
export const age = (time) => period(secondsSince(time));
/** @param {string} time */
export const timeUntil = (time) => period(-secondsSince(time));
/** @param {string} time */
export const localTime = (time) => new Date(time).toLocaleString();

/** @param {Preview} message */
export const payloadText = (message) => message.payload ?? message.payload_base64 ?? "";
/** @param {Preview} message */
export const metadataText = (message) => message.metadata.map(({ key, value }) => `${key}: ${value}`).join("\n");

/** @param {Preview} message */
export function payloadNotes(message) {
  const form = "payload_base64" in message ? "base64" : message.payload === null && "null";
  return joined(", ", size(message.size), message.truncated && "truncated", form);
}

/**
 * The error of a step ends with its place, as in `(step "total" at steps[2], routes.yaml:14)`. This is a released phrase: a stored
 * dead letter has the place only in that text.
 * @param {Letter} letter
 */
export function placeOf({ error, endpoint }) {
  const [, name, path] = error.match(/\(step (?:"([^"]*)" )?at ([^,()]+)[^()]*\)$/) ?? [];
  return name ?? path ?? endpoint;
}

/** @param {Health} health */
export const healthText = ({ reason, error }) => joined(": ", reason, error);

/** The colour of a route. @param {Health} health */
export function toneOf({ value, needs_attention: needsAttention }) {
  if (needsAttention) return "bad";
  return value === "ok" || value === "idle" ? "good" : "neutral";
}

/** @param {unknown} error */
export const errorText = (error) => (error instanceof Error ? error.message : String(error));
