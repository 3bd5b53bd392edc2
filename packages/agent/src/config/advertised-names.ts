import { isIP } from 'node:net';
import { parseEndpoint } from '@konsul/runtime/internal';
import type { ConfigHost } from './config-host.js';
import type { AgentSettings } from './settings.js';

/** The address of a host name, or the reason why it has none. */
export type NameLookup = { readonly address: string } | { readonly problem: string };

/** The lookup results for the host names that an agent advertises, by host name. */
export type NameLookups = ReadonlyMap<string, NameLookup>;

/**
 * Matches a host name: labels of letters, digits, `-` and `_`, of which the last begins with a
 * letter. Any other text is treated as a misspelled IP address.
 */
const HOST_NAME = /^([\w-]+\.)*[a-z][\w-]*\.?$/i;

/**
 * Looks up the host names in advertised addresses. Gossip can only pass IP addresses on, so this
 * happens before the agent starts.
 */
export async function lookUpNames(
  { advertiseAddress, advertiseAddressWan }: AgentSettings,
  host: ConfigHost,
): Promise<NameLookups> {
  const texts = [advertiseAddress, advertiseAddressWan && hostAndPort(advertiseAddressWan).host];
  const names = new Set(texts.filter((text) => text !== undefined && HOST_NAME.test(text)));
  const found = [...names].map(
    async (name): Promise<[string, NameLookup]> => [name as string, await lookUp(name ?? '', host)],
  );
  return new Map(await Promise.all(found));
}

/**
 * Splits an advertised address into host and port; the port is 0 if the text has none. An address
 * includes a port when other machines must dial another port than the agent listens on.
 */
export function hostAndPort(text: string): { readonly host: string; readonly port: number } {
  return parseEndpoint(text, 0) ?? { host: text, port: 0 };
}

async function lookUp(name: string, host: ConfigHost): Promise<NameLookup> {
  let addresses: readonly string[] = [];
  try {
    addresses = (await host.lookup?.(name)) ?? [];
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return { problem: `"${name}" cannot be looked up: ${reason}` };
  }
  const ipv4 = addresses.filter((address) => isIP(address) === 4);
  const [only, ...others] = ipv4.length > 0 ? ipv4 : addresses;
  if (only === undefined) return { problem: `"${name}" has no address` };
  if (others.length === 0) return { address: only };
  const all = [only, ...others].join(', ');
  return { problem: `"${name}" has several addresses (${all}): give that of this machine` };
}
