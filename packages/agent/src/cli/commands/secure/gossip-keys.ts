// Reads and replaces the gossip keys of the pools of the agent's own datacenter.
import type * as api from '@konsul/client/api';
import { randomKey } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { listNames } from '../../../features/agent-findings.js';
import { attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { refuseUnlessForced } from './cut-off.js';

export type Pool = 'lan' | 'wan';

/** The LAN pool with its segments, or the WAN pool, if the datacenter has one. */
export async function ownPools(
  client: CommandContext['client'],
  pool: Pool = 'lan',
): Promise<readonly api.KeyringResponse[]> {
  const query = pool === 'lan' ? { 'local-only': true } : { pool };
  const call = client.call('GET /v1/operator/keyring', { query });
  const pools = await attempt('Error asking for the gossip key', call);
  return pool === 'lan' ? pools.filter(({ WAN }) => !WAN) : pools;
}

/** @throws AgentError if the datacenter has no such pool. */
export async function refuseAbsentPool(
  client: CommandContext['client'],
  pool: Pool,
): Promise<void> {
  if (pool === 'wan' && (await ownPools(client, pool)).length === 0) {
    throw new AgentError('INVALID_USAGE', 'The servers of this datacenter have no WAN pool');
  }
}

/** The key that all members of the pools use. @throws AgentError if they use different ones. */
export function keyInUse(pools: readonly api.KeyringResponse[]): string {
  const keys = new Set(pools.flatMap((pool) => Object.keys(pool.PrimaryKeys ?? {})));
  const [key] = keys;
  if (key !== undefined && keys.size === 1) return key;
  const detail =
    keys.size === 0
      ? 'No member says which gossip key it uses; nothing was written'
      : 'The members use different gossip keys; finish the key rotation with "konsul keyring -use" first';
  throw new AgentError('UNEXPECTED_RESPONSE', detail);
}

/** Refuses while a server would miss a new key, and names the client agents that would. */
export async function refuseFailedServers(context: CommandContext, pool: Pool): Promise<void> {
  await refuseAbsentPool(context.client, pool);
  const pools = await ownPools(context.client, pool);
  const namesIn = (field: 'FailedServers' | 'FailedClients'): string =>
    listNames([...new Set(pools.flatMap((one) => one[field] ?? []))]);
  const [servers, clients] = [namesIn('FailedServers'), namesIn('FailedClients')];
  if (servers !== '') {
    refuseUnlessForced(
      context,
      `These servers of the ${pool.toUpperCase()} pool have failed, and would miss the new key: ${servers}`,
      `First start them, or remove those that are permanently gone with "konsul force-leave -prune ${pool === 'wan' ? '-wan ' : ''}NAME"`,
    );
  }
  if (clients === '') return;
  context.say(
    `These client agents have failed, and miss the new key: ${clients}. Before each starts again, give it the new file, and delete serf/local.keyring in its data directory.`,
  );
}

/** Makes all members of a pool encrypt with a new key. They still accept the former ones. */
export async function useNewKey(context: CommandContext, pool: Pool): Promise<void> {
  const { host, say } = context;
  const key = randomKey(host.rng);
  await change(context, 'POST', { pool, key });
  await change(context, 'PUT', { pool, key });
  say(`==> The ${pool.toUpperCase()} pool encrypts with a new key`);
}

/** Removes every key that is not in use, also those that an interrupted change has left. */
export async function removeOtherKeys(context: CommandContext, pool: Pool): Promise<void> {
  const pools = await ownPools(context.client, pool);
  const keys = new Set(pools.flatMap(({ Keys }) => Object.keys(Keys ?? {})));
  keys.delete(keyInUse(pools));
  for (const key of keys) await change(context, 'DELETE', { pool, key });
  context.say(`==> The ${pool.toUpperCase()} pool accepts no other key`);
}

async function change(
  { client }: CommandContext,
  method: 'POST' | 'PUT' | 'DELETE',
  { pool, key }: { readonly pool: Pool; readonly key: string },
): Promise<void> {
  const call = client.request(`${method} /v1/operator/keyring`, {
    query: { pool },
    body: { Key: key },
  });
  await attempt('Error changing the gossip key; the command may be repeated', call);
}
