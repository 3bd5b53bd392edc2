import { ByteReader } from './byte-reader.js';
import type { ByteWriter } from './byte-writer.js';
import { decodeCapabilities, encodeCapabilities, type PeerProtocol } from './capability.js';

/** The purpose of a connection. */
export type ConnectionKind = 'messages' | 'snapshot';

/**
 * The first frame on a connection. The dialling side sends it; the other side may answer with its
 * own.
 */
export interface Hello {
  readonly kind: ConnectionKind;
  readonly clusterId: string;
  readonly group: number;
  /** The sender's identifier. */
  readonly from: string;
  /** The sender's address, so that a receiver that does not know it yet can answer. */
  readonly address: string;
  /**
   * The id of the intended receiver. A different server at the same address refuses the connection.
   */
  readonly to: string;
  readonly protocol: PeerProtocol;
  /** The sender's log. A transport without a group names none. */
  readonly log?: { readonly id: string; readonly hasCaughtUp: boolean } | undefined;
}

/** The largest hello. */
export const helloBytesMax = 4096;

const MAGIC = 0x5446524b; // "KRFT" read as little-endian
const VERSION = 1;
const KINDS: readonly ConnectionKind[] = ['messages', 'snapshot'];

/**
 * Layout: magic (4), version (1), kind (1), group (4), cluster, sender, its address, receiver
 * (text); then lowest and highest version of messages (1 each) and capabilities (4); then, if there is
 * one, the id of the log (text) and whether it has caught up (1).
 */
export function encodeHello(writer: ByteWriter, hello: Hello): void {
  writer.u32(MAGIC);
  writer.u8(VERSION);
  writer.u8(KINDS.indexOf(hello.kind));
  writer.u32(hello.group);
  writer.text16(hello.clusterId);
  writer.text16(hello.from);
  writer.text16(hello.address);
  writer.text16(hello.to);
  const { protocol } = hello;
  writer.u8(protocol.versionMin);
  writer.u8(protocol.versionMax);
  writer.u32(encodeCapabilities(protocol.capabilities));
  if (hello.log === undefined) return;
  writer.text16(hello.log.id);
  writer.u8(Number(hello.log.hasCaughtUp));
}

/** @returns undefined when the bytes are not a hello of a version this code knows. */
export function decodeHello(bytes: Uint8Array): Hello | undefined {
  const reader = new ByteReader(bytes);
  if (reader.u32() !== MAGIC || reader.u8() !== VERSION) return undefined;
  const kind = KINDS[reader.u8()];
  const group = reader.u32();
  const clusterId = reader.text16();
  const from = reader.text16();
  const address = reader.text16();
  const to = reader.text16();
  const protocol = readProtocol(reader);
  if (reader.failed || kind === undefined) return undefined;
  const log = readLog(reader);
  return { kind, clusterId, group, from, address, to, protocol, ...(log && { log }) };
}

function readLog(reader: ByteReader): Hello['log'] {
  const log = { id: reader.text16(), hasCaughtUp: reader.u8() === 1 };
  return reader.failed || log.id === '' ? undefined : log;
}

function readProtocol(reader: ByteReader): PeerProtocol {
  const versionMin = reader.u8();
  const versionMax = reader.u8();
  return { versionMin, versionMax, capabilities: decodeCapabilities(reader.u32()) };
}
