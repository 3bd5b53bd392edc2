import { type FlagSpec, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../../errors.js';
import { attempt } from '../../../attempt.js';
import type { CommandContext } from '../../../command.js';

/** The two flags that can identify an area. */
export const areaFlags: readonly FlagSpec[] = valueFlags({
  id: 'Id of the area.',
  'peer-datacenter': 'Other datacenter of the area.',
});

/**
 * The area's id, from `-id` or `-peer-datacenter`.
 *
 * @throws AgentError `INVALID_USAGE` if neither or both are given, or `UNEXPECTED_RESPONSE` if no
 * area has that peer datacenter.
 */
export async function areaId({ client, flags }: CommandContext): Promise<string> {
  const id = flags.text('id') || undefined;
  const peer = flags.text('peer-datacenter');
  if ((id === undefined) === (peer === undefined)) {
    const detail = 'Exactly one of -id and -peer-datacenter must be specified';
    throw new AgentError('INVALID_USAGE', detail);
  }
  if (id !== undefined) return id;
  const areas = await attempt('Error looking up area', client.call('GET /v1/operator/area'));
  const area = areas.find((entry) => isSameName(entry.PeerDatacenter, peer));
  if (area !== undefined) return area.ID;
  const peers = areas.map((entry) => entry.PeerDatacenter);
  const hint =
    peers.length === 0
      ? 'this datacenter has no areas: create one with operator area create'
      : `there are areas with ${peers.join(', ')}`;
  throw new AgentError(
    'UNEXPECTED_RESPONSE',
    `No area found with peer datacenter "${peer}"; ${hint}`,
  );
}

/** Compares names of datacenters. Servers store them in lower case, however they were typed. */
function isSameName(name: string, typed = ''): boolean {
  return name.toLowerCase() === typed.trim().toLowerCase();
}
