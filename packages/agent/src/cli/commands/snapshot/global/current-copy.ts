import { AgentError } from '../../../../errors.js';
import { HELD_INDEX_HEADER } from '../../../../features/global/federation/acl-replication.js';
import { attempt } from '../../../attempt.js';
import type { CommandContext } from '../../../command.js';

const PAUSE_MS = 500;
const PAUSES_MAX = 10;
const UNKNOWN =
  "This datacenter's copy of the global data may be out of date, so nothing was compared";

/**
 * Waits until the datacenter holds every global write that the primary has now. A comparison with an
 * older copy would take deleted entries for present ones. @throws AgentError with the reason.
 */
export function requireCurrentCopy(context: CommandContext): Promise<void> {
  return attempt(UNKNOWN, catchUp(context));
}

async function catchUp({ client, host }: CommandContext): Promise<void> {
  // With automatic failover, a consistent read also finds out whether the primary still is one.
  // Every token may read this entry.
  const params = { kind: 'proxy-defaults', name: 'global' };
  await client.find('GET /v1/config/:kind/:name', { params, query: { consistent: true } });

  let own = await client.call('GET /v1/acl/replication');
  if (!own.Enabled) return;
  const primary = own.SourceDatacenter;
  const asking = client.request('GET /v1/acl/replication', { query: { dc: primary } });
  const answer = await attempt(`the primary ${primary} cannot be asked`, asking);
  if (answer.json().Enabled) throw refusal(`${primary} has given up the role of the primary`);
  // Agents of release 0.3 do not send the header, which leaves only the state of the replication.
  const wantedIndex = Number(answer.headers[HELD_INDEX_HEADER.toLowerCase()] ?? 0);
  for (let pauses = 0; !own.Running || own.ReplicatedIndex < wantedIndex; pauses += 1) {
    if (pauses === PAUSES_MAX) {
      throw refusal(`it lacks writes of the primary; try again, or add -datacenter=${primary}`);
    }
    await host.pause(PAUSE_MS);
    own = await client.call('GET /v1/acl/replication');
  }
}

function refusal(reason: string): AgentError {
  return new AgentError('UNEXPECTED_RESPONSE', reason);
}
