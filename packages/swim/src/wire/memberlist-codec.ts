import { crc32 } from 'node:zlib';
import {
  checkOptions,
  nestedOptions,
  type OptionRule,
  type OptionRules,
  option,
} from '@konsul/runtime/internal';
import type {
  EncodePacketOptions,
  EncodeStreamOptions,
  PacketDecoding,
  RejectReason,
  StreamDecoder,
  StreamSide,
  SwimCodec,
} from '../core/codec.js';
import type { PacketMessage, StreamMessage } from '../core/messages.js';
import { refuseOption, SwimError } from '../errors.js';
import { type Keyring, type KeyringSource, keyringOf, keyringRule } from '../keyring.js';
import { bufferView } from './buffer-view.js';
import { type CodecLimits, resolveCodecLimits } from './codec-limits.js';
import { compoundBytes, writeCompound } from './compound.js';
import { Compression, compressedEnvelopeBytesMax } from './compression.js';
import {
  type CipherKey,
  createRandomNonce,
  type EncryptionVersion,
  looksSealed,
  seal,
  sealedBytes,
  sealOverheadBytesMax,
  unseal,
} from './encryption.js';
import { checkLabel, LABEL_BYTES_MAX, labelPrefix } from './label.js';
import { encodePacketMessage } from './message-codec.js';
import { MESSAGE_TYPE } from './message-types.js';
import { MsgpackReader } from './msgpack-reader.js';
import { MsgpackWriter } from './msgpack-writer.js';
import { CHECKSUM_HEADER_BYTES, PacketDecoder } from './packet-decoder.js';
import { pushPullParts } from './push-pull.js';
import {
  MemberlistStreamDecoder,
  STREAM_SEAL_HEADER_BYTES,
  type StreamDecoderContext,
} from './stream-decoder.js';
import { encodeStreamMessage } from './stream-messages.js';

/** The buffers, tables and remembered strings that a codec uses during a call. */
export interface Workspace {
  readonly reader: MsgpackReader;
  readonly writer: MsgpackWriter;
  readonly compression: Compression;
}

let workspace: Workspace | undefined;

/**
 * The workspace that all codecs in this process share. Sharing is safe because each call of a codec
 * ends before the next begins. It takes about 90 KB once instead of per member, and lets members
 * share equal strings.
 */
function sharedWorkspace(): Workspace {
  workspace ??= {
    reader: new MsgpackReader(),
    writer: new MsgpackWriter(),
    compression: new Compression(),
  };
  return workspace;
}

const DEFAULT_PACKET_COMPRESSION_BYTES_MIN = 600;
/**
 * Longer stream messages are not compressed, because compression blocks the whole process; a
 * mebibyte takes about 50 ms.
 */
const STREAM_COMPRESSION_BYTES_MAX = 1024 * 1024;
/**
 * For a message longer than this, a sample of this size is compressed first, to see whether
 * compression pays off.
 */
const SAMPLE_BYTES = 64 * 1024;
/** If the sample does not shrink to this, the rest is not compressed either. */
const SAMPLE_COMPRESSED_BYTES_MAX = SAMPLE_BYTES * 0.9;
const NO_BYTES: Uint8Array = new Uint8Array(0);

/** The format options of one member. All members of a cluster need the same label and keys. */
export interface MemberlistCodecOptions {
  /** The cluster's name, which begins every packet and stream; 0 to 255 bytes of UTF-8. Default none. */
  readonly label?: string;
  /**
   * Set this if another program has already removed the label from incoming data; data that still
   * have a label are then rejected. Our own data are still sent with the label, and encryption
   * authenticates it. Default false.
   */
  readonly skipInboundLabelCheck?: boolean;
  /** The keys for encryption. With an empty `Keyring` nothing is encrypted; its keys may change at any time. */
  readonly keyring?: KeyringSource;
  /**
   * The version of the encryption format. Use 0 only in clusters with memberlist protocol 1.
   * Default 1.
   */
  readonly encryptionVersion?: EncryptionVersion;
  /**
   * Reject incoming data that are not encrypted, if there are keys. Default true. Set it to false while
   * encryption is being introduced.
   */
  readonly verifyIncoming?: boolean;
  /**
   * Encrypt outgoing data, if there are keys. Default true. Set it to false while
   * encryption is being introduced.
   */
  readonly verifyOutgoing?: boolean;
  /**
   * Whether to compress outgoing data. A packet is compressed only if that makes it smaller. Stream
   * messages of up to 64 KiB are always compressed; those of up to 1 MiB only if that makes them
   * smaller. Compressed data from peers are always accepted. Default true.
   */
  readonly compression?: boolean;
  /**
   * Packets below this many bytes are not compressed. Default 600: compression would only cost time, since
   * the packet is one datagram in any case. memberlist tries to compress every packet; use 0 for that.
   */
  readonly packetCompressionBytesMin?: number;
  /** Returns 12 new random bytes for each message. Default: from the operating system. */
  readonly randomNonce?: () => Uint8Array;
  readonly limits?: Partial<CodecLimits>;
}

