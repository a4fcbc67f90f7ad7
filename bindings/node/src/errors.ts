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

// Those of the system and of `fetch`. Bad data can cause others, such as ENOENT.
const outageCodes = [
  /^E(CONN(REFUSED|RESET|ABORTED)|TIMEDOUT|PIPE|NOTFOUND|AI_AGAIN|NETDOWN|NETUNREACH|HOSTUNREACH)$/,
  /^E(NOSPC|DQUOT|IO|MFILE|STALE)$/,
  /^UND_ERR_(SOCKET|\w+_TIMEOUT)$/,
];

/** @internal Whether the network or a disk has failed, or it has such an error as its cause. */
export function mayBeOutage(error: unknown): boolean {
  const maxCauses = 8; // they can form a cycle
  for (let depth = 0; depth < maxCauses && error instanceof Error; depth++, error = error.cause) {
    if (error instanceof RetryableError || error instanceof NonRetryableError) return false;
    if (error.name === "TimeoutError") return true;
    const code = "code" in error && typeof error.code === "string" ? error.code : "";
    if (outageCodes.some((pattern) => pattern.test(code))) return true;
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
