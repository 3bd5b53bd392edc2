import { Resolver } from 'node:dns/promises';
import { formatEndpoint, parseEndpoint } from '@konsul/runtime/internal';
import type { JoinParameters } from '../config/join-query.js';
import { type CloudClient, jsonOf } from './cloud-client.js';

/**
 * Finds all addresses of a name in DNS. For a name that begins with an underscore, such as
 * `_serf._tcp.example.com`, it looks up SRV records, which include ports.
 */
export async function findInDns(
  { name = '', server }: JoinParameters,
  { signal }: CloudClient,
): Promise<readonly string[]> {
  const resolver = new Resolver({ timeout: 2000, tries: 2 });
  if (server !== undefined) resolver.setServers([server]);
  signal.throwIfAborted();
  signal.addEventListener('abort', () => resolver.cancel());
  const addressesOf = (host: string) => anyOf([resolver.resolve4(host), resolver.resolve6(host)]);
  if (!name.startsWith('_')) return await addressesOf(name);
  const records = await resolver.resolveSrv(name);
  return await anyOf(
    records.map(async ({ name: target, port }) =>
      (await addressesOf(target)).map((host) => formatEndpoint({ host, port })),
    ),
  );
}

/** Finds the targets and ports of the SRV records of a service in a domain. */
export function findInSrv(
  { service, proto = 'tcp', domain, server }: JoinParameters,
  client: CloudClient,
): Promise<readonly string[]> {
  return findInDns({ name: `_${service}._${proto}.${domain}`, server }, client);
}

/**
 * Concatenates the results of the lookups that succeeded. Rejects with the first error if a lookup
 * failed and the others found nothing.
 */
async function anyOf(lists: readonly Promise<string[]>[]): Promise<string[]> {
  const results = await Promise.allSettled(lists);
  const found = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  const failed = results.find((result) => result.status === 'rejected');
  if (found.length === 0 && failed !== undefined) throw failed.reason;
  return found;
}

/** Reads addresses from a file: a JSON list, or words between spaces, commas or semicolons, with `#` for comments. */
export async function findInFile(
  { path = '' }: JoinParameters,
  client: CloudClient,
): Promise<readonly string[]> {
  const text = await client.file(path);
  // A leading bracket alone does not mean JSON: a plain list may begin with an IPv6 address in
  // brackets.
  const words = /^\s*\[\s*["\]]/.test(text)
    ? jsonOf<readonly unknown[]>(text, path).map(String)
    : text.replace(/#.*/g, '').split(/[\s,;]+/);
  const addresses = words.map((word) => word.trim()).filter((word) => word !== '');
  const wrong = addresses.findIndex(
    (word) => !/^[\w.:%[\]-]+$/.test(word) || !parseEndpoint(word, 0),
  );
  if (wrong >= 0)
    throw new Error(`entry ${wrong + 1} of ${path} is not an address such as 10.0.0.1:8301`);
  return addresses;
}