const RULES: OptionRules<MemberlistCodecOptions> = {
  required: {},
  optional: {
    label: option.rule('a string', (value) => typeof value === 'string'),
    skipInboundLabelCheck: option.flag,
    keyring: keyringRule,
    encryptionVersion: option.integer(0, 1),
    verifyIncoming: option.flag,
    verifyOutgoing: option.flag,
    compression: option.flag,
    packetCompressionBytesMin: option.anything,
    randomNonce: option.callback,
    limits: option.group,
  },
};

/** The validation rule for these options when they are nested in a member's options. */
export const wireRule: OptionRule = nestedOptions(RULES);

/**
 * A codec for the format that memberlist and Serf peers of all releases understand.
 *
 * @throws SwimError INVALID_CONFIG when an option is out of bounds.
 *
 * Source: memberlist 0.2.2 to 0.6 wire format.
 */
export function createMemberlistCodec(options: MemberlistCodecOptions = {}): SwimCodec {
  checkOptions(options, RULES, refuseOption);
  return new MemberlistCodec(options);
}

class MemberlistCodec implements SwimCodec {
  readonly #workspace: Workspace = sharedWorkspace();
  readonly #packets: PacketDecoder;
  readonly #streams: StreamDecoderContext;
  readonly #keyring: Keyring;
  readonly #encryptionVersion: EncryptionVersion;
  readonly #verifyOutgoing: boolean;
  /** The size from which packets are compressed; Infinity if compression is off. */
  readonly #packetCompressionBytesMin: number;
  readonly #isCompressing: boolean;
  readonly #randomNonce: () => Uint8Array;
  readonly #label: Uint8Array;
  readonly #labelPrefix: Uint8Array;

