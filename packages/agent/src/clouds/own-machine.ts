import { Buffer } from 'node:buffer';
import { readFile, stat } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import type { ConnectionOptions } from 'node:tls';
import { decodeText, silentLogger } from '@konsul/runtime';
import { createMachineTrust, type MachineTrust } from '../outgoing/machine-trust.js';
import { findOutgoingRoute } from '../outgoing/outgoing-route.js';
import type { ProxyEnvironment } from '../outgoing/proxy-rule.js';

import type { CloudCall, CloudMachine } from './cloud-client.js';

const BYTES_MAX = 16 * 1024 * 1024;
const REQUEST_MS_MAX = 15_000;
/**
 * The time limit for a metadata service. It is short, because the service answers at once inside
 * its cloud, and never answers outside it.
 */
const METADATA_MS_MAX = 3000;

/** The machine that this process runs on. */
export function ownMachine(env: ProxyEnvironment): CloudMachine {
  const trust = createMachineTrust(env, silentLogger);
  return {
    env,
    async readFile(path) {
      const file = await stat(path);
      if (file.isFile() && file.size <= BYTES_MAX) return decodeText(await readFile(path));
      throw new Error(`${path} is no regular file of at most 16 MiB`);
    },
    async send(call, ended) {
      ended.throwIfAborted();
      const limitMs = call.isMetadata ? METADATA_MS_MAX : REQUEST_MS_MAX;
      const request = new AbortController();
      const abort = (): void => request.abort(ended.reason);
      const late = new Error(`no answer within ${limitMs / 1000} s`);
      const timer = setTimeout(() => request.abort(late), limitMs);
      ended.addEventListener('abort', abort);
      try {
        return await exchange(call, call.isMetadata ? {} : env, trust, request.signal);
      } catch (error) {
        throw request.signal.reason ?? error;
      } finally {
        clearTimeout(timer);
        ended.removeEventListener('abort', abort);
      }
    },
  };
}

async function exchange(
  { url, method, headers, body, tls }: CloudCall,
  env: ProxyEnvironment,
  trust: MachineTrust,
  signal: AbortSignal,
): Promise<{ status: number; text: string }> {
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
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const verb = method ?? (body === undefined ? 'GET' : 'POST');
    const request = route.begin({ method: verb, headers: { ...form, ...headers }, signal });
    request.once('response', resolve).on('error', reject);
    request.once('close', () => reject(new Error('the connection was closed')));
    request.end(body?.toString());
  });
  const parts: Buffer[] = [];
  let length = 0;
  for await (const part of response as AsyncIterable<Buffer>) {
    length += part.length;
    if (length > BYTES_MAX) throw new Error('the answer is above 16 MiB');
    parts.push(part);
  }
  return { status: response.statusCode ?? 0, text: Buffer.concat(parts).toString() };
}
