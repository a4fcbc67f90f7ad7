// The functions of native.cpp.
import { createRequire } from "node:module";

interface Native {
  open(options: string, receiver: (header: string, messages: Buffer) => void): void;
  close(): void;
  send(header: string, messages: Buffer): string;
  keepAlive(keeps: boolean): void;
  metadataEntries(block: Buffer): string[];
  editMetadata(block: Buffer, changes: (string | null)[]): Buffer;
  idBytes(text: string): Buffer;
}

export const native = createRequire(__filename)("../native/mqbridge.node") as Native;
