import { crc32 } from 'node:zlib';
import type { CallLog, SentCall } from './call-log.js';

const CONNECTION_COUNT_MAX = 10_000;

/** A segment that begins a message of HTTP/1. */
export interface HttpSegment extends Pick<SentCall, 'caller' | 'callee' | 'atMs'> {
  /** The hosts and ports of its ends. */
  readonly from: string;
  readonly to: string;
  readonly summary: string;
  readonly bytes: Uint8Array;
}

/** Pairs each response of HTTP/1 with the oldest open request on its connection. */
export class HttpCalls {
  readonly #log: CallLog;
  readonly #waiting = new Map<string, ((hasFailed: boolean) => void)[]>();

  constructor(log: CallLog) {
    this.#log = log;
  }

  /** @returns for a response, a function to call when it arrives. */
  onSent(segment: HttpSegment): (() => void) | undefined {
    const { from, to, summary } = segment;
    const status = Number.parseInt(summary, 10);
    if (Number.isNaN(status)) return void this.#onRequest(segment);
    // Only 101, which changes the protocol, is final among the informational responses.
    if (status < 200 && status !== 101) return undefined;
    const key = `${to} ${from}`;
    const waiting = this.#waiting.get(key);
    const onAnswer = waiting?.shift();
    if (waiting?.length === 0) this.#waiting.delete(key);
    return () => onAnswer?.(status >= 500);
  }

  #onRequest({ caller, callee, atMs, from, to, summary, bytes }: HttpSegment): void {
    const sent = { caller, callee, atMs, name: summary, fingerprint: fingerprintOf(bytes) };
    const key = `${from} ${to}`;
    this.#waiting.set(key, [...(this.#waiting.get(key) ?? []), this.#log.add(sent)]);
    if (this.#waiting.size <= CONNECTION_COUNT_MAX) return;
    const [oldest = ''] = this.#waiting.keys();
    this.#waiting.delete(oldest);
  }
}

/** Covers the first line and the body. Headers may differ in each attempt. */
function fingerprintOf(bytes: Uint8Array): number {
  const request = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const headEnd = request.indexOf('\r\n\r\n');
  const line = request.subarray(0, request.indexOf('\r\n'));
  return crc32(headEnd < 0 ? '' : request.subarray(headEnd), crc32(line));
}
