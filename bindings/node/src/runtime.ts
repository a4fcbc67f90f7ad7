// The one bridge of the process, and the dispatch of its packets.
import fs from "node:fs";
import path from "node:path";
import { BridgeError, describe } from "./errors";
import { type LargeIntegers, checkLargeIntegers, parse, stringify } from "./json";
import { native } from "./native";

export interface LogEntry {
  level: "debug" | "info" | "warning" | "error";
  route: string;
  endpoint: string;
  text: string;
}

export interface Options {
  /** Where positions and dead letters are stored. The default is MQB_STATE_DIR. */
  stateDir?: string;
  /** Where plugins are searched first. */
  pluginDirs?: string[];
  /** The default is "warning". */
  logLevel?: LogEntry["level"];
  /** The default prints to standard error. */
  log?: (entry: LogEntry) => void;
  /** How JSON integers beyond Number.MAX_SAFE_INTEGER are read. By default, reading one throws a RangeError. */
  largeIntegers?: LargeIntegers;
  /** Reads every configuration as mq-bridge's. */
  dialect?: "mq-bridge";
  /** Lets routes start that an earlier release has run with this state directory. */
  edition?: 2;
}

/** @internal The fields of a header; bindings/common/README.md says which ones each operation has. */
export interface Header extends Omit<LogEntry, "level"> {
  op: string;
  level: number;
  job: number;
  handle: number;
  request: number;
  instance: number;
  worker: number;
  batch: number;
  max: number;
  type: string;
  name: string;
  options: string;
  awaited_channel: string;
  error?: string;
  ack: boolean;
  end: boolean;
  healthy: boolean;
  status: unknown;
  failures: { index: number; permanent: boolean; text: string }[];
}

/** @internal */
export type Receiver = (header: Header, messages: Buffer) => void;
/** @internal */
export interface Source {
  text?: string;
  /** The bytes of a file, in place of `text`. */
  base64?: string;
  file: string;
  name: string | undefined;
}

const LEVELS = ["debug", "info", "warning", "error"] as const;
const NO_MESSAGES = Buffer.alloc(0);
// What the errors of the bridge tell their reader to call.
const SPELLINGS = {
  plugin_dirs: "configure({pluginDirs})",
  state_dir: "configure({stateDir})",
  log: "configure({log, logLevel})",
  edition: "configure({edition: 2})",
  dialect: 'configure({dialect: "mq-bridge"})',
};

/** @internal By operation. Other modules add to it. */
export const receivers = new Map<string, Receiver>();
const requests = new Map<number, Receiver>();
let options: Options = {};
let isOpen = false;
let lastNumber = 0;
let holds = 0;
let suspendedHolds = 0;

/** @internal */
export function refuseUnknown(given: object, known: string[]): void {
  const unknown = Object.keys(given).find((key) => !known.includes(key));
  if (unknown !== undefined) throw new TypeError(`unknown option ${unknown}; the options are ${known.join(", ")}`);
}

function checkEdition(edition: unknown): void {
  if (edition === undefined || edition === 2) return;
  if (edition !== 1) throw new TypeError("edition must be 2 or be left out");
  throw new TypeError(
    `edition 1 is no longer supported; first make the application run under release 0.5.0 with ${SPELLINGS.edition}. ` +
      "That release's `mqbridge upgrade --write` converts route files",
  );
}

/** Call it before anything else of the package. */
export function configure(given: Options): void {
  if (isOpen) throw new BridgeError("call configure before the first route, publisher, consumer or registration");
  refuseUnknown(given, ["stateDir", "pluginDirs", "log", "logLevel", "largeIntegers", "dialect", "edition"]);
  if (![undefined, "mq-bridge"].includes(given.dialect)) throw new TypeError('dialect must be "mq-bridge" or be left out');
  checkEdition(given.edition);
  checkLargeIntegers(given.largeIntegers);
  if (given.logLevel && !LEVELS.includes(given.logLevel)) throw new TypeError(`logLevel must be one of ${LEVELS.join(", ")}`);
  options = given;
}

