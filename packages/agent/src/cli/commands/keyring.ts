import type * as api from '@konsul/client/api';
import type { CallOptions } from '@konsul/client/fetch';
import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../errors.js';
import { attempt, refuseMore, unchecked } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand, CommandContext } from '../command.js';
import { formatFlag, sayJson, wantsJson } from '../json-output.js';
import { sortedEntries } from '../sorted-entries.js';
import { refuseAbsentPool } from './secure/gossip-keys.js';

const WORDS = 'error';

/** The operations that need a key, one for each flag. */
const CHANGES = [
  { flag: 'install', method: 'POST', says: 'Installing new gossip encryption key...' },
  { flag: 'use', method: 'PUT', says: 'Changing primary gossip encryption key...' },
  { flag: 'remove', method: 'DELETE', says: 'Removing gossip encryption key...' },
] as const;

/** `keyring`. Source: Consul's command of that name. */
export const keyring: CliCommand = {
  usage: '[options]',
  help: 'Lists or changes the keys that encrypt gossip, in the WAN pools, the LAN pools and the segments of all known datacenters.',
  flags: [
    ...clientFlags,
    ...formatFlag,
    ...booleanFlags({
      list: 'List all keys, and how many members hold each.',
      'list-primary': 'List the keys that members encrypt with.',
      'local-only': 'List the keys of this datacenter alone.',
      force: 'With -use or -remove: continue even if that cuts members off.',
    }),
    ...valueFlags({
      install: 'Install a key on all members, which can then decrypt with it.',
      use: 'Encrypt with an installed key.',
      remove: 'Remove a key that is not in use.',
      pool: 'Only one pool of this datacenter: "lan" with its segments, or "wan".',
      'relay-factor':
        'Number of other members that also relay each answer, in case packets are lost: 0 to 5.',
    }),
  ],
  async run(context) {
    const { client, flags, positionals, say } = context;
    refuseMore(positionals, 0);
    const changes = CHANGES.filter(({ flag }) => flags.text(flag) !== undefined);
    const lists = ['list', 'list-primary'].filter((flag) => flags.isOn(flag));
    if (changes.length + lists.length !== 1) {
      const detail = 'One of -list, -list-primary, -install, -use and -remove must be given';
      throw new AgentError('INVALID_USAGE', detail);
    }
    await checkPool(context);
    const [change] = changes;
    if (change === undefined)
      return await list(context, lists[0] === 'list' ? 'Keys' : 'PrimaryKeys');
    if (wantsJson(flags))
      throw new AgentError('INVALID_USAGE', '-format=json is for -list and -list-primary');
    say(`==> ${change.says}`);
    const call = client.request(`${change.method} /v1/operator/keyring`, {
      query: { ...queryOf(context), ...(flags.isOn('force') && { force: true }) },
      body: { Key: flags.text(change.flag) ?? '' },
    });
    await attempt(WORDS, call);
    return 0;
  },
};

/** Refuses a `-pool` with which the operation would reach all pools, or none. */
async function checkPool({ client, flags }: CommandContext): Promise<void> {
  const pool = flags.text('pool');
  if (pool === undefined) return;
  if (pool !== 'lan' && pool !== 'wan') {
    throw new AgentError('INVALID_USAGE', `-pool must be lan or wan, got ${JSON.stringify(pool)}`);
  }
  await refuseAbsentPool(client, pool);
}

async function list(context: CommandContext, field: 'Keys' | 'PrimaryKeys'): Promise<number> {
  const { client, flags, say } = context;
  const isJson = wantsJson(flags);
  if (!isJson) say('==> Gathering installed encryption keys...');
  const call = client.call('GET /v1/operator/keyring', { query: queryOf(context) });
  const pools = await attempt(WORDS, call);
  if (isJson) return sayJson(say, pools);
  const wanCount = pools.filter((pool) => pool.WAN).length;
  for (const pool of pools) {
    say(`\n${poolName(pool, wanCount)}:`);
    for (const [key, count] of sortedEntries(pool[field])) {
      say(`  ${key} [${count}/${pool.NumNodes}]`);
    }
  }
  return 0;
}

function queryOf({ flags }: CommandContext): CallOptions<'GET /v1/operator/keyring'>['query'] {
  return {
    'relay-factor': unchecked(flags.text('relay-factor')),
    'local-only': flags.isOn('local-only'),
    pool: unchecked(flags.text('pool')),
  };
}

function poolName(pool: api.KeyringResponse, wanCount: number): string {
  const datacenter = pool.Datacenter;
  if (pool.WAN) return wanCount === 1 ? 'WAN' : `${datacenter} (WAN)`;
  const segment = pool.Segment;
  return `${datacenter} (LAN)${segment === '' ? '' : ` [${segment}]`}`;
}
