import { isSerfError, type KeyOptions, type KeyResult, type Serf } from '@konsul/serf';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { isTenant } from '../../../links/areas/trust.js';
import { type KeyringRequest, type KeyringResult, keyringOperate } from '../endpoints.js';
import { readGivenKey } from './given-key.js';

/** The gossip pools that a server can reach, and the server's datacenter. */
export interface KeyringPools {
  readonly datacenter: string;
  readonly lan: Serf;
  readonly segments: ReadonlyMap<string, Serf>;
  readonly wan: Serf | undefined;
}

/** Makes every member of the chosen pools list or change its keys. */
export async function operateKeyring(
  { datacenter, lan, segments, wan }: KeyringPools,
  request: KeyringRequest,
): Promise<readonly KeyringResult[]> {
  const pools: readonly (readonly [string, Serf])[] = request.isWan
    ? wan === undefined
      ? []
      : [['', wan]]
    : [['', lan], ...segments];
  return await Promise.all(
    pools.map(async ([segment, pool]) => {
      const result = await operate(pool, request);
      const datacenters = request.isWan ? datacentersIn(pool) : [];
      return { isWan: request.isWan, datacenter, segment, datacenters, ...resultOf(result) };
    }),
  );
}

/** The datacenters whose servers take part in a pool's operations. */
function datacentersIn(pool: Serf): readonly string[] {
  const living = pool.members().filter(({ status }) => status === 'alive');
  return [...new Set(living.flatMap(({ tags }) => tags['dc'] ?? []))].sort();
}

async function operate(
  { keys }: Serf,
  { operation, key, relayFactor }: KeyringRequest,
): Promise<KeyResult> {
  const options: KeyOptions = { relayFactor };
  const bytes = readGivenKey(key);
  try {
    switch (operation) {
      case 'list':
        return await keys.list(options);
      case 'install':
        return await keys.install(bytes, options);
      case 'use':
        return await keys.use(bytes, options);
      case 'remove':
        return await keys.remove(bytes, options);
      default:
        throw new RequestError('INVALID', `there is no keyring operation "${operation}"`);
    }
  } catch (error) {
    if (!isSerfError(error)) throw error;
    throw new RequestError('INTERNAL', error.detail, { cause: error });
  }
}

function resultOf(
  result: KeyResult,
): Pick<KeyringResult, 'memberCount' | 'keys' | 'messages' | 'error'> {
  const { memberCount, keys, primaryKeys, messages } = result;
  return {
    memberCount,
    keys: Array.from(keys, ([key, count]) => ({
      key,
      memberCount: count,
      primaryCount: primaryKeys.get(key) ?? 0,
    })),
    messages: Array.from(messages, ([member, text]) => ({ member, text })),
    error: failureOf(result),
  };
}

/**
 * Describes a failed keyring operation with the same error texts as Serf. Returns an empty text if
 * nothing failed.
 */
function failureOf({ errorCount, responseCount, memberCount }: KeyResult): string {
  if (errorCount > 0) return `${errorCount}/${memberCount} nodes reported failure`;
  if (responseCount < memberCount) return `${responseCount}/${memberCount} nodes reported success`;
  return '';
}

/** Lists and changes the keys of all gossip pools that this server reaches. */
export function keyringServer({ context, holder, lan, segments, wan }: ServerParts): ServerModule {
  const pools = { datacenter: context.config.datacenter, lan, segments, wan };
  const answer = (request: KeyringRequest): Promise<readonly KeyringResult[]> => {
    // Gossip would hand the key to every member of the pool. The LAN pools get the same key, so they
    // refuse it, too.
    const inPool = request.operation === 'list' || wan === undefined ? [] : datacentersIn(wan);
    const tenant = inPool.find((name) => isTenant(holder.state, name));
    if (tenant === undefined) return operateKeyring(pools, request);
    const text = `the tenant "${tenant}" is in the WAN pool, whose gossip would give it the key; take its servers out of that pool first`;
    throw new RequestError('INVALID', text);
  };
  return { answers: [bind(keyringOperate, answer)] };
}
