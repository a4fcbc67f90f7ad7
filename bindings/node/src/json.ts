// JSON with integers that a number cannot hold.

/** How integers beyond Number.MAX_SAFE_INTEGER are read: exactly, or as the nearest number. */
export type LargeIntegers = "bigint" | "number";

const LONG_DIGITS = /(?:^|[\s:,[])-?\d{16}/; // a reviver is slow, so other texts are parsed without one
const INTEGER = /^-?\d+$/;

/** @internal */
export function checkLargeIntegers(mode: unknown): void {
  if (mode !== undefined && mode !== "bigint" && mode !== "number") throw new TypeError('largeIntegers must be "bigint" or "number"');
}

/** @internal Without a mode, a large integer throws a RangeError. */
export function parse(text: string, mode: LargeIntegers | undefined): unknown {
  checkLargeIntegers(mode);
  if (mode === "number" || !LONG_DIGITS.test(text)) return JSON.parse(text);
  return JSON.parse(text, (_key: string, value: unknown, { source = "" }: { source?: string } = {}) => {
    if (typeof value !== "number" || Number.isSafeInteger(value) || !INTEGER.test(source)) return value;
    if (mode === "bigint") return BigInt(source);
    throw new RangeError(
      "a JSON integer is beyond Number.MAX_SAFE_INTEGER, so a number could change its last digits; " +
        'call configure({largeIntegers: "bigint"}) to keep them, or choose "number" to accept rounding',
    );
  });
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
