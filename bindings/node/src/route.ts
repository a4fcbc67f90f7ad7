import { watchWriter } from "./deadlock";
import { BridgeError, ConfigError, IncompleteError, NonRetryableError } from "./errors";
import { closeInstances, watchRoute } from "./extensions";
import { type BatchHandler, type Handler, type HandlerResult, handleBatch, handleEach } from "./handling";
import { Message } from "./message";
import { type Header, type Source, configSource, fileSource, finish, hold, log, nextNumber, receivers, request, send } from "./runtime";

type Counter =
  | "received"
  | "delivered"
  | "replied"
  | "filtered"
  | "duplicate"
  | "discarded"
  | "dead_lettered"
  | "postponed"
  | "rejected"
  | "nacked"
  | "returned"
  | "in_flight";

/** As `mqbridge status --json` names them. A route that has not started has no counters. `losses` says what has not arrived. */
export type RouteStatus = { state: string; cause: string; losses?: string } & Partial<Record<Counter, number>>;

const running = new Map<number, Route>(); // by handle

/** One route. Its configuration is checked when it starts, and it can be started once. It keeps the process alive while it runs. */
export class Route {
  /** After so long, a handler's promise that has not settled fails its message permanently. 0 means no limit. */
  handlerTimeoutMs = 60_000;

  readonly #source: () => Source | Promise<Source>;
  readonly #byKind = new Map<string, (data: never) => HandlerResult>();
  readonly #lastBatches = new Map<number, Promise<void>>(); // by worker
  #handler: Handler | undefined;
  #batchHandler: BatchHandler | undefined;
  #handle = 0;
  #name = "";
  #failure = "";
  #wantsStop = false;
  #isReplay = false;
  #final: RouteStatus | undefined;
  #batchesInHandler = 0;
  #endWatch: (() => void) | undefined;
  readonly #closed = Promise.withResolvers<undefined>();

  /** @internal */
  constructor(source: () => Source | Promise<Source>) {
    this.#source = source;
  }

  /** `name` selects a route, and may be left out if the file has only one. */
  static fromFile(file: string, name?: string): Route {
    return new Route(() => fileSource(file, name));
  }

  static fromStr(text: string, name?: string): Route {
    return new Route(() => ({ text, file: "route.yaml", name }));
  }

  static fromConfig(config: object, name?: string): Route {
    const source = configSource(config, name);
    return new Route(() => source);
  }

  /** Calls it for each message that no handler of a kind takes, and publishes what it returns. */
  withHandler(handler: Handler): this {
    this.#checkHandler(handler, this.#batchHandler);
    this.#handler = handler;
    return this;
  }

  /** Calls it with the parsed JSON of each message whose metadata has this `kind`. */
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- the type that JSON.parse returns
  addHandler(kind: string, handler: (data: any) => HandlerResult): this {
    this.#checkHandler(handler, this.#batchHandler);
    this.#byKind.set(kind, handler);
    return this;
  }

  withBatchHandler(handler: BatchHandler): this {
    this.#checkHandler(handler, this.#handler ?? this.#byKind.size);
    this.#batchHandler = handler;
    return this;
  }

