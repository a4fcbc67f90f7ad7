import { constants } from "node:os";

/** A route has failed, or an operation cannot be done. */
export class BridgeError extends Error {
  override name = this.constructor.name;
}

/** A configuration is invalid. Each line of the message names one mistake. */
export class ConfigError extends BridgeError {}

/** A route has read its input to the end, but had a dead letter, a gap or a discarded message. */
export class IncompleteError extends BridgeError {}

/** The message may succeed later. */
export class RetryableError extends BridgeError {}

/** The message can never succeed. */
export class NonRetryableError extends BridgeError {}

/** @internal Whether it is an I/O error, or has one as its cause. The codes are those of the system and of `fetch`. */
export function mayBeOutage(error: unknown): boolean {
  const maxCauses = 8; // they can form a cycle
  for (let depth = 0; depth < maxCauses && error instanceof Error; depth++, error = error.cause) {
    if (error instanceof RetryableError || error instanceof NonRetryableError) return false;
    if ("syscall" in error || error.name === "TimeoutError") return true;
    const code = "code" in error && typeof error.code === "string" ? error.code : "";
    if (code in constants.errno || /^UND_ERR_(SOCKET|\w+_TIMEOUT)$/.test(code)) return true;
  }
  return false;
}

/** @internal The error and its stack, as valid UTF-8. */
export function describe(error: unknown): string {
  try {
    return Buffer.from(String((error instanceof Error && error.stack) || error)).toString() || "an empty error";
  } catch {
    return "an error that cannot be printed";
  }
}
