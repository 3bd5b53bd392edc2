import { Buffer } from 'node:buffer';
import { readFile, stat } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import type { ConnectionOptions } from 'node:tls';
import { decodeText, silentLogger } from '@konsul/runtime/internal';
import { createMachineTrust, type MachineTrust } from '../outgoing/machine-trust.js';
import { findOutgoingRoute } from '../outgoing/outgoing-route.js';
import type { ProxyEnvironment } from '../outgoing/proxy-rule.js';

import type { CloudCall, CloudMachine } from './cloud-client.js';

const BYTES_MAX = 16 * 1024 * 1024;
export const REQUEST_MS_MAX = 15_000;
/**
 * The time limit for a metadata service. It is short, because the service answers at once inside
 * its cloud, and never answers outside it.
 */
const METADATA_MS_MAX = 3000;

/** A machine that can also read an answer while it arrives. */
export interface StreamingMachine extends CloudMachine {
  /** Sends a request and passes the response to `read`. The limits also apply to the reading. */
  readonly stream: <Result>(
    call: CloudCall,
    limits: { readonly signal: AbortSignal; readonly limitMs: number },
    read: (response: IncomingMessage) => Promise<Result>,
  ) => Promise<Result>;
}

/** The machine that this process runs on. */
export function ownMachine(env: ProxyEnvironment): StreamingMachine {
  const trust = createMachineTrust(env, silentLogger);
  const stream: StreamingMachine['stream'] = async (call, { signal: ended, limitMs }, read) => {
    ended.throwIfAborted();
    const request = new AbortController();
    const abort = (): void => request.abort(ended.reason);
    const late = (): Error => new Error(`no answer within ${limitMs / 1000} s`);
    const timer = setTimeout(() => request.abort(late()), limitMs);
    ended.addEventListener('abort', abort);
    let response: IncomingMessage | undefined;
    try {
      response = await exchange(call, call.isMetadata ? {} : env, trust, request.signal);
      return await read(response);
    } catch (error) {
      throw request.signal.reason ?? error;
    } finally {
      response?.destroy();
      clearTimeout(timer);
      ended.removeEventListener('abort', abort);
    }
  };
  return {
    env,
    async readFile(path) {
      const file = await stat(path);
      if (file.isFile() && file.size <= BYTES_MAX) return decodeText(await readFile(path));
      throw new Error(`${path} is not a regular file of at most 16 MiB`);
    },
    stream,
    send: (call, signal) =>
      stream(
        call,
        { signal, limitMs: call.isMetadata ? METADATA_MS_MAX : REQUEST_MS_MAX },
        wholeOf,
      ),
  };
}

async function exchange(
  { url, method, headers, body, tls }: CloudCall,
  env: ProxyEnvironment,
  trust: MachineTrust,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const trusted = async (): Promise<ConnectionOptions> => ({ secureContext: await trust() });
  const ofHost = url.startsWith('https:')
    ? { ...(!tls?.ca && !tls?.cert && (await trusted())), ...tls }
    : {};
  const route = await findOutgoingRoute(new URL(url), {
    env,
    signal,
    tls: ofHost,
    proxyTls: trusted,
  });
  const form = body instanceof URLSearchParams && {
    'Content-Type': 'application/x-www-form-urlencoded',
  };
  return await new Promise<IncomingMessage>((resolve, reject) => {
    const verb = method ?? (body === undefined ? 'GET' : 'POST');
    const request = route.begin({ method: verb, headers: { ...form, ...headers }, signal });
    request.once('response', resolve).on('error', reject);
    request.once('close', () => reject(new Error('the connection was closed')));
    request.end(body?.toString());
  });
}

/** Reads an answer of at most 16 MiB. */
export async function wholeOf(
  response: IncomingMessage,
): Promise<{ status: number; text: string }> {
  const parts: Buffer[] = [];
  let length = 0;
  for await (const part of response as AsyncIterable<Buffer>) {
    length += part.length;
    if (length > BYTES_MAX) throw new Error('the answer is above 16 MiB');
    parts.push(part);
  }
  return { status: response.statusCode ?? 0, text: Buffer.concat(parts).toString() };
}
