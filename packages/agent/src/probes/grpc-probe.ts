import type { ClientHttp2Session, IncomingHttpHeaders } from 'node:http2';
import { type Endpoint, formatEndpoint } from '@konsul/runtime/internal';
import { closedError, withHttp2Session } from './http2-session.js';
import type { Probe, ProbeResult, ResolveTarget } from './probe.js';
import type { ProbeTls } from './probe-tls.js';

const METHOD_PATH = '/grpc.health.v1.Health/Check';
const SERVING = 1;
/** Maximum length of an answer. Real ones have a few bytes. */
const ANSWER_BYTES_MAX = 1024;
/** Length of the prefix before each message: a flag and four bytes of length. */
const PREFIX_BYTES = 5;

const statusNames = ['UNKNOWN', 'SERVING', 'NOT_SERVING', 'SERVICE_UNKNOWN'];

/** The gRPC server and service that a check tests. */
export interface GrpcTarget {
  readonly endpoint: Endpoint;
  /** The service; empty: the whole server. */
  readonly service: string;
  /** The TLS settings. Undefined for an unencrypted connection. */
  readonly tls: ProbeTls | undefined;
  readonly resolve?: ResolveTarget | undefined;
}

/**
 * Asks a gRPC server for the health of a service: passing if the answer is SERVING.
 *
 * Source: gRPC health checking protocol, and the protocol of gRPC over HTTP/2.
 */
export function createGrpcProbe({ endpoint, service, tls, resolve }: GrpcTarget): Probe {
  const name = service === '' ? formatEndpoint(endpoint) : `${formatEndpoint(endpoint)}/${service}`;
  return (signal) =>
    withHttp2Session(
      { target: endpoint, tls, signal, resolve },
      async (session): Promise<ProbeResult> => {
        const status = await askHealth(session, endpoint, healthRequest(service));
        if (status === SERVING) return { status: 'passing', output: `gRPC check ${name}: success` };
        const word = statusNames[status] ?? String(status);
        return { status: 'critical', output: `gRPC ${name} serving status: ${word}` };
      },
    );
}

/** Sends the request. @returns the number of the health status. */
function askHealth(
  session: ClientHttp2Session,
  endpoint: Endpoint,
  body: Uint8Array,
): Promise<number> {
  return new Promise((resolve, reject) => {
    const stream = session.request({
      ':method': 'POST',
      // Node's own value lacks the brackets of an IPv6 address.
      ':authority': formatEndpoint(endpoint),
      ':path': METHOD_PATH,
      'content-type': 'application/grpc',
      te: 'trailers',
    });
    const chunks: Uint8Array[] = [];
    let answerBytes = 0;
    let hasAnswered = false;
    let refusal: string | undefined;
    const takeStatus = (headers: IncomingHttpHeaders): void => {
      hasAnswered = true;
      refusal ??= refusalOf(headers);
    };
    stream.on('response', takeStatus);
    stream.on('trailers', takeStatus);
    stream.on('data', (chunk: Uint8Array) => {
      chunks.push(chunk);
      answerBytes += chunk.length;
      if (answerBytes > ANSWER_BYTES_MAX) stream.destroy(new Error('health answer is too long'));
    });
    stream.on('error', reject);
    // The trailers after the answer say whether the call has failed.
    stream.once('close', () => {
      if (!hasAnswered) reject(closedError(formatEndpoint(endpoint)));
      else if (refusal === undefined) resolve(healthStatus(joined(chunks, answerBytes)));
      else reject(new Error(refusal));
    });
    stream.end(body);
  });
}

function refusalOf(headers: IncomingHttpHeaders): string | undefined {
  const httpStatus = headers[':status'];
  if (httpStatus !== undefined && Number(httpStatus) !== 200) return `HTTP status ${httpStatus}`;
  const grpcStatus = headers['grpc-status'];
  if (grpcStatus === undefined || grpcStatus === '0') return undefined;
  const message = headers['grpc-message'];
  return `rpc error: code = ${String(grpcStatus)} desc = ${String(message ?? '')}`;
}

/** The request: a length, then a message with the service as field 1. */
function healthRequest(service: string): Uint8Array {
  const name = new TextEncoder().encode(service);
  const message = name.length === 0 ? new Uint8Array(0) : field(name);
  const framed = new Uint8Array(PREFIX_BYTES + message.length);
  new DataView(framed.buffer).setUint32(1, message.length);
  framed.set(message, PREFIX_BYTES);
  return framed;
}

function field(value: Uint8Array): Uint8Array {
  const length: number[] = [];
  for (let rest = value.length; ; rest >>>= 7) {
    length.push(rest > 0x7f ? (rest & 0x7f) | 0x80 : rest);
    if (rest <= 0x7f) break;
  }
  return Uint8Array.of(0x0a, ...length, ...value);
}

/** The health status, field 1 of the answer; 0 if it is missing. */
function healthStatus(answer: Uint8Array): number {
  const message = answer.subarray(PREFIX_BYTES);
  return message[0] === 0x08 ? (message[1] ?? 0) : 0;
}

function joined(chunks: readonly Uint8Array[], lengthBytes: number): Uint8Array {
  const all = new Uint8Array(lengthBytes);
  let at = 0;
  for (const chunk of chunks) {
    all.set(chunk, at);
    at += chunk.length;
  }
  return all;
}
