import { readNames } from '../calls/option-names.js';
import type { HttpRequest, HttpResponse, Transport } from '../calls/transport.js';
import { ApiError } from '../errors.js';

export interface FetchTransportOptions {
  /** The URL to which `/v1/...` is appended, such as `https://konsul.example`. */
  readonly address: string;
  /** The token, or a function that gives it for each call; empty for none. */
  readonly token?: string | (() => string | Promise<string>);
  /** Default: the global `fetch`. */
  readonly fetch?: typeof fetch;
}

const NAMES = {
  call: 'fetchTransport',
  known: ['address', 'token', 'fetch'],
  aliases: { agent: 'address' },
};

/** Finds `.` and `..` between slashes, also escaped. `fetch` removes them, and would so name another key. */
const DOTS = /^[^?]*\/(?:\.|%2e){1,2}(?:[/?]|$)/i;

/** Sends requests with `fetch`. `timeoutMs` limits the whole call here, not only a silence. */
export function fetchTransport(given: FetchTransportOptions): Transport {
  const options = readNames(given, NAMES);
  const base = options.address.replace(/\/+$/, '');
  return async (request) => {
    const { method, target, body, signal, timeoutMs } = request;
    if (DOTS.test(target)) {
      throw new ApiError(
        'INVALID_ARGUMENT',
        'fetch cannot send a path with . or .. between slashes',
      );
    }
    const token =
      request.token ??
      (typeof options.token === 'function' ? await options.token() : options.token) ??
      '';
    const limit = timeoutMs === undefined ? undefined : AbortSignal.timeout(timeoutMs);
    const init = {
      method,
      // Browsers would otherwise write answers to their disk, the secrets of tokens included.
      cache: 'no-store' as const,
      headers: { ...request.headers, ...(token === '' ? {} : { 'X-Consul-Token': token }) },
      body: (body ?? null) as string | null,
      signal: signal && limit ? AbortSignal.any([signal, limit]) : (signal ?? limit ?? null),
    };
    checkHeaders(init.headers);
    const unreachable = (cause: Error): never => {
      signal?.throwIfAborted();
      const reason = limit?.aborted ? 'no answer in time' : cause.message;
      throw new ApiError('UNREACHABLE', `the agent at ${base} does not answer: ${reason}`, {
        cause,
      });
    };
    const response = await (options.fetch ?? fetch)(base + target, init).catch(unreachable);
    return await readResponse(response, request, unreachable);
  };
}

function checkHeaders(headers: Record<string, string>): void {
  try {
    new Headers(headers);
  } catch {
    // This error is not passed on as a cause, since it quotes the token.
    throw new ApiError('INVALID_ARGUMENT', 'the token or a header cannot be sent');
  }
}

async function readResponse(
  response: Response,
  { onData }: HttpRequest,
  unreachable: (cause: Error) => never,
): Promise<HttpResponse> {
  const { status } = response;
  const headers: Record<string, string> = {};
  response.headers.forEach((value, name) => {
    headers[name] = value;
  });
  if (status !== 200 || onData === undefined || response.body === null) {
    return {
      status,
      headers,
      body: new Uint8Array(await response.arrayBuffer().catch(unreachable)),
    };
  }
  const reader = response.body.getReader();
  try {
    for (;;) {
      const part = await reader.read().catch(unreachable);
      if (part.done) return { status, headers, body: new Uint8Array() };
      onData(part.value);
    }
  } finally {
    reader.cancel().catch(() => undefined);
  }
}
