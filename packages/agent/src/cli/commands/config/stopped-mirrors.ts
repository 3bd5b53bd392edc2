import type * as api from '@konsul/client/api';
import { isAgentError } from '../../../errors.js';
import { REGION_KIND } from '../../../features/mesh/config-entries/region-entry.js';
import {
  hasKeyBelow,
  isInside,
  type Region,
  regionOf,
} from '../../../features/operations/regions/region.js';
import { toByteString } from '../../../store/byte-string.js';
import { apiErrorOf } from '../../attempt.js';
import type { CommandClient } from '../../http-client.js';

/** The region is written already, so a datacenter that is down is not worth a longer wait. */
const TIMEOUT_MS = 5000;
/** A datacenter that answers so can have no mirror of this one. */
const WITHOUT_MIRRORS = ['RUNS_CONSUL', 'TENANT', 'CLOSED_TO_TENANTS'];

/**
 * Warns of the copies that a region has stopped. A source does not know its mirrors, so every
 * datacenter is asked for its own.
 */
export async function warnOfStoppedMirrors(
  client: CommandClient,
  name: string,
): Promise<readonly string[]> {
  const asked = client.forLookups({ timeoutMs: TIMEOUT_MS, isLocal: false });
  try {
    const params = { kind: REGION_KIND, name };
    const content = await asked.call('GET /v1/config/:kind/:name', { params });
    const region = regionOf({ ...params, content: { ...content } });
    if (region.keyPrefixes.length === 0) return [];
    const datacenters = await asked.call('GET /v1/catalog/datacenters');
    const lists = await Promise.all(datacenters.map((dc) => mirrorsAt(asked, dc)));
    const unchecked = datacenters.filter((_, at) => lists[at] === undefined);
    return [
      ...datacenters.flatMap((dc, at) => (lists[at] ?? []).flatMap((one) => warn(region, dc, one))),
      ...(unchecked.length === 0 ? [] : [notChecked(unchecked.join(', '))]),
    ];
  } catch (error) {
    if (!isAgentError(error)) throw error;
    return [notChecked('any datacenter')];
  }
}

/** Undefined: they are unknown. */
async function mirrorsAt(
  client: CommandClient,
  dc: string,
): Promise<readonly api.Mirror[] | undefined> {
  try {
    return await client.call('GET /v1/mirror', { query: { dc, overview: true } });
  } catch (error) {
    if (!isAgentError(error)) throw error;
    return WITHOUT_MIRRORS.includes(apiErrorOf(error)?.code ?? '') ? [] : undefined;
  }
}

function warn(region: Region, datacenter: string, { Prefix, Copies }: api.Mirror): string[] {
  const stopped = Copies.filter((copy) => isInside(region, copy.Datacenter));
  if (stopped.length === 0 || !hasKeyBelow(region, toByteString(Prefix))) return [];
  const folders = stopped.map(({ To }) => To).join(', ');
  return [
    `Warning: ${Prefix} has keys of this region, so these copies of it in ${datacenter} stop, and keep all keys that they have: ${folders}. Mirror only folders without such keys.`,
  ];
}

function notChecked(where: string): string {
  return `Note: a mirror of a folder with keys of this region stops. The mirrors were not checked in ${where}.`;
}
