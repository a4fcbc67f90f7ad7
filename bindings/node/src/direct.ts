// Publishers and consumers: endpoints that the application uses without a route.
import { BridgeError, ConfigError, NonRetryableError, RetryableError } from "./errors";
import { closeInstances, watchRoute } from "./extensions";
import { Message, type Metadata, type Payload } from "./message";
import { type Header, type Source, configSource, fileSource, log, nextNumber, refuseUnknown, request, send } from "./runtime";

export interface EndpointOptions {
  /** An entry of `endpoints`. Without it, the configuration is the endpoint. */
  name?: string;
  /** The limit of a send or a commit. The default is 30 seconds. */
  timeoutMs?: number;
  /** A consumer ends when its source is empty. */
  untilEmpty?: boolean;
}

const POLL_SLICE_MS = 100; // other calls wait behind a poll
const IDLE_WARNING_MS = 5000; // how long an iteration waits before it reports unsettled batches

abstract class Endpoint {
  readonly #handle = nextNumber();
  #label = "";
  #failure = "";
  #closed: Promise<void> | undefined;

  static async fromFile<T extends Endpoint>(this: new () => T, file: string, options: EndpointOptions = {}): Promise<T> {
    return new this().#open(await fileSource(file, options.name), options);
  }

  static fromStr<T extends Endpoint>(this: new () => T, text: string, options: EndpointOptions = {}): Promise<T> {
    return new this().#open({ text, file: "endpoint.yaml", name: options.name }, options);
  }

  static fromConfig<T extends Endpoint>(this: new () => T, config: object, options: EndpointOptions = {}): Promise<T> {
    return new this().#open(configSource(config, options.name), options);
  }

  async status(): Promise<{ healthy: boolean }> {
    return { healthy: (await this.call({ op: "health" }))[0].healthy };
  }

