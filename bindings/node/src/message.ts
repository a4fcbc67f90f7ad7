// Messages, and their form in the native module.
import { type LargeIntegers, stringify } from "./json";
import { native } from "./native";
import { parseJson, refuseUnknown } from "./runtime";

export type Payload = Uint8Array | string;
export type Metadata = Record<string, string>;

const EMPTY = Buffer.alloc(0);
const STRICT_UTF8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const NO_PAYLOAD = 0xffffffff;
const HEAD_SIZE = 24;
const EXPECTED = "expected a Message, bytes, a string or a JSON value";

/** A payload with metadata and an id. It owns its data, so it stays valid after its batch. */
export class Message {
  #payload: Buffer | null;
  #block: Buffer = EMPTY;
  #id: Buffer = EMPTY;
  #metadata: Metadata | undefined; // once it has been asked for

  /** An id that is not a UUID or a number is hashed. Without one, the route assigns it. */
  constructor(payload: Payload, metadata?: Metadata, id?: string) {
    this.#payload = bufferOf(payload);
    if (metadata) this.#metadata = Object.assign(Object.create(null) as Metadata, metadata);
    if (id !== undefined) this.#id = native.idBytes(id);
  }

  static fromJson(data: unknown, metadata?: Metadata, id?: string): Message {
    return new Message(jsonOf(data), metadata, id);
  }

  /** Empty for a tombstone. */
  get payload(): Buffer {
    return this.#payload ?? EMPTY;
  }

  get isTombstone(): boolean {
    return this.#payload === null;
  }

  /** Changes to it are sent with the message. Entries that are not changed keep their types. */
  get metadata(): Metadata {
    return (this.#metadata ??= decode(this.#block));
  }

  get id(): string | null {
    return this.#id.length ? this.#id.toString("hex").replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-") : null;
  }

  /** Throws a TypeError if the payload is not UTF-8. */
  text(): string {
    return STRICT_UTF8.decode(this.payload);
  }

  /** `largeIntegers` overrides the option of `configure`. */
  json(options?: { largeIntegers?: LargeIntegers }): unknown {
    if (options) refuseUnknown(options, ["largeIntegers"]);
    return parseJson(this.text().replace(/^\uFEFF/, ""), options?.largeIntegers);
  }

  /** A copy with the same metadata and id. */
  withPayload(payload: Payload): Message {
    const copy = new Message(payload, this.#metadata);
    copy.#block = this.#block;
    copy.#id = this.#id;
    return copy;
  }

  withJson(data: unknown): Message {
    return this.withPayload(jsonOf(data));
  }

  /** @internal For console.log. */
  [Symbol.for("nodejs.util.inspect.custom")](): object {
    return { payload: this.isTombstone ? null : this.payload.toString(), metadata: { ...this.metadata }, id: this.id };
  }

  /** @internal Throws if the metadata is invalid. */
  pack(): Buffer {
    const block = this.#metadata ? encode(this.#block, this.#metadata) : this.#block;
    const { payload } = this;
    const out = Buffer.allocUnsafe(HEAD_SIZE + payload.length + block.length).fill(0, 0, HEAD_SIZE);
    out.writeUInt32LE(this.isTombstone ? NO_PAYLOAD : payload.length, 0);
    out.writeUInt32LE(block.length, 4);
    out.set(this.#id, 8);
    out.set(payload, HEAD_SIZE);
    out.set(block, HEAD_SIZE + payload.length);
    return out;
  }

  /** @internal */
  static unpack(packed: Buffer): Message[] {
    const messages = [];
    for (let at = 0; at < packed.length; ) {
      const payloadSize = packed.readUInt32LE(at);
      const blockSize = packed.readUInt32LE(at + 4);
      const message = new Message(EMPTY);
      message.#id = packed.subarray(at + 8, (at += HEAD_SIZE));
      message.#payload = payloadSize === NO_PAYLOAD ? null : packed.subarray(at, (at += payloadSize));
      if (blockSize) message.#block = packed.subarray(at, (at += blockSize));
      messages.push(message);
    }
    return messages;
  }
}

/** @internal Bytes and strings are the payload, and any other value is JSON. It gets the metadata and the id of `like`. */
export function asMessage(value: unknown, like?: Message): Message {
  if (value instanceof Message) return value;
  const payload = typeof value === "string" || value instanceof Uint8Array ? value : jsonOf(value);
  return like ? like.withPayload(payload) : new Message(payload);
}

function bufferOf(payload: unknown): Buffer {
  if (Buffer.isBuffer(payload)) return payload;
  if (typeof payload === "string" || payload instanceof Uint8Array) return Buffer.from(payload);
  throw new TypeError(`a payload must be a string or bytes, not ${typeof payload}; for JSON use fromJson or withJson`);
}

// JSON.stringify would turn a promise, a Map, a generator or an Error into {}, NaN into null, and bytes into an object.
function refuseLoss(this: Record<string, unknown>, key: string, value: unknown): unknown {
  if (typeof value === "number" && !Number.isFinite(value)) throw new TypeError(`${EXPECTED}, not ${value}`);
  if (this[key] instanceof Uint8Array) throw new TypeError(`${EXPECTED}, not bytes inside JSON; for several messages, use new Message`);
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const tag = value instanceof Message ? "a Message inside JSON" : Object.prototype.toString.call(value);
  if (tag !== "[object Object]") throw new TypeError(`${EXPECTED}, not ${tag}`);
  return value;
}

function jsonOf(data: unknown): string {
  const text = stringify(data, refuseLoss);
  if (text === undefined) throw new TypeError(`${EXPECTED}, not ${typeof data}`);
  return text;
}

function decode(block: Buffer): Metadata {
  const metadata = Object.create(null) as Metadata;
  const entries = block.length ? native.metadataEntries(block) : [];
  for (let at = 0; at < entries.length; at += 2) metadata[entries[at] as string] = entries[at + 1] as string;
  return metadata;
}

function encode(block: Buffer, wanted: Metadata): Buffer {
  const before = decode(block);
  const changes: (string | null)[] = Object.keys(before).flatMap((key) => (key in wanted ? [] : [key, null]));
  for (const [key, value] of Object.entries<unknown>(wanted)) {
    if (typeof value !== "string") throw new TypeError(`the metadata value of "${key}" must be a string, not ${typeof value}`);
    if (before[key] !== value) changes.push(key, value);
  }
  return changes.length ? native.editMetadata(block, changes) : block;
}
