import {
  isSerfError,
  type KeyOptions,
  type KeyResult,
  type Serf,
  tallyOf,
} from '@konsul/serf/internal';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import { RequestError } from '../../../../request/request-error.js';
import { listNames } from '../../../agent-findings.js';
import { isTenant } from '../../../links/areas/trust.js';
import { type KeyringRequest, type KeyringResult, keyringOperate } from '../endpoints.js';
import { readGivenKey } from './given-key.js';
import { orderProblem } from './key-order.js';

/** The gossip pools that a server can reach, and the server's datacenter. */
export interface KeyringPools {
  readonly datacenter: string;
  readonly lan: Serf;
  readonly segments: ReadonlyMap<string, Serf>;
  readonly wan: Serf | undefined;
}

type Outcome = Pick<KeyringResult, 'memberCount' | 'keys' | 'messages' | 'error'>;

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
  const placeOf = (segment: string, pool: Serf): Omit<KeyringResult, keyof Outcome> => ({
    isWan: request.isWan,
    datacenter,
    segment,
    datacenters: request.isWan ? datacentersIn(pool) : [],
    ...failedIn(pool),
  });
  const error = await problemOf(
    pools.map(([, pool]) => pool),
    request,
  );
  if (error !== undefined) {
    const refusal = { memberCount: 0, keys: [], messages: [], error };
    return pools.slice(0, 1).map(([segment, pool]) => ({ ...placeOf(segment, pool), ...refusal }));
  }
  return await Promise.all(
    pools.map(async ([segment, pool]) => {
      const result = await operate(pool, request);
      return { ...placeOf(segment, pool), ...resultOf(result) };
    }),
  );
}

/** Asks all members for their keys before a step that needs them to have taken the one before. */
async function problemOf(
  pools: readonly Serf[],
  request: KeyringRequest,
): Promise<string | undefined> {
  const { operation, isForced } = request;
  if (isForced || (operation !== 'use' && operation !== 'remove')) return undefined;
  const key = Buffer.from(readGivenKey(request.key)).toString('base64');
  const listings = pools.map((pool) => operate(pool, { ...request, operation: 'list' }));
  return orderProblem(operation, key, await Promise.all(listings));
}

function failedIn(pool: Serf): Pick<KeyringResult, 'failedServers' | 'failedClients'> {
  const failed = pool.members().filter(({ status }) => status === 'failed');
  const namesOf = (isServer: boolean): readonly string[] =>
    failed
      .filter(({ tags }) => (decodeServerTags(tags) !== undefined) === isServer)
      .map(({ name }) => name)
      .sort();
  return { failedServers: namesOf(true), failedClients: namesOf(false) };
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
        return await tallyOf(keys.install(bytes, options));
      case 'use':
        return await tallyOf(keys.use(bytes, options));
      case 'remove':
        return await tallyOf(keys.remove(bytes, options));
      default:
        throw new RequestError('INVALID', `there is no keyring operation "${operation}"`);
    }
  } catch (error) {
    if (!isSerfError(error)) throw error;
    throw new RequestError('INTERNAL', error.detail, { cause: error });
  }
}

function resultOf(result: KeyResult): Outcome {
  const { memberCount, keys, primaryKeys, messages, silentMembers } = result;
  const error = failureOf(result);
  const silence = { member: listNames([...silentMembers].sort()), text: 'no answer' };
  return {
    memberCount,
    keys: Array.from(keys, ([key, count]) => ({
      key,
      memberCount: count,
      primaryCount: primaryKeys.get(key) ?? 0,
    })),
    messages: [
      ...Array.from(messages, ([member, text]) => ({ member, text })),
      ...(error !== '' && silentMembers.size > 0 ? [silence] : []),
    ],
    error,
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