  constructor(options: MemberlistCodecOptions) {
    const { reader, compression } = this.#workspace;
    const limits = resolveCodecLimits(options.limits);
    this.#packets = new PacketDecoder({ reader, compression, limits });
    this.#keyring = keyringOf(options.keyring ?? []);
    this.#encryptionVersion = options.encryptionVersion ?? 1;
    this.#verifyOutgoing = options.verifyOutgoing ?? true;
    this.#isCompressing = options.compression ?? true;
    this.#packetCompressionBytesMin = resolvePacketCompression(options);
    this.#randomNonce = options.randomNonce ?? createRandomNonce();
    this.#label = resolveLabel(options.label ?? '');
    this.#labelPrefix = labelPrefix(this.#label);
    this.#streams = {
      reader,
      compression,
      limits,
      label: this.#label,
      isLabelStripped: options.skipInboundLabelCheck ?? false,
      verifyIncoming: options.verifyIncoming ?? true,
      keys: () => this.#keyring.cipherKeys(),
      encodeError: (text) => this.encodeStream({ type: 'error', text }, { side: 'accepted' }),
    };
  }

  encodeMessage(message: PacketMessage): Uint8Array {
    return encodePacketMessage(this.#workspace.writer, message);
  }

  packetOverheadBytes(): number {
    const sealBytes =
      this.#sealingKey() === undefined ? 0 : sealOverheadBytesMax(this.#encryptionVersion);
    return this.#labelPrefix.length + sealBytes;
  }

  encodePacket(parts: readonly Uint8Array[], options: EncodePacketOptions): Uint8Array {
    // Leave space for the outer envelopes in front, so that a packet without encryption is not copied.
    const prefix = this.#labelPrefix;
    const contentStart = prefix.length + (options.checksum ? CHECKSUM_HEADER_BYTES : 0);
    const packet = this.#packetContent(parts, contentStart);
    if (options.checksum) {
      packet[prefix.length] = MESSAGE_TYPE.checksum;
      packet.writeUInt32BE(crc32(packet.subarray(contentStart)), prefix.length + 1);
    }
    const key = this.#sealingKey();
    if (key === undefined) {
      packet.set(prefix, 0);
      return packet;
    }
    const sealed = seal(packet.subarray(prefix.length), {
      key,
      version: this.#encryptionVersion,
      nonce: this.#randomNonce(),
      associatedData: this.#label,
      headroomBytes: prefix.length,
    });
    sealed.set(prefix, 0);
    return sealed;
  }

  decodePacket(bytes: Uint8Array): PacketDecoding {
    if (bytes.length === 0) return rejected('empty');
    const { label, isLabelStripped, verifyIncoming } = this.#streams;
    const check = checkLabel(bytes, { label, isStripped: isLabelStripped });
    if (typeof check === 'string') return rejected(check);
    const packet = bufferView(bytes);
    const content = check === 0 ? packet : packet.subarray(check);
    const keys = this.#keyring.cipherKeys();
    if (keys.length === 0) return this.#packets.decode(content);
    const plain = unseal(content, { keys, associatedData: label });
    if (plain !== undefined) return this.#packets.decode(plain);
    if (!verifyIncoming) return this.#packets.decode(content);
    return rejected(looksSealed(content) ? 'decrypt-failed' : 'not-encrypted');
  }

  encodeStream(message: StreamMessage, options: EncodeStreamOptions): Uint8Array {
    return this.#inEnvelopes(encodeStreamMessage(this.#workspace.writer, message), options);
  }

  *encodeStreamInSteps(
    message: StreamMessage,
    options: EncodeStreamOptions & { readonly stepNodeCount: number },
  ): Generator<undefined, Uint8Array, undefined> {
    const { stepNodeCount } = options;
    if (message.type !== 'push-pull' || message.nodes.length <= stepNodeCount)
      return this.encodeStream(message, options);
    const parts: Uint8Array[] = [];
    for (const part of pushPullParts(this.#workspace.writer, message, stepNodeCount)) {
      parts.push(part);
      yield;
    }
    return this.#inEnvelopes(Buffer.concat(parts), options);
  }

  #inEnvelopes(plain: Uint8Array, { side }: EncodeStreamOptions): Uint8Array {
    const prefix = side === 'dialled' ? this.#labelPrefix : NO_BYTES;
    const content = this.#isCompressing ? this.#compressed(plain) : plain;
    const key = this.#sealingKey();
    if (key === undefined) return prefix.length === 0 ? content : Buffer.concat([prefix, content]);
    const header = Buffer.allocUnsafe(STREAM_SEAL_HEADER_BYTES);
    header[0] = MESSAGE_TYPE.encrypt;
    header.writeUInt32BE(sealedBytes(this.#encryptionVersion, content.length), 1);
    const sealed = seal(content, {
      key,
      version: this.#encryptionVersion,
      nonce: this.#randomNonce(),
      associatedData: Buffer.concat([header, this.#label]),
      headroomBytes: prefix.length + header.length,
    });
    sealed.set(prefix, 0);
    sealed.set(header, prefix.length);
    return sealed;
  }

  streamBytesMax(): number {
    const { sealedStreamBytesMax, streamBytesMax } = this.#streams.limits;
    const isSealed = this.#sealingKey() !== undefined;
    return isSealed ? Math.min(sealedStreamBytesMax, streamBytesMax) : streamBytesMax;
  }

  createStreamDecoder(side: StreamSide): StreamDecoder {
    return new MemberlistStreamDecoder(this.#streams, side);
  }

  /** The parts of a packet as a compound, compressed if that helps, with `headroomBytes` free in front. */
  #packetContent(parts: readonly Uint8Array[], headroomBytes: number): Buffer {
    const plainBytes = compoundBytes(parts);
    const packet = Buffer.allocUnsafe(headroomBytes + plainBytes);
    writeCompound(packet, headroomBytes, parts);
    if (plainBytes < this.#packetCompressionBytesMin) return packet;
    const plain = packet.subarray(headroomBytes);
    const envelope = this.#workspace.compression.compress(plain, plainBytes - 1);
    if (envelope === undefined) return packet;
    packet.set(envelope, headroomBytes);
    return packet.subarray(0, headroomBytes + envelope.length);
  }

  /**
   * Compresses a stream message. A short one is compressed even if it becomes larger, as memberlist
   * does. Unlike in memberlist, a long one stays uncompressed if compression would take long or
   * save little.
   */
  #compressed(plain: Uint8Array): Uint8Array {
    const { compression } = this.#workspace;
    const { length } = plain;
    if (length > STREAM_COMPRESSION_BYTES_MAX) return plain;
    if (length <= SAMPLE_BYTES) {
      return compression.compress(plain, compressedEnvelopeBytesMax(length)) ?? plain;
    }
    const sample = plain.subarray(0, SAMPLE_BYTES);
    if (compression.compress(sample, SAMPLE_COMPRESSED_BYTES_MAX) === undefined) return plain;
    return compression.compress(plain, length - 1) ?? plain;
  }

  #sealingKey(): CipherKey | undefined {
    return this.#verifyOutgoing ? this.#keyring.cipherKeys()[0] : undefined;
  }
}

function rejected(reason: RejectReason): PacketDecoding {
  return { messages: [], rejects: [reason] };
}

function resolveLabel(label: string): Uint8Array {
  const bytes = Buffer.from(label);
  if (bytes.length > LABEL_BYTES_MAX) {
    throw new SwimError(
      'INVALID_CONFIG',
      `label must have at most ${LABEL_BYTES_MAX} bytes, not ${bytes.length}`,
    );
  }
  return bytes;
}

function resolvePacketCompression(options: MemberlistCodecOptions): number {
  if (options.compression === false) return Number.POSITIVE_INFINITY;
  const bytesMin = options.packetCompressionBytesMin ?? DEFAULT_PACKET_COMPRESSION_BYTES_MIN;
  if (!Number.isInteger(bytesMin) || bytesMin < 0) {
    throw new SwimError(
      'INVALID_CONFIG',
      `packetCompressionBytesMin must be an integer of 0 or more, not ${bytesMin}`,
    );
  }
  return bytesMin;
}
