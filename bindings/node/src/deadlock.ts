// Fails routes that wait for the reader of a `memory` channel when the program has nothing left that could read it.
// Only Node knows whether a timer or a socket can still run JavaScript. So routes that stand still stop keeping the process alive,
// and the event `beforeExit` then shows that nothing else does.
import { isMainThread } from "node:worker_threads";
import { suspendHolds } from "./runtime";

/** @internal A running route whose output waits for the reader of a channel. It has one hold. */
export interface ChannelWriter {
  channel: string;
  /** A text that changes with each progress, or undefined if the route has no messages that could be waiting for the reader. */
  progress(): string | undefined;
  fail(cause: string): void;
}

const CHECK_INTERVAL_MS = 500;

const writers = new Map<ChannelWriter, string | undefined>(); // with the progress at the last check
let timer: NodeJS.Timeout | undefined;

function check(): void {
  let waiting = 0;
  for (const [writer, before] of writers) {
    const now = writer.progress();
    if (now !== undefined && now === before) ++waiting;
    writers.set(writer, now);
  }
  suspendHolds(waiting);
}

function failWriters(): void {
  if (suspendHolds(0) === 0) return;
  for (const writer of writers.keys()) {
    writer.fail(
      `its output waits until a reader commits the messages in the memory channel "${writer.channel}", but the program has nothing ` +
        "left to run. Poll and commit while the route runs, or set ack: false on the output, which was the default of earlier releases",
    );
  }
}

/** @internal Returns the function that ends the watch. In a worker, nothing is watched, because the main thread may be the reader. */
export function watchWriter(writer: ChannelWriter): () => void {
  if (!isMainThread) return () => undefined;
  if (writers.size === 0) {
    timer = setInterval(check, CHECK_INTERVAL_MS).unref();
    process.on("beforeExit", failWriters);
  }
  writers.set(writer, undefined);
  return () => {
    writers.delete(writer);
    if (writers.size > 0) return;
    clearInterval(timer);
    process.off("beforeExit", failWriters);
  };
}
