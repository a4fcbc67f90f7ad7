// JSON with integers that a number cannot hold.

/** How integers beyond Number.MAX_SAFE_INTEGER are read: exactly, or as the nearest number. */
export type LargeIntegers = "bigint" | "number";

const LONG_DIGITS = /(?:^|[\s:,[])-?\d{16}/; // a reviver is slow, so other texts are parsed without one
const INTEGER = /^-?\d+$/;

/** @internal */
export function checkLargeIntegers(mode: unknown): void {
  if (mode !== undefined && mode !== "bigint" && mode !== "number") throw new TypeError('largeIntegers must be "bigint" or "number"');
}

function refuseLargeInteger(): never {
  throw new RangeError(
    "a JSON integer is beyond Number.MAX_SAFE_INTEGER, so a number could change its last digits; " +
      'call configure({largeIntegers: "bigint"}) to keep them, or choose "number" to accept rounding',
  );
}

// The property can still be replaced or deleted, and a program that never reads it is not affected.
function refuseReading(holder: object, key: string): void {
  Object.defineProperty(holder, key, {
    get: refuseLargeInteger,
    set(this: object, value: unknown) {
      Object.defineProperty(this, key, { value, writable: true, enumerable: true, configurable: true });
    },
  });
}

/** @internal Without a mode, reading a large integer throws a RangeError. */
export function parse(text: string, mode: LargeIntegers | undefined): unknown {
  checkLargeIntegers(mode);
  if (mode === "number" || !LONG_DIGITS.test(text)) return JSON.parse(text);
  const rounded: [object, string][] = [];
  const data: unknown = JSON.parse(text, function (this: object, key: string, value: unknown, { source = "" }: { source?: string } = {}) {
    if (typeof value !== "number" || Number.isSafeInteger(value) || !INTEGER.test(source)) return value;
    if (mode === "bigint") return BigInt(source);
    rounded.push([this, key]);
    return value;
  });
  if (typeof data === "number" && rounded.length > 0) refuseLargeInteger();
  for (const [holder, key] of rounded) refuseReading(holder, key);
  return data;
}

type Replacer = (this: Record<string, unknown>, key: string, value: unknown) => unknown;

/** @internal JSON.stringify, which also writes a BigInt as a number. */
export function stringify(data: unknown, replacer?: Replacer, indent?: number): string | undefined {
  const withDigits: Replacer = function (key, value) {
    if (typeof value === "bigint") return JSON.rawJSON(String(value));
    return replacer ? replacer.call(this, key, value) : value;
  };
  return JSON.stringify(data, withDigits, indent);
}
