import { classifyFirstByte } from './first-byte.js';
import { FrameDecoder } from './frame-decoder.js';
import { type HandshakeCodec, type Hello, type HelloRefusal, negotiateVersion } from './hello.js';

/**
 * The longest hello or answer to one, in bytes. It is small, since the peer has not proved its
 * identity yet.
 */
export const HELLO_BYTES_MAX: number = 8 * 1024;

/** Why a connection was closed before a protocol took it over. Each reason has its own counter. */
export type AcceptRejectReason =
  | 'reserved-protocol'
  | 'unknown-first-byte'
  | 'plaintext-refused'
  | 'tls-refused'
  | 'tls-not-configured'
  | 'tls-in-tls'
  | 'tls-failed'
  | 'hello-too-large'
  | 'hello-malformed'
  | 'version-mismatch'
  | 'unknown-protocol'
  | 'wrong-datacenter'
  | 'wrong-certificate'
  | 'no-certificate'
  | 'unexpected-peer'
  | 'handshake-timeout'
  | 'too-many-connections'
  | 'too-many-handshakes'
  | 'closed-early';

/**
 * The result of parsing the first bytes of a connection. `rest` holds the received bytes that were
 * not consumed.
 */
export type AcceptOutcome =
  | { readonly type: 'start-tls'; readonly rest: Uint8Array }
  | {
      readonly type: 'hello';
      readonly hello: Hello;
      readonly version: number;
      readonly rest: Uint8Array;
    }
  /** The connection must be closed; `answer`, if present, tells the peer the reason. */
  | {
      readonly type: 'reject';
      readonly reason: AcceptRejectReason;
      readonly answer?: Uint8Array;
    };

/**
 * This refusal says only that TLS is required, and reveals nothing else to a peer that has not
 * proved its identity.
 */
export const TLS_REFUSAL: HelloRefusal = {
  type: 'refused',
  code: 'TLS_REQUIRED',
  message: 'this is served with TLS only',
};

export interface AcceptHandshakeOptions {
  readonly codec: HandshakeCodec;
  /** True when the bytes come from inside a TLS connection. */
  readonly isInsideTls: boolean;
  /** True when there is a certificate, so that TLS can be started. */
  readonly isTlsAvailable: boolean;
  /** True when connections without TLS are refused. */
  readonly isTlsRequired: boolean;
}

/**
 * Reads the beginning of an accepted connection: one byte that selects TLS or our own protocols,
 * then a hello. Push bytes until there is an outcome, and none afterwards.
 */
export class AcceptHandshake {
  readonly #options: AcceptHandshakeOptions;
  readonly #decoder = new FrameDecoder({ frameBytesMax: HELLO_BYTES_MAX });
  #hasFirstByte = false;

  constructor(options: AcceptHandshakeOptions) {
    this.#options = options;
  }

  push(bytes: Uint8Array): AcceptOutcome | undefined {
    if (this.#hasFirstByte) return this.#onHelloBytes(bytes);
    const first = bytes[0];
    if (first === undefined) return undefined;
    this.#hasFirstByte = true;
    const rest = bytes.subarray(1);
    return this.#onFirstByte(first, rest) ?? this.#onHelloBytes(rest);
  }

  #onFirstByte(byte: number, rest: Uint8Array): AcceptOutcome | undefined {
    const { isInsideTls, isTlsAvailable, isTlsRequired } = this.#options;
    const kind = classifyFirstByte(byte);
    if (kind === 'tls') {
      if (isInsideTls) return { type: 'reject', reason: 'tls-in-tls' };
      if (!isTlsAvailable) return { type: 'reject', reason: 'tls-not-configured' };
      return { type: 'start-tls', rest };
    }
    if (kind === 'reserved') return { type: 'reject', reason: 'reserved-protocol' };
    if (kind === 'unknown') return { type: 'reject', reason: 'unknown-first-byte' };
    if (isTlsRequired && !isInsideTls) {
      const answer = this.#options.codec.encodeHelloAck(TLS_REFUSAL);
      return { type: 'reject', reason: 'plaintext-refused', answer };
    }
    return undefined;
  }

  #onHelloBytes(bytes: Uint8Array): AcceptOutcome | undefined {
    const { codec } = this.#options;
    this.#decoder.push(bytes);
    const payload = this.#decoder.next();
    if (this.#decoder.rejected !== undefined) return { type: 'reject', reason: 'hello-too-large' };
    if (payload === undefined) return undefined;
    const hello = codec.decodeHello(payload);
    if (hello === undefined) return { type: 'reject', reason: 'hello-malformed' };
    const version = negotiateVersion(hello);
    if (version === undefined) {
      const message = `versions ${hello.versionMin} to ${hello.versionMax} are not spoken here`;
      const answer = codec.encodeHelloAck({ type: 'refused', code: 'VERSION_MISMATCH', message });
      return { type: 'reject', reason: 'version-mismatch', answer };
    }
    return { type: 'hello', hello, version, rest: this.#decoder.takeRest() };
  }
}
