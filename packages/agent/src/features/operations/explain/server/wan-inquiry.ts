import type { ServerParts } from '../../../../cluster/server-module.js';
import { silentAddresses } from '../../../../cluster/silent-addresses.js';
import type { SentCause } from '../messages.js';
import { noteOf } from '../notes.js';

const ADDRESS_COUNT_MAX = 8;

/** Notes the addresses of `retry_join_wan` that have never answered. Other datacenters learn of none. */
export function silentAddressNotes(
  { use }: ServerParts,
  neighbour: string | undefined,
): readonly SentCause[] {
  const silent = neighbour === undefined ? use(silentAddresses).list() : [];
  return silent
    .slice(0, ADDRESS_COUNT_MAX)
    .map(({ address, reason }) => noteOf('wan-address-silent', address, [reason]));
}
