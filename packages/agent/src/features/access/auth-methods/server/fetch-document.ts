import { Buffer } from 'node:buffer';
import type { IncomingMessage } from 'node:http';
import type { ConnectionOptions } from 'node:tls';
import { trustAnchors } from '@konsul/runtime/internal';
import type { MachineTrust } from '../../../../outgoing/machine-trust.js';
import { findOutgoingRoute } from '../../../../outgoing/outgoing-route.js';
import type { ProxyEnvironment } from '../../../../outgoing/proxy-rule.js';

const TIMEOUT_MS = 10_000;
const BODY_BYTES_MAX = 1_048_576;
const REDIRECT_COUNT_MAX = 3;

/** A request for a JSON document on another server. */
export interface DocumentCall {
  readonly url: string;
  /**
   * The CA certificates to verify the server with, in PEM. If it is empty, those that the machine
   * trusts are used.
   */
  readonly caCert: string;
  /**
   * The token to send to that server. A request with a token follows no redirects, so that no other
   * server gets the token.
   */
  readonly bearerToken?: string;
  /** The body, sent as JSON; absent: the request has no body. */
  readonly body?: unknown;
}

/** Fetches a JSON document. Rejects with a {@link DocumentError}. */
export type FetchDocument = (call: DocumentCall) => Promise<unknown>;

/** The error if a document could not be fetched. The proof of the login may still be valid. */
export class DocumentError extends Error {
  override readonly name = 'DocumentError';
  /** The HTTP status of the answer; 0: there was none. */
  readonly status: number;

  constructor(message: string, status = 0, options?: { readonly cause: unknown }) {
    super(message, options);
    this.status = status;
  }
}

/** The parts of the agent that are needed to fetch documents. */
export interface FetchWorld {
  /** Environment variables that may name a proxy. */
  readonly env: ProxyEnvironment;
  /** The certificates that verify servers if a request brings none. */
  readonly trust: MachineTrust;
}

/** Fetches documents by HTTP, with a limit of 10 s and 1 MiB. */
export function createFetchDocument(world: FetchWorld): FetchDocument {
  return (call) => fetchDocument(call, world);
}

async function fetchDocument(call: DocumentCall, world: FetchWorld): Promise<unknown> {
  // One time limit for all steps, redirects included.
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  let url = new URL(call.url);
  for (let redirectCount = 0; ; redirectCount += 1) {
    try {
      const response = await exchange(url, call, { ...world, signal });
      const next = call.bearerToken === undefined ? redirectOf(url, response) : undefined;
      if (next === undefined) return await documentOf(url, response);
      response.destroy();
      if (redirectCount === REDIRECT_COUNT_MAX) {
        throw new DocumentError(`${call.url}: stopped after ${REDIRECT_COUNT_MAX} redirects`);
      }
      url = next;
    } catch (cause) {
      if (cause instanceof DocumentError) throw cause;
      const reason = signal.aborted
        ? `no answer within ${TIMEOUT_MS} ms`
        : cause instanceof Error
          ? cause.message
          : String(cause);
      throw new DocumentError(`${url.href}: ${reason}`, 0, { cause });
    }
  }
}

async function exchange(
  url: URL,
  { caCert, bearerToken, body }: DocumentCall,
  { env, trust, signal }: FetchWorld & { readonly signal: AbortSignal },
): Promise<IncomingMessage> {
  const sent = body === undefined ? undefined : Buffer.from(JSON.stringify(body));
  const options = {
    method: sent === undefined ? 'GET' : 'POST',
    headers: {
      // Accept `application/jwk-set+json` too, since Kubernetes serves its keys only with that
      // media type.
      accept: 'application/json, application/jwk-set+json',
      ...(bearerToken === undefined ? {} : { authorization: `Bearer ${bearerToken}` }),
      ...(sent === undefined
        ? {}
        : { 'content-type': 'application/json', 'content-length': String(sent.length) }),
    },
    signal,
  };
  const trusted = async (): Promise<ConnectionOptions> => ({ secureContext: await trust() });
  const isTrustNeeded = caCert === '' && url.protocol === 'https:';
  const tls = isTrustNeeded ? await trusted() : { ca: trustAnchors(caCert) };
  const route = await findOutgoingRoute(url, { env, tls, proxyTls: trusted, signal });
  return await new Promise((resolve, reject) => {
    const request = route.begin(options);
    request.once('response', resolve);
    // Keep this listener after the answer: a late error would otherwise end the process. The
    // promise is settled by then and ignores it.
    request.on('error', reject);
    request.once('close', () => reject(new Error('the connection was closed')));
    request.end(sent);
  });
}

/**
 * The target of a redirect, or undefined if the response is not a redirect. Throws a DocumentError
 * for a redirect from https to http.
 */
function redirectOf(from: URL, { statusCode = 0, headers }: IncomingMessage): URL | undefined {
  const isRedirect = [301, 302, 303, 307, 308].includes(statusCode);
  if (!isRedirect || headers.location === undefined) return undefined;
  const url = new URL(headers.location, from);
  const isAsSafe = url.protocol === 'https:' || url.protocol === from.protocol;
  if (isAsSafe) return url;
  throw new DocumentError(`${from.href}: leads to ${url.href}, which is not protected`, statusCode);
}

async function documentOf({ href }: URL, response: IncomingMessage): Promise<unknown> {
  const { statusCode = 0 } = response;
  if (statusCode < 200 || statusCode > 299) {
    response.destroy();
    throw new DocumentError(`${href}: answered ${statusCode}`, statusCode);
  }
  const chunks: Uint8Array[] = [];
  let byteCount = 0;
  for await (const chunk of response) {
    byteCount += (chunk as Uint8Array).length;
    if (byteCount > BODY_BYTES_MAX) {
      throw new DocumentError(`${href}: answered more than ${BODY_BYTES_MAX} bytes`, statusCode);
    }
    chunks.push(chunk as Uint8Array);
  }
  try {
    return JSON.parse(Buffer.concat(chunks).toString('utf8'));
  } catch (cause) {
    throw new DocumentError(`${href}: answered no JSON`, statusCode, { cause });
  }
}
