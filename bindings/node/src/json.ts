// JSON with integers that a number cannot hold.
import { randomUUID } from "node:crypto";

/** How integers beyond Number.MAX_SAFE_INTEGER are read: exactly, or as the nearest number. */
export type LargeIntegers = "bigint" | "number";

// JSON.parse and JSON.stringify of Node 18 give no access to digits. These pass as a string with this prefix, which is never output.
const PREFIX = randomUUID();
const MARKED_INTEGER = new RegExp(`"${PREFIX}(-?\\d+)"`, "g");
const LONG_DIGITS = /(?:^|[\s:,[])-?\d{16}/;
const TOKEN = /\\.|"|-?\d[\d.eE+-]*/g;

/** @internal */
export function checkLargeIntegers(mode: unknown): void {
  if (mode !== undefined && mode !== "bigint" && mode !== "number") throw new TypeError('largeIntegers must be "bigint" or "number"');
}

// `text` must be valid JSON.
function markLargeIntegers(text: string): string {
  if (!LONG_DIGITS.test(text)) return text;
  let isInString = false;
  return text.replace(TOKEN, (token) => {
    if (token === '"') isInString = !isInString;
    const isLarge = !isInString && /^-?\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token));
    return isLarge ? `"${PREFIX}${token}"` : token;
  });
}

function reviveInteger(_key: string, value: unknown): unknown {
  return typeof value === "string" && value.startsWith(PREFIX) ? BigInt(value.slice(PREFIX.length)) : value;
}

/** @internal Without a mode, large integers are rounded and `onRounded` is called. */
export function parse(text: string, mode: LargeIntegers | undefined, onRounded: () => void): unknown {
  checkLargeIntegers(mode);
  const value: unknown = JSON.parse(text);
  const marked = mode === "number" ? text : markLargeIntegers(text);
  if (marked.length === text.length) return value;
  if (mode === "bigint") return JSON.parse(marked, reviveInteger);
  onRounded();
  return value;
}

type Replacer = (this: Record<string, unknown>, key: string, value: unknown) => unknown;

/** @internal JSON.stringify, which also writes a BigInt as a number. */
export function stringify(data: unknown, replacer?: Replacer, indent?: number): string | undefined {
  let hasBigInt = false;
  const mark: Replacer = function (key, value) {
    if (typeof value !== "bigint") return replacer ? replacer.call(this, key, value) : value;
    hasBigInt = true;
    return `${PREFIX}${value}`;
  };
  const text = JSON.stringify(data, mark, indent);
  return hasBigInt ? text.replace(MARKED_INTEGER, "$1") : text;
}
