// Calls the handlers of a route for one batch.
import { NonRetryableError, RetryableError, describe, mayBeOutage } from "./errors";
import { Message, asMessage } from "./message";

/** A Message or a list of them, bytes, a string or a JSON value is published. `null` and `undefined` publish nothing. */
export type HandlerResult = unknown;
export type Handler = (message: Message) => HandlerResult;
/** Returns a result or an Error for each message. */
export type BatchHandler = (messages: Message[]) => HandlerResult[] | Promise<HandlerResult[]>;

/** @internal What becomes of the messages of one job, in their order. */
export class Outcomes {
  readonly outcomes: (number | { retry: string } | { unavailable: string } | { reject: string })[] = [];
  readonly messages: Buffer[] = [];

  add(result: unknown, of: Message, allowsSeveral = true): void {
    try {
      if (result instanceof Error) return this.fail(result);
      if (result === undefined && !allowsSeveral) throw new TypeError("found undefined; return the message, or null to filter it out");
      const isList = allowsSeveral && Array.isArray(result) && (result.length === 0 || result[0] instanceof Message);
      if (isList && result.some((one) => one === null || one === undefined)) throw new TypeError("an array of messages cannot hold null");
      const packed = (isList ? (result as unknown[]) : result === undefined || result === null ? [] : [result]).map((one) =>
        asMessage(one, of).pack(),
      );
      for (const one of packed) this.messages.push(one);
      this.outcomes.push(packed.length);
    } catch (error) {
      this.fail(error);
    }
  }

  addAll(results: unknown, of: Message[], who: string, allowsSeveral: boolean): void {
    if (!Array.isArray(results) || results.length !== of.length) {
      const found = Array.isArray(results) ? results.length : typeof results;
      throw new TypeError(`${who} must return an array with one item for each of the ${of.length} messages, not ${found}`);
    }
    of.forEach((message, index) => this.add(results[index], message, allowsSeveral));
  }

  fail(error: unknown): void {
    if (mayBeOutage(error)) this.outcomes.push({ unavailable: describe(error) });
    else this.outcomes.push(error instanceof RetryableError ? { retry: describe(error) } : { reject: describe(error) });
  }
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as PromiseLike<unknown> | null | undefined)?.then === "function";
}

async function within(timeoutMs: number, result: PromiseLike<unknown>): Promise<unknown> {
  if (timeoutMs === 0 || timeoutMs === Infinity) return result;
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise((_, reject) => {
    const fail = () => reject(new NonRetryableError(`has not returned within ${timeoutMs} ms`));
    timer = setTimeout(fail, Math.min(timeoutMs, 2 ** 31 - 1)).unref();
  });
  return Promise.race([result, late]).finally(() => clearTimeout(timer));
}

/** @internal One message at a time. */
export async function handleEach(handler: Handler, messages: Message[], timeoutMs: number, hasEnded: () => boolean): Promise<Outcomes> {
  const out = new Outcomes();
  for (const message of messages) {
    if (hasEnded()) break;
    try {
      const result = handler(message);
      out.add(isThenable(result) ? await within(timeoutMs, result) : result, message);
    } catch (error) {
      out.fail(error);
    }
  }
  return out;
}

/** @internal */
export async function handleBatch(handler: BatchHandler, messages: Message[], timeoutMs: number): Promise<Outcomes> {
  const out = new Outcomes();
  try {
    out.addAll(await within(timeoutMs, Promise.resolve(handler([...messages]))), messages, "a batch handler", true);
  } catch (error) {
    messages.forEach(() => out.fail(error));
  }
  return out;
}
