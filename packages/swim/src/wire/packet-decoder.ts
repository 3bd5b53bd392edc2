import { crc32 } from 'node:zlib';
import type { PacketDecoding, RejectReason } from '../core/codec.js';
import type { PacketMessage } from '../core/messages.js';
import type { CodecLimits } from './codec-limits.js';
import { readCompound } from './compound.js';
import type { Compression } from './compression.js';
import { decodePacketMessage } from './message-codec.js';
import { MESSAGE_TYPE } from './message-types.js';
import type { MsgpackReader } from './msgpack-reader.js';

/** The type byte and the checksum before a packet's content. */
export const CHECKSUM_HEADER_BYTES = 5;

const NO_REJECTS: readonly RejectReason[] = [];

/** The parts that a packet decoder shares with its codec. */
export interface PacketDecoderOptions {
  readonly reader: MsgpackReader;
  readonly compression: Compression;
  readonly limits: CodecLimits;
}

/** Decodes packets without label and encryption: checksum, compression, compounds, messages. */
export class PacketDecoder {
  readonly #options: PacketDecoderOptions;
  #messages: PacketMessage[] = [];
  /**
   * The reject reasons of the current packet. The array is created at the first reject, since
   * nearly all packets have none.
   */
  #rejects: RejectReason[] | undefined;
  #expandableBytes = 0;

  constructor(options: PacketDecoderOptions) {
    this.#options = options;
  }

  decode(packet: Buffer): PacketDecoding {
    this.#messages = [];
    this.#rejects = undefined;
    this.#expandableBytes = this.#options.limits.packetExpandedBytesMax;
    if (packet[0] === MESSAGE_TYPE.checksum) this.#checked(packet);
    else this.#content(packet, { start: 0, end: packet.length, depth: 0 });
    return { messages: this.#messages, rejects: this.#rejects ?? NO_REJECTS };
  }

  #reject(reason: RejectReason): void {
    this.#rejects ??= [];
    this.#rejects.push(reason);
  }

  #checked(packet: Buffer): void {
    const start = CHECKSUM_HEADER_BYTES;
    if (packet.length < start) this.#reject('truncated');
    else if (crc32(packet.subarray(start)) !== packet.readUInt32BE(1)) {
      this.#reject('checksum-mismatch');
    } else this.#content(packet, { start, end: packet.length, depth: 0 });
  }

  #content(bytes: Buffer, span: Span): void {
    if (span.start >= span.end) {
      this.#reject('empty');
      return;
    }
    const type = bytes[span.start];
    if (type === MESSAGE_TYPE.compound) this.#compound(bytes, span);
    else if (type === MESSAGE_TYPE.compress) this.#compressed(bytes, span);
    else {
      const decoded = decodePacketMessage(this.#options.reader, bytes, span);
      if (typeof decoded === 'string') this.#reject(decoded);
      else this.#messages.push(decoded);
    }
  }

  #compound(bytes: Buffer, { start, end, depth }: Span): void {
    if (depth >= this.#options.limits.packetDepthMax) {
      this.#reject('too-deep');
      return;
    }
    const reading = readCompound(bytes, start, end);
    if (reading === undefined) {
      this.#reject('truncated');
      return;
    }
    const { offsets, missingCount } = reading;
    for (let index = 1; index < offsets.length; index += 1) {
      if (this.#isFull()) return;
      const partStart = offsets[index - 1] as number;
      this.#content(bytes, { start: partStart, end: offsets[index] as number, depth: depth + 1 });
    }
    for (let count = 0; count < missingCount && !this.#isFull(); count += 1) {
      this.#reject('truncated');
    }
  }

  /**
   * Whether the packet has reached its limit of messages. The first call at the limit adds one
   * `too-large` reject.
   */
  #isFull(): boolean {
    const count = this.#messages.length + (this.#rejects?.length ?? 0);
    const countMax = this.#options.limits.packetMessageCountMax;
    if (count === countMax) this.#reject('too-large');
    return count >= countMax;
  }

  #compressed(bytes: Buffer, { start, end, depth }: Span): void {
    const { compression, limits } = this.#options;
    if (depth >= limits.packetDepthMax) {
      this.#reject('too-deep');
      return;
    }
    const opened = compression.open(bytes, start, end);
    if (opened.type !== 'content') {
      this.#reject(opened.type === 'reject' ? opened.reason : 'truncated');
      return;
    }
    const content = compression.expand(opened.compressed, this.#expandableBytes);
    if (typeof content === 'string') {
      // The failed part may have been decompressed nearly up to the limit, so allow no further
      // decompression in this packet.
      this.#expandableBytes = 0;
      this.#reject(content);
      return;
    }
    this.#expandableBytes -= content.length;
    this.#content(content, { start: 0, end: content.length, depth: depth + 1 });
  }
}

interface Span {
  readonly start: number;
  readonly end: number;
  readonly depth: number;
}
