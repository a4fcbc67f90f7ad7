// The state, elements, formats and requests that the parts of the live page share.
/** @type {(id: string) => HTMLElement} */
const byId = (id) => document.getElementById(id);
const dialogById = /** @type {(id: string) => HTMLDialogElement} */ (byId);
const inputById = /** @type {(id: string) => HTMLInputElement} */ (byId);

/** @type {PageState} */
const page = {
  token: sessionStorage.getItem("token") ?? "",
  status: null,
  topology: null,
  topologyKey: "",
  rows: new Map(), // by route
  selected: new URLSearchParams(location.hash.slice(1)).get("route"),
};

// Elements and formats

function fill(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
}
/** @type {(tag: string, attributes?: object, ...children: (Node | string)[]) => HTMLElement} */
const html = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);
/** @type {(tag: string, attributes?: object, ...children: (Node | string)[]) => SVGElement} */
const svg = (tag, attributes = {}, ...children) => fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);

function setText(node, text) {
  if (node.textContent !== text) node.textContent = text;
}

function button(text, label, action) {
  const node = html("button", { "aria-label": label }, text);
  node.addEventListener("click", () => guarded(action));
  return node;
}

const wholeFormat = new Intl.NumberFormat("en");
const compactFormat = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });
const whole = (number) => wholeFormat.format(number);
const compact = (number) => compactFormat.format(number);
const duration = (seconds) => (seconds < 1 ? `${compact(seconds * 1000)} ms` : `${compact(seconds)} s`);

function size(bytes) {
  const power = Math.min(Math.floor(Math.log2(Math.max(bytes, 1)) / 10), 4);
  return `${whole(Number((bytes / 1024 ** power).toPrecision(3)))} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

function age(time) {
  const seconds = Math.max(0, (Date.now() - Date.parse(time)) / 1000);
  const [unit, length] = [["d", 86400], ["h", 3600], ["min", 60]].find(([, length]) => seconds >= length) ?? ["s", 1];
  return `${Math.floor(seconds / length)} ${unit}`;
}

/** @param {Preview} message */
function payloadNotes(message) {
  const form = "payload_base64" in message ? "base64" : message.payload === null && "null";
  return [size(message.size), message.truncated && "truncated", form].filter(Boolean).join(", ");
}

/** @param {unknown} error */
const errorText = (error) => (error instanceof Error ? error.message : String(error));

// Requests

async function request(path, parameters = {}, method = "GET", body = null) {
  const headers = page.token ? { Authorization: `Bearer ${page.token}` } : {};
  const query = String(new URLSearchParams(parameters)).replaceAll("+", "%20");
  const response = await fetch(`api/${path}?${query}`, { method, headers, body, signal: AbortSignal.timeout(40000) });
  if (response.status === 200) return response.json();
  const error = Object.assign(new Error((await response.text()).trim()), { status: response.status });
  if (response.status === 401) {
    setToken("");
    notify(error.message, true);
  }
  throw error;
}

function notify(text, isError = false) {
  const banner = document.querySelector("dialog[open] .banner") ?? byId("notice");
  setText(banner, text);
  banner.classList.toggle("error", isError);
}

async function guarded(action) {
  try {
    await action();
  } catch (error) {
    notify(error.message, error.status !== 202);
  }
}

function setToken(token) {
  page.token = token;
  sessionStorage.setItem("token", token);
  for (const dialog of document.querySelectorAll("dialog")) dialog.close();
}

/** Returns whether the page has the token, and asks for it otherwise. @param {string} purpose */
function requireToken(purpose) {
  if (page.token) return true;
  notify(`${page.topology?.has_token ? "Enter the token" : "Set admin.token"} to ${purpose}.`);
  byId("token").focus();
  return false;
}

/** @param {string} id @param {string} type @param {(event: Event) => unknown} action */
function on(id, type, action) {
  byId(id).addEventListener(type, (event) => guarded(() => action(event)));
}

export { age, compact, duration, errorText, payloadNotes, size, whole };
export { button, byId, dialogById, html, inputById, on, setText, svg };
export { guarded, notify, page, request, requireToken, setToken };
