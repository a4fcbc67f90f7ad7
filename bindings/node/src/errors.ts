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

/** @internal The error and its stack, as valid UTF-8. */
export function describe(error: unknown): string {
  try {
    return Buffer.from(String((error instanceof Error && error.stack) || error)).toString() || "an empty error";
  } catch {
    return "an error that cannot be printed";
  }
}