  /** Resolves once the route runs in the background. Rejects with a ConfigError. */
  async start(): Promise<void> {
    if (this.#handle) throw new BridgeError("the route has been started already");
    const handle = (this.#handle = nextNumber());
    const hasHandler = Boolean(this.#handler ?? this.#batchHandler ?? this.#byKind.size);
    try {
      const deploy = { op: "deploy", handle, has_handler: hasHandler, replay: this.#isReplay, ...(await this.#source()) };
      running.set(handle, this);
      await new Promise<void>((resolve, reject) =>
        request(deploy, (result) => (result.error ? reject(new ConfigError(result.error)) : resolve(this.#onDeployed(result)))),
      );
    } catch (error) {
      if (running.delete(handle)) send({ op: "release", handle });
      this.#final = { state: "failed", cause: (error as Error).message };
      this.#closed.resolve(undefined);
      throw error;
    }
  }

  async run(): Promise<void> {
    await this.start();
    await this.join();
  }

  /** Instead of reading the input, sends the route's dead letters through it once. Resolves to the final status. */
  async replay(): Promise<RouteStatus> {
    this.#isReplay = true;
    await this.run();
    return this.status();
  }

  /** Resolves at the end, and rejects if the route has failed or is incomplete. */
  async join(): Promise<void> {
    if (!this.#handle) throw new BridgeError("the route has not been started");
    await this.#closed.promise;
    if (this.#final?.state === "failed") throw new BridgeError(`${this.#name || "the route"} has failed: ${this.#final.cause}`);
    if (this.#final?.state === "completed" && this.#final.losses && !this.#isReplay)
      throw new IncompleteError(`${this.#name || "the route"}: not everything arrived: ${this.#final.losses}`);
  }

  /** Asks the route to finish what is in flight and end. `join` waits for that. */
  stop(): void {
    this.#wantsStop = true;
    this.#control("stop");
  }

  pause(): void {
    this.#control("pause");
  }

  resume(): void {
    this.#control("resume");
  }

  status(): RouteStatus {
    return this.#control("status");
  }

  /** @internal */
  onBatch(job: Header, packed: Buffer): void {
    const previous = this.#lastBatches.get(job.worker) ?? Promise.resolve();
    ++this.#batchesInHandler;
    this.#lastBatches.set(job.worker, previous.then(() => this.#runBatch(job, packed)).finally(() => --this.#batchesInHandler));
  }

  async #runBatch(job: Header, packed: Buffer): Promise<void> {
    if (this.#final) return;
    const messages = Message.unpack(packed);
    const out = await (this.#batchHandler
      ? handleBatch(this.#batchHandler, messages, this.handlerTimeoutMs)
      : handleEach((message) => this.#dispatch(message), messages, this.handlerTimeoutMs, () => this.#final !== undefined));
    finish(job, { outcomes: out.outcomes }, out.messages);
  }

  /** @internal */
  onEnded(status: RouteStatus): void {
    this.#final = this.#failure ? { ...status, state: "failed", cause: this.#failure } : status;
    running.delete(this.#handle);
    this.#endWatch?.();
    send({ op: "release", handle: this.#handle });
    hold(-1);
    void closeInstances(this.#name).then(() => this.#closed.resolve(undefined));
  }

  #onDeployed({ name, awaited_channel: channel }: Header): void {
    this.#name = name;
    hold(1);
    watchRoute(name, (cause) => this.#fail(cause));
    if (channel) this.#endWatch = watchWriter({ channel, progress: () => this.#progress(), fail: (cause) => this.#failAndLog(cause) });
    if (this.#wantsStop) this.stop();
  }

  #progress(): string | undefined {
    const status = this.status();
    return status.in_flight && !this.#batchesInHandler && !this.#wantsStop ? JSON.stringify(status) : undefined;
  }

  #fail(cause: string): void {
    this.#failure ||= cause;
    this.stop();
  }

  // `join` reports the cause only after the stop, which takes the whole shutdown timeout if messages are stuck.
  #failAndLog(cause: string): void {
    log({ level: "error", route: this.#name, endpoint: "", text: cause });
    this.#fail(cause);
  }

  #control(op: string): RouteStatus {
    return this.#final ?? (this.#name ? (send({ op, handle: this.#handle }) as RouteStatus) : { state: "starting", cause: "" });
  }

  #checkHandler(handler: unknown, conflict: unknown): void {
    if (typeof handler !== "function") throw new TypeError("a handler must be a function");
    if (this.#handle) throw new BridgeError("add handlers before the route starts");
    if (conflict) throw new BridgeError("a route has either a batch handler or handlers for single messages");
  }

  #dispatch(message: Message): HandlerResult {
    const kind = this.#byKind.size ? message.metadata.kind : undefined;
    const handler = kind === undefined ? undefined : this.#byKind.get(kind);
    if (handler) return handler(message.json() as never);
    if (this.#handler) return this.#handler(message);
    throw new NonRetryableError(kind === undefined ? 'the message has no "kind" metadata' : `no handler for the kind "${kind}"`);
  }
}

receivers.set("handle", (job, packed) => running.get(job.handle)?.onBatch(job, packed));
receivers.set("ended", (packet) => running.get(packet.handle)?.onEnded(packet.status as RouteStatus));
