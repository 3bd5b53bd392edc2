import { Buffer } from 'node:buffer';
import { type IncomingMessage, STATUS_CODES } from 'node:http';
import { pipeline, type Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { OutputTail } from '../outgoing/program-output.js';
import type { ProbeResult } from './probe.js';

const TOO_MANY_REQUESTS = 429;
/** Maximum number of bytes of a body that are read, after decompression. */
const BODY_BYTES_MAX = 16 * 1024 * 1024;

/** The answer with which an HTTP check passes. */
export interface HttpExpectation {
  /** Absent or empty: 200 to 299. */
  readonly expectedStatuses?: readonly number[];
  /** Absent or empty: any body. */
  readonly expectedText?: string;
  /** How many bytes to keep from the end of an answer. */
  readonly outputBytesMax: number;
  /** Whether the output holds only the status code. The body is then not read. Default false. */
  readonly hidesAnswer?: boolean | undefined;
}

/** Judges an answer: passing if it is as expected, else warning on 429, and critical otherwise. */
export async function resultOf(
  label: string,
  response: IncomingMessage,
  { expectedStatuses = [], expectedText = '', outputBytesMax, hidesAnswer }: HttpExpectation,
): Promise<ProbeResult> {
  const tail = new OutputTail(outputBytesMax);
  if (hidesAnswer) response.destroy();
  const end = hidesAnswer
    ? 'broken'
    : await readBody(bodyOf(response), tail, Buffer.from(expectedText));
  const { statusCode = 0, statusMessage } = response;
  const phrase = statusMessage || (STATUS_CODES[statusCode] ?? '');
  const result = (status: ProbeResult['status'], reason?: string): ProbeResult => ({
    status,
    output: hidesAnswer
      ? `HTTP status ${statusCode}`
      : `${label}: ${statusCode} ${phrase}${reason ? ` (${reason})` : ''} Output: ${tail.text()}`,
  });
  const failing = statusCode === TOO_MANY_REQUESTS ? 'warning' : 'critical';
  if (expectedStatuses.length === 0) {
    if (statusCode < 200 || statusCode > 299) return result(failing);
  } else if (!expectedStatuses.includes(statusCode)) {
    return result(failing, `expected status ${expectedStatuses.join(' or ')}`);
  }
  if (expectedText === '' || end === 'found') return result('passing');
  const searched = {
    whole: 'the body',
    long: `the first ${BODY_BYTES_MAX} bytes of the body`,
    broken: 'the body, which broke off or did not end in time',
  }[end];
  return result('critical', `${JSON.stringify(expectedText)} is not in ${searched}`);
}

function bodyOf(response: IncomingMessage): Readable {
  const isPacked = response.headers['content-encoding']?.toLowerCase() === 'gzip';
  // The reader of the last stream gets the errors.
  return isPacked ? pipeline(response, createGunzip(), () => undefined) : response;
}

/** Reads until the body ends or `wanted` is found. An empty `wanted` is never found. */
async function readBody(
  body: AsyncIterable<Buffer>,
  tail: OutputTail,
  wanted: Buffer,
): Promise<'found' | 'whole' | 'long' | 'broken'> {
  let recent = Buffer.alloc(0);
  try {
    for await (const chunk of body) {
      tail.add(chunk);
      if (wanted.length > 0) {
        recent = Buffer.concat([recent.subarray(-wanted.length), chunk]);
        if (recent.includes(wanted)) return 'found';
      }
      if (tail.totalBytes > BODY_BYTES_MAX) return 'long';
    }
    return 'whole';
  } catch {
    // The status is known already, and the body may be an endless stream.
    return 'broken';
  }
}