/** @internal */
export function log(entry: LogEntry): void {
  if (options.log) options.log(entry);
  else console.error(["mqbridge", entry.level, entry.route, entry.endpoint, entry.text].filter(Boolean).join(": "));
}

/** @internal */
export function parseJson(text: string, mode = options.largeIntegers): unknown {
  return parse(text, mode);
}

let hasWarnedOfSqlite = false;

// File locks belong to a process, so two copies of SQLite in it do not see each other's locks.
function warnOfSecondSqlite(source: Partial<Source>): void {
  const configuration = source.base64 ? atob(source.base64).replaceAll("\0", "") : source.text; // UTF-16 has a NUL in each letter
  if (hasWarnedOfSqlite || !configuration?.includes("sqlite")) return;
  const addon = Object.keys(require.cache).find((file) => /sqlite[^/]*\.node$/.test(file));
  if (!addon) return;
  hasWarnedOfSqlite = true;
  const text =
    `${path.basename(addon)} has its own copy of SQLite; writes can be lost if it opens a database that mqbridge has open ` +
    "in this process, so use such a database from another process";
  log({ level: "warning", route: "", endpoint: "", text });
}

function deliver(text: string, messages: Buffer): void {
  const header = JSON.parse(text) as Header;
  const receiver = header.op === "result" ? requests.get(header.request) : receivers.get(header.op);
  try {
    receiver?.(header, messages);
  } catch (error) {
    console.error(`mqbridge: cannot handle ${header.op}: ${describe(error)}`);
  }
}

function open(): void {
  const settings = {
    dialect: options.dialect,
    edition: options.edition,
    log_level: LEVELS.indexOf(options.logLevel ?? "warning") + 1,
    package: path.join(__dirname, "../native"),
    plugin_dirs: options.pluginDirs ?? [],
    spellings: SPELLINGS,
    state_dir: options.stateDir ?? process.env.MQB_STATE_DIR,
  };
  native.open(JSON.stringify(settings), deliver);
  isOpen = true;
  process.on("exit", () => native.close());
}

/** @internal */
export function nextNumber(): number {
  return ++lastNumber;
}

/** @internal */
export function send(header: object, messages: Buffer = NO_MESSAGES): unknown {
  try {
    if (!isOpen) open();
    return JSON.parse(native.send(JSON.stringify(header), messages));
  } catch (error) {
    throw new BridgeError((error as Error).message);
  }
}

/** @internal The process stays alive while there are holds. */
export function hold(change: 1 | -1): void {
  holds += change;
  suspendHolds(0);
}

/** @internal So many holds do not count, until the holds change or a job finishes. Returns the previous number. */
export function suspendHolds(count: number): number {
  const previous = suspendedHolds;
  suspendedHolds = count;
  native.keepAlive(holds > count);
  return previous;
}

/** @internal `onResult` runs before any later packet is delivered. */
export function request(header: object, onResult: Receiver, messages?: Buffer): void {
  const number = nextNumber();
  warnOfSecondSqlite(header);
  send({ ...header, request: number }, messages);
  hold(1);
  requests.set(number, (...result) => {
    requests.delete(number);
    hold(-1);
    onResult(...result);
  });
}

/** @internal */
export function finish(job: Header, result: object, messages: Buffer[] = []): void {
  send({ op: "finish", job: job.job, ...result }, Buffer.concat(messages));
  if (suspendedHolds) suspendHolds(0);
}

/** @internal */
export async function fileSource(file: string, name?: string): Promise<Source> {
  return { base64: await fs.promises.readFile(file, "base64"), file, name };
}

/** @internal */
export function configSource(config: object, name?: string): Source {
  return { text: stringify(config, undefined, 1) ?? "", file: "config.json", name };
}

receivers.set("log", ({ level, route, endpoint, text }) => log({ level: LEVELS[level - 1] ?? "error", route, endpoint, text }));
