// @ts-check
// Requests to the host, and the token that they carry.
import { notify } from "./notices.js";
import { page, redraw } from "./state.js";

const TIMEOUT_MS = 40000; // longer than the host waits for an action

/** A request that had no result. */
export class RequestError extends Error {
  /** @param {string} message @param {number} status 0 if there was no response */
  constructor(message, status) {
    super(message);
    this.status = status;
  }
}

/** @param {unknown} error @param {number[]} statuses */
export const hasStatus = (error, ...statuses) => error instanceof RequestError && statuses.includes(error.status);

/** Whether the host may still have received the request. @param {unknown} error */
export const isOutage = (error) => hasStatus(error, 0, 502, 503, 504);

/** @param {string} token empty to lock the page */
export function setToken(token) {
  page.token = token;
  sessionStorage.setItem("token", token);
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
  redraw();
}

/** @param {string} url @param {RequestInit} options */
async function exchange(url, options) {
  try {
    const response = await fetch(url, { ...options, signal: AbortSignal.timeout(TIMEOUT_MS) });
    return { status: response.status, text: await response.text() };
  } catch {
    throw new RequestError("The host did not respond.", 0);
  }
}

/**
 * Returns the response's JSON, or throws a RequestError.
 * @param {string} path @param {Query} parameters @param {string} method @param {string | null} body
 */
export async function request(path, parameters = {}, method = "GET", body = null) {
  const { token } = page;
  const pairs = Object.entries(parameters).flatMap(([name, values]) => [values].flat().map((value) => [name, String(value)]));
  const query = String(new URLSearchParams(pairs)).replaceAll("+", "%20");
  const headers = new Headers(token ? { Authorization: `Bearer ${token}` } : {});
  const { status, text } = await exchange(`api/${path}?${query}`, { method, headers, body });
  if (status === 200) return JSON.parse(text);
  if (status === 401 && token === page.token) {
    setToken("");
    notify(text.trim(), "error");
  }
  throw new RequestError(text.trim(), status);
}