  /** Finishes what is in flight. Messages that were not acknowledged are redelivered. */
  close(): Promise<void> {
    const handle = this.#handle;
    return (this.#closed ??= new Promise((resolve) => request({ op: "close", handle }, resolve)).then(() => {
      send({ op: "release", handle });
      return closeInstances(this.#label);
    }));
  }

  /** @internal */
  protected get hasBegunClosing(): boolean {
    return this.#closed !== undefined;
  }

  /** @internal */
  protected call(header: object, messages?: Buffer): Promise<[Header, Buffer]> {
    return new Promise((resolve, reject) => {
      if (this.#closed || this.#failure) throw new BridgeError(this.#failure || "the endpoint is closed");
      const onResult = (result: Header, packed: Buffer) =>
        result.error ? reject(new BridgeError(result.error)) : resolve([result, packed]);
      request({ ...header, handle: this.#handle }, onResult, messages);
    });
  }

  async #open(source: Source, options: EndpointOptions): Promise<this> {
    refuseUnknown(options, ["name", "timeoutMs", "untilEmpty"]);
    const { timeoutMs = 30_000, untilEmpty } = options;
    const role = this instanceof Publisher ? "publisher" : "consumer";
    const label = (this.#label = `${role} ${this.#handle}`);
    watchRoute(label, (cause) => (this.#failure = cause));
    try {
      await this.call({ op: `open_${role}`, label, timeout_ms: timeoutMs, until_empty: untilEmpty, ...source });
    } catch (error) {
      await this.close();
      throw new ConfigError((error as Error).message);
    }
    return this;
  }
}

/** Each call resolves once the output has confirmed it, or rejects with a RetryableError or a NonRetryableError. Calls keep their order. */
export class Publisher extends Endpoint {
  async send(message: Message | Payload, metadata?: Metadata): Promise<void> {
    await this.#publish([withMetadata(message, metadata)]);
  }

  async sendJson(data: unknown, metadata?: Metadata, id?: string): Promise<void> {
    await this.#publish([Message.fromJson(data, metadata, id)]);
  }

  /** After an error, the other messages may have been delivered. */
  async sendBatch(messages: (Message | Payload)[]): Promise<void> {
    if (!Array.isArray(messages)) throw new TypeError("sendBatch takes an array of messages; use send for one");
    await this.#publish(messages.map((one) => withMetadata(one)));
  }

  async request(message: Message | Payload, metadata?: Metadata): Promise<Message> {
    const [response] = await this.#publish([withMetadata(message, metadata)]);
    if (!response) throw new BridgeError("the message was sent, but the output gave no response; a broker needs request_reply: true");
    return response;
  }

  async requestJson(data: unknown, metadata?: Metadata, id?: string): Promise<Message> {
    return this.request(Message.fromJson(data, metadata, id));
  }

  async #publish(messages: Message[]): Promise<Message[]> {
    const [{ failures }, responses] = await this.call({ op: "publish" }, Buffer.concat(messages.map((one) => one.pack())));
    const [first] = failures;
    if (!first) return Message.unpack(responses);
    const place = messages.length > 1 ? `${failures.length} of ${messages.length} messages failed, first at index ${first.index}: ` : "";
    throw new (failures.every((one) => one.permanent) ? NonRetryableError : RetryableError)(place + first.text);
  }
}

function withMetadata(message: Message | Payload, metadata?: Metadata): Message {
  if (!(message instanceof Message)) return new Message(message, metadata);
  if (!metadata) return message;
  const copy = message.withPayload(message.payload);
  Object.assign(copy.metadata, metadata);
  return copy;
}

/** Receives messages, which stay unacknowledged until `commit` or `ack`. */
export class Consumer extends Endpoint {
  exhausted = false;
  readonly #tokens = new Set<number>();

  /** Waits for at least one message. The array is empty after the timeout, or once the source is exhausted. */
  async poll(max?: number, timeoutMs?: number): Promise<Message[]> {
    return (await this.pollBatch(max, timeoutMs)).messages;
  }

  /** The same, with a token for `ack` and `nack`. */
  async pollBatch(max = 256, timeoutMs = Infinity): Promise<{ messages: Message[]; token?: number }> {
    if (!Number.isInteger(max) || max < 1) throw new RangeError("max must be an integer of at least 1");
    for (const deadline = performance.now() + timeoutMs; ; ) {
      const left = Math.max(0, Math.min(POLL_SLICE_MS, Math.ceil(deadline - performance.now())));
      const [result, packed] = await this.call({ op: "receive", max, timeout_ms: left });
      this.exhausted = result.end;
      if (packed.length) {
        this.#tokens.add(result.request);
        return { messages: Message.unpack(packed), token: result.request };
      }
      if (this.exhausted || performance.now() >= deadline) return { messages: [] };
    }
  }

  /** Polls single messages, so that `commit` never covers one that the loop has not seen. */
  async *[Symbol.asyncIterator](): AsyncGenerator<Message, void> {
    for await (const batch of this.batches(1)) yield* batch;
  }

  /** Polls until the consumer is exhausted or closed. It acknowledges nothing. */
  async *batches(max?: number): AsyncGenerator<Message[], void> {
    let hasWarned = false;
    while (!this.exhausted) {
      const messages = await this.poll(max, IDLE_WARNING_MS).catch((error: unknown) => {
        if (!this.hasBegunClosing) throw error;
        return [];
      });
      if (this.hasBegunClosing) return;
      if (messages.length) {
        yield messages;
      } else if (this.#tokens.size && !hasWarned) {
        hasWarned = true;
        const text = "the loop is waiting with uncommitted messages, which can block it; commit inside the loop";
        log({ level: "warning", route: "consumer", endpoint: "", text });
      }
    }
  }

  /** Acknowledges every batch that has been polled. */
  async commit(): Promise<void> {
    await Promise.all([...this.#tokens].map((token) => this.#settle(token, true)));
  }

  ack(token: number): Promise<void> {
    return this.#settle(token, true);
  }

  /** Asks for the redelivery of one batch, or of all. */
  async nack(token?: number): Promise<void> {
    await Promise.all((token === undefined ? [...this.#tokens] : [token]).map((one) => this.#settle(one, false)));
  }

  async #settle(batch: number, ack: boolean): Promise<void> {
    if (!this.#tokens.delete(batch)) throw new RangeError(`${batch} is not the token of an unsettled batch`);
    await this.call({ op: "settle", batch, ack });
  }
}
