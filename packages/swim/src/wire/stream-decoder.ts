import type { RejectReason, StreamDecoder, StreamDecoding, StreamSide } from '../core/codec.js';
import { bufferView } from './buffer-view.js';
import type { CodecLimits } from './codec-limits.js';
import type { Compression } from './compression.js';
import { type CipherKey, unseal } from './encryption.js';
import { checkLabel, LABEL_BYTES_MAX, LABEL_HEADER_BYTES } from './label.js';
import { MESSAGE_TYPE } from './message-types.js';
import type { MsgpackReader } from './msgpack-reader.js';
import { STREAM_VALUE_BYTES_MAX, StreamMessageReader } from './stream-messages.js';

/**
 * Joins the bytes of a stream. A single piece is not copied. The buffer grows with the received bytes, never
 * with a length that a peer announces.
 */
class InputBuffer {
  #buffer: Buffer = Buffer.alloc(0);
  #length = 0;

  get lengthBytes(): number {
    return this.#length;
  }

  /** All bytes so far. */
  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  append(bytes: Uint8Array): void {
    const start = this.#length;
    this.#length += bytes.length;
    if (start === 0) {
      this.#buffer = bufferView(bytes);
      return;
    }
    if (this.#length > this.#buffer.length) {
      const grown = Buffer.allocUnsafeSlow(Math.max(this.#length, start * 2));
      grown.set(this.#buffer.subarray(0, start));
      this.#buffer = grown;
    }
    this.#buffer.set(bytes, start);
  }

  clear(): void {
    this.#buffer = Buffer.alloc(0);
    this.#length = 0;
  }
}

/** The type byte and the length before an encrypted stream message. */
export const STREAM_SEAL_HEADER_BYTES = 5;

const INCOMPLETE: StreamDecoding = { type: 'incomplete' };

/** The parts that all decoders of one codec share. */
export interface StreamDecoderContext {
  readonly reader: MsgpackReader;
  readonly compression: Compression;
  readonly limits: CodecLimits;
  readonly label: Uint8Array;
  readonly isLabelStripped: boolean;
  readonly verifyIncoming: boolean;
  /** Returns the present keys, the primary one first; empty if encryption is off. */
  readonly keys: () => readonly CipherKey[];
  /** Encodes an error message with the codec's own envelopes. */
  readonly encodeError: (text: string) => Uint8Array;
}

/** The steps of decoding: the label, the decision whether the message is encrypted, and the content. */
type Stage = 'label' | 'framing' | 'content' | 'done';

/**
 * Decodes the single message of a stream, however it is split into pieces. Bytes after the message
 * are ignored.
 */
export class MemberlistStreamDecoder implements StreamDecoder {
  readonly #context: StreamDecoderContext;
  readonly #side: StreamSide;
  readonly #input = new InputBuffer();
  readonly #messages: StreamMessageReader;
  #stage: Stage;
  /** Length of the label prefix. */
  #start = 0;
  #stepNodeCount: number | undefined;

  constructor(context: StreamDecoderContext, side: StreamSide) {
    const { reader, limits } = context;
    this.#context = context;
    this.#side = side;
    this.#messages = new StreamMessageReader({ reader, limits, side });
    // Only the dialler sends a label; the answer has none.
    this.#stage = side === 'accepted' ? 'label' : 'framing';
  }

  push(bytes: Uint8Array, stepNodeCount?: number): StreamDecoding {
    if (this.#stage === 'done' || bytes.length === 0) return INCOMPLETE;
    this.#stepNodeCount = stepNodeCount;
    this.#input.append(bytes);
    const decoding = this.#isOverfull() ? this.#reject('too-large') : this.#decode();
    if (decoding !== INCOMPLETE) {
      this.#stage = 'done';
      this.#input.clear();
    }
    return decoding;
  }

  #isOverfull(): boolean {
    const frontBytesMax = LABEL_HEADER_BYTES + LABEL_BYTES_MAX + STREAM_SEAL_HEADER_BYTES;
    return this.#input.lengthBytes > frontBytesMax + this.#context.limits.streamBytesMax;
  }

  #decode(): StreamDecoding {
    if (this.#stage === 'label') {
      const { label, isLabelStripped } = this.#context;
      const check = checkLabel(this.#input.bytes, { label, isStripped: isLabelStripped });
      if (check === 'truncated') return INCOMPLETE;
      if (typeof check === 'string') return this.#reject(check);
      this.#start = check;
      this.#stage = 'framing';
    }
    const bytes = this.#input.bytes.subarray(this.#start);
    if (bytes.length === 0) return INCOMPLETE;
    if (this.#stage === 'framing') {
      if (bytes[0] === MESSAGE_TYPE.encrypt) return this.#sealed(bytes);
      if (this.#context.verifyIncoming && this.#context.keys().length > 0) {
        const text = 'encryption is configured but remote state is not encrypted';
        return this.#reject('not-encrypted', text);
      }
      this.#stage = 'content';
    }
    return this.#content(bytes);
  }

  #sealed(bytes: Buffer): StreamDecoding {
    const { keys, limits, label } = this.#context;
    const installed = keys();
    if (installed.length === 0) {
      const text = 'remote state is encrypted and encryption is not configured';
      return this.#reject('encrypted-without-key', text);
    }
    if (bytes.length < STREAM_SEAL_HEADER_BYTES) return INCOMPLETE;
    const sealedLength = bytes.readUInt32BE(1);
    if (sealedLength > limits.sealedStreamBytesMax) {
      const text = `remote node state is larger than limit (${limits.sealedStreamBytesMax})`;
      return this.#reject('too-large', text);
    }
    const end = STREAM_SEAL_HEADER_BYTES + sealedLength;
    if (bytes.length < end) return INCOMPLETE;
    const plain = unseal(bytes.subarray(STREAM_SEAL_HEADER_BYTES, end), {
      keys: installed,
      associatedData: Buffer.concat([bytes.subarray(0, STREAM_SEAL_HEADER_BYTES), label]),
    });
    if (plain === undefined) {
      return this.#reject('decrypt-failed', 'no installed keys could decrypt the message');
    }
    if (plain.length === 0) return this.#reject('empty');
    const decoding = plain[0] === MESSAGE_TYPE.compress ? this.#content(plain) : this.#whole(plain);
    // The encrypted envelope has arrived in full, so if its content is incomplete, the rest will
    // never come.
    return decoding === INCOMPLETE ? this.#reject('truncated') : decoding;
  }

  #content(bytes: Buffer): StreamDecoding {
    if (bytes[0] !== MESSAGE_TYPE.compress) return this.#message(bytes);
    const { compression, limits } = this.#context;
    const envelope = compression.open(bytes, 0, bytes.length);
    if (envelope.type === 'incomplete') {
      return envelope.headBytes > STREAM_VALUE_BYTES_MAX ? this.#reject('too-large') : INCOMPLETE;
    }
    const expanded =
      envelope.type === 'reject'
        ? envelope.reason
        : compression.expand(envelope.compressed, limits.streamBytesMax);
    if (typeof expanded === 'string') {
      return this.#reject(expanded, 'remote state cannot be decompressed');
    }
    if (expanded.length === 0) return this.#reject('empty');
    return this.#whole(expanded);
  }

  /** Reads the content of an envelope. Only this needs pauses: a bare message is read as it arrives. */
  #whole(bytes: Buffer): StreamDecoding {
    const decoding = this.#message(bytes, this.#stepNodeCount);
    return decoding === INCOMPLETE ? this.#reject('truncated') : decoding;
  }

  #message(bytes: Buffer, stepNodeCount?: number): StreamDecoding {
    const reading = this.#messages.read(bytes, stepNodeCount);
    if (reading === undefined) return INCOMPLETE;
    if (reading === 'paused') return { type: 'incomplete', resume: () => this.#whole(bytes) };
    if (typeof reading === 'string') return this.#reject(reading);
    return { type: 'message', message: reading };
  }

  /**
   * @param text - the explanation that is sent to the peer that opened the stream. If we opened the
   * stream, nothing is sent.
   */
  #reject(reason: RejectReason, text?: string): StreamDecoding {
    return text === undefined || this.#side === 'dialled'
      ? { type: 'reject', reason }
      : { type: 'reject', reason, answer: this.#context.encodeError(text) };
  }
}
