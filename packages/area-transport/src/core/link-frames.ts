import { FRAME_HEADER_BYTES, FrameDecoder, writeFrameLength } from '@konsul/rpc/core/internal';

/** Kinds of frames: the first byte of each frame. */
const ANNOUNCE = 1;
const PACKET = 2;
const PING = 3;
const PONG = 4;

/** Longest text of an endpoint: a host of 255 bytes in brackets, a colon and a port. */
const ENDPOINT_BYTES_MAX = 263;

/** The frames of a link. A kind that this release does not know is decoded as `unknown` and ignored. */
export type LinkFrame =
  /** The address at which the sender receives packets. The first frame on every link. */
  | { readonly type: 'announce'; readonly endpoint: string }
  /** A gossip packet. `bytes` is a copy and does not change when more is received. */
  | { readonly type: 'packet'; readonly bytes: Uint8Array }
  /** Asks the peer for a `pong`, which proves that the peer still reads this link. */
  | { readonly type: 'ping' }
  | { readonly type: 'pong' }
  | { readonly type: 'unknown' };

/** Reasons for cutting a link. */
export type LinkRejectReason = 'frame-too-large' | 'frame-malformed';

/** The first frame of a link. `endpoint` is ASCII, for example `10.0.0.1:8300`. */
export function encodeAnnounce(endpoint: string): Uint8Array {
  const body = Uint8Array.from(endpoint, (character) => character.charCodeAt(0));
  return encode(ANNOUNCE, body);
}

export function encodePacket(bytes: Uint8Array): Uint8Array {
  return encode(PACKET, bytes);
}

export function encodePing(): Uint8Array {
  return encode(PING, EMPTY);
}

export function encodePong(): Uint8Array {
  return encode(PONG, EMPTY);
}

/** Joins several frames into one array, so that they are sent in one write. */
export function joinFrames(frames: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(frames.reduce((sum, frame) => sum + frame.length, 0));
  let at = 0;
  for (const frame of frames) {
    joined.set(frame, at);
    at += frame.length;
  }
  return joined;
}

/**
 * Decodes the frames that a peer sends on a link. Push bytes, then call `next` until it returns undefined.
 */
export class LinkDecoder {
  readonly #decoder: FrameDecoder;
  #rejected: LinkRejectReason | undefined;

  constructor(options: { readonly packetBytesMax: number }) {
    const frameBytesMax = 1 + Math.max(options.packetBytesMax, ENDPOINT_BYTES_MAX);
    this.#decoder = new FrameDecoder({ frameBytesMax });
  }

  /** The reason why decoding has stopped permanently, or undefined while the link is healthy. */
  get rejected(): LinkRejectReason | undefined {
    return this.#rejected ?? this.#decoder.rejected;
  }

  push(bytes: Uint8Array): void {
    this.#decoder.push(bytes);
  }

  /** The next whole frame, or undefined when more bytes are needed or `rejected` is set. */
  next(): LinkFrame | undefined {
    if (this.#rejected !== undefined) return undefined;
    const payload = this.#decoder.next();
    if (payload === undefined) return undefined;
    const frame = decode(payload);
    if (frame === undefined) this.#rejected = 'frame-malformed';
    return frame;
  }
}

function decode(payload: Uint8Array): LinkFrame | undefined {
  switch (payload[0]) {
    case ANNOUNCE:
      return decodeAnnounce(payload.subarray(1));
    case PACKET:
      // Copy the packet. `slice` of a Node buffer is a view, which would keep the whole
      // read of the socket in memory.
      return { type: 'packet', bytes: new Uint8Array(payload.subarray(1)) };
    case PING:
      return { type: 'ping' };
    case PONG:
      return { type: 'pong' };
    case undefined:
      return undefined;
    default:
      return { type: 'unknown' };
  }
}

function decodeAnnounce(body: Uint8Array): LinkFrame | undefined {
  if (body.length === 0 || body.length > ENDPOINT_BYTES_MAX) return undefined;
  let endpoint = '';
  for (const byte of body) {
    if (byte <= 0x20 || byte >= 0x7f) return undefined;
    endpoint += String.fromCharCode(byte);
  }
  return { type: 'announce', endpoint };
}

const EMPTY: Uint8Array = new Uint8Array(0);

function encode(kind: number, body: Uint8Array): Uint8Array {
  const frame = new Uint8Array(FRAME_HEADER_BYTES + 1 + body.length);
  writeFrameLength(frame, 1 + body.length);
  frame[FRAME_HEADER_BYTES] = kind;
  frame.set(body, FRAME_HEADER_BYTES + 1);
  return frame;
}
