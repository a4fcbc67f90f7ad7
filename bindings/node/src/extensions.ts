// Endpoints and middlewares that are written in JavaScript.
import { BridgeError, NonRetryableError, RetryableError, describe, mayBeOutage } from "./errors";
import { Outcomes } from "./handling";
import { Message, asMessage } from "./message";
import { type Header, finish, log, parseJson, receivers, refuseUnknown, send } from "./runtime";

type Later<T> = T | Promise<T>;

/** The methods of one object are called one at a time. */
export interface CustomEndpoint {
  /** Messages, bytes, strings or JSON values. `null` or `[]`: nothing now. `{done: true}`: the end of the stream. */
  receiveBatch?(max: number): Later<unknown[] | { done: true } | null | undefined>;
  /** Called for each batch, in the order of `receiveBatch`. */
  commit?(dispositions: ("ack" | "nack")[]): unknown;
  /** The messages count as delivered when it has finished. An array with a promise, `null` or an Error for each can fail some. */
  sendBatch?(messages: Message[]): unknown;
  close?(): unknown;
}

/** Each hook returns an item for each message: a message, `null` to filter it out, or an Error. */
export interface CustomMiddleware {
  onReceive?(messages: Message[]): Later<unknown[]>;
  onSend?(messages: Message[]): Later<unknown[]>;
  close?(): unknown;
}

export type Factory<T> = (routeName: string, config: Record<string, unknown>) => Later<T>;
type Target = CustomEndpoint & CustomMiddleware;

const METHODS = { receive_batch: "receiveBatch", send_batch: "sendBatch", on_receive: "onReceive", on_send: "onSend" } as const;
const CLOSE_MS = 5000;
const MOST_UNCOMMITTED = 1024; // batches of an input, which wait behind one that is being retried

const factories = new Map<string, Factory<Target> | null>(); // by kind and name; null once it is unregistered
const acknowledging = new Map<string, boolean>(); // as declared to the bridge, which never removes a type
const instances = new Map<number, Instance>();
const watchers = new Map<string, (cause: string) => void>(); // by the name of a route

function register(kind: string, name: string, factory: Factory<Target>, acknowledges = true): void {
  if (typeof factory !== "function") throw new TypeError("the factory must be a function of the route's name and the configuration");
  if (factories.get(`${kind} ${name}`)) throw new BridgeError(`the ${kind} "${name}" is already registered: use another name`);
  if (!factories.has(`${kind} ${name}`)) send({ op: `register_${kind}`, name, acknowledges });
  if (acknowledging.get(`${kind} ${name}`) === !acknowledges)
    throw new BridgeError(`the ${kind} "${name}" was registered with another value of acknowledges: use another name`);
  acknowledging.set(`${kind} ${name}`, acknowledges);
  factories.set(`${kind} ${name}`, factory);
}

function unregister(key: string): boolean {
  if (!factories.get(key)) return false;
  factories.set(key, null);
  return true;
}

/** Pass `acknowledges: false` for an input that never redelivers, such as one without `commit`. Its routes are at most once. */
export function registerEndpoint(name: string, factory: Factory<CustomEndpoint>, options: { acknowledges?: boolean } = {}): void {
  refuseUnknown(options, ["acknowledges"]);
  register("endpoint", name, factory, Boolean(options.acknowledges ?? true));
}

export const registerMiddleware = (name: string, factory: Factory<CustomMiddleware>): void => register("middleware", name, factory);
export const unregisterEndpoint = (name: string): boolean => unregister(`endpoint ${name}`);
export const unregisterMiddleware = (name: string): boolean => unregister(`middleware ${name}`);

// An Error that `sendBatch` returns fails the batch. In an array with an item for each message, it fails that message.
async function sendOutcomes(result: unknown, count: number): Promise<Outcomes["outcomes"]> {
  const settled = await Promise.allSettled(Array.isArray(result) ? (result as unknown[]) : [result]);
  const outcomes = new Array<Outcomes["outcomes"][number]>(count).fill(0);
  settled.forEach((one, index) => {
    const error: unknown = one.status === "rejected" ? one.reason : one.value;
    if (one.status === "fulfilled" && !(error instanceof Error)) return;
    if (settled.length !== count) throw error;
    outcomes[index] = error instanceof NonRetryableError ? { reject: describe(error) } : { retry: describe(error) };
  });
  return outcomes;
}

/** One object of the application, and the chain of its calls. */
class Instance {
  readonly route: string;
  readonly #type: string;
  #target: Target | undefined;
  #last: Promise<void> = Promise.resolve();
  #isClosing = false;
  #broken: Error | undefined;
  readonly #uncommitted = new Map<number, { size: number; disposition?: "ack" | "nack" }>(); // oldest first

  constructor(first: Header) {
    this.route = first.route;
    this.#type = first.type;
  }

  take(job: Header, packed: Buffer): void {
    this.#last = this.#last.then(async () => {
      if (this.#isClosing && job.op !== "commit") return;
      try {
        finish(job, ...(await this.#perform(job, packed)));
      } catch (error) {
        // An endpoint's error is taken for an outage, and a middleware's for a fault of the messages.
        const isPermanent = job.op.startsWith("on_") ? !(error instanceof RetryableError) : error instanceof NonRetryableError;
        if (isPermanent && job.op === "receive_batch") this.#fail(error);
        const unavailable = job.op.startsWith("on_") && mayBeOutage(error);
        finish(job, { error: describe(error), permanent: isPermanent && this.#target !== undefined, unavailable });
      }
    });
  }

  async close(): Promise<void> {
    this.#isClosing = true;
    await this.#last;
    const report = (error: unknown) => log({ level: "error", route: this.route, endpoint: this.#type, text: describe(error) });
    for (const batch of this.#uncommitted.values()) batch.disposition ??= "nack";
    await this.#commitInOrder().catch(report);
    await (async () => this.#target?.close?.())().catch(report);
  }

  #fail(error: unknown): void {
    watchers.get(this.route)?.(`${this.#type}: ${describe(error)}`);
  }

  async #create(job: Header): Promise<Target> {
    const isMiddleware = job.op.startsWith("on_");
    const method = METHODS[job.op as keyof typeof METHODS];
    const needed = isMiddleware ? [METHODS.on_receive, METHODS.on_send] : [method];
    try {
      const factory = factories.get(`${isMiddleware ? "middleware" : "endpoint"} ${this.#type}`);
      if (!factory) throw new NonRetryableError("it has been unregistered");
      const made: Target | undefined = await factory(job.name, (parseJson(job.options) ?? {}) as Record<string, unknown>);
      if (!needed.some((name) => typeof made?.[name] === "function"))
        throw new NonRetryableError(`what its factory has returned has no method ${needed.join(" or ")}`);
      const text = `has no method ${method}, so it has no effect on this side of the route`;
      if (!made[method]) log({ level: "warning", route: this.route, endpoint: this.#type, text });
      if (job.op === "receive_batch" && !made.commit && acknowledging.get(`endpoint ${this.#type}`)) {
        const warning = "has no method commit, so delivery is at most once; add commit, or register it with {acknowledges: false}";
        log({ level: "warning", route: this.route, endpoint: this.#type, text: warning });
      }
      return made;
    } catch (error) {
      if ([NonRetryableError, TypeError, ReferenceError].some((type) => error instanceof type)) this.#fail(error);
      throw error;
    }
  }

  async #perform(job: Header, packed: Buffer): Promise<[object, Buffer[]?]> {
    const target = (this.#target ??= await this.#create(job));
    if (job.op === "receive_batch") return this.#receive(job, target);
    if (job.op === "commit") {
      const batch = this.#uncommitted.get(job.batch);
      if (batch) batch.disposition = job.ack ? "ack" : "nack";
      await this.#commitInOrder();
      return [{}];
    }
    const messages = Message.unpack(packed);
    if (job.op === "send_batch") {
      const result = await target.sendBatch?.([...messages]);
      const isGenerator = Object.prototype.toString.call(result).includes("Generator");
      if (!isGenerator) return [{ outcomes: await sendOutcomes(result, messages.length) }];
      const mistake = new TypeError("sendBatch must not be a generator");
      this.#fail(mistake);
      throw mistake;
    }
    const name = job.op === "on_receive" ? METHODS.on_receive : METHODS.on_send;
    const out = new Outcomes();
    out.addAll(target[name] ? await target[name]([...messages]) : messages, messages, name, false);
    return [{ outcomes: out.outcomes }, out.messages];
  }

  async #receive(job: Header, target: Target): Promise<[object, Buffer[]?]> {
    if (this.#broken) throw this.#broken;
    if (this.#uncommitted.size >= MOST_UNCOMMITTED) return [{}];
    const values = (await target.receiveBatch?.(job.max)) ?? [];
    const hasMore = () => Object.entries(values).some(([key, one]) => key !== "done" && one);
    if (!Array.isArray(values) && values.done && !hasMore()) return [{ end: true }];
    try {
      if (!Array.isArray(values)) throw new TypeError(`found ${typeof values}`);
      const messages = values.map((value) => asMessage(value).pack());
      if (messages.length) this.#uncommitted.set(job.job, { size: messages.length });
      return [{}, messages];
    } catch (error) {
      // A later commit would acknowledge these messages.
      const text = `receiveBatch must return an array of messages, null or {done: true}: ${(error as Error).message}`;
      throw (this.#broken = new NonRetryableError(text));
    }
  }

  // `commit` is not told which batch it is for, so it gets them in the order of `receiveBatch`.
  async #commitInOrder(): Promise<void> {
    for (const [number, { size, disposition }] of this.#uncommitted) {
      if (!disposition) return;
      await Promise.all([await this.#target?.commit?.(new Array<typeof disposition>(size).fill(disposition))].flat());
      this.#uncommitted.delete(number);
    }
  }
}

/** @internal `onFailure` is called if an endpoint or a middleware of the route can never work. */
export function watchRoute(route: string, onFailure: (cause: string) => void): void {
  watchers.set(route, onFailure);
}

/** @internal Waits a few seconds at most. */
export async function closeInstances(route: string): Promise<void> {
  watchers.delete(route);
  const closing = [...instances].filter(([number, one]) => one.route === route && instances.delete(number));
  let timer: NodeJS.Timeout | undefined;
  await Promise.race([Promise.all(closing.map(([, one]) => one.close())), new Promise((end) => (timer = setTimeout(end, CLOSE_MS)))]);
  clearTimeout(timer);
}

for (const operation of [...Object.keys(METHODS), "commit"]) {
  receivers.set(operation, (job, packed) => {
    const instance = instances.get(job.instance) ?? new Instance(job);
    instances.set(job.instance, instance);
    instance.take(job, packed);
  });
}
