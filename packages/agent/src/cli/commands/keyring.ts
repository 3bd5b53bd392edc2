import { booleanFlags, valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../errors.js';
import { attempt, refuseMore, view } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand, CommandContext } from '../command.js';
import type { JsonView } from '../json-view.js';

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
    ...booleanFlags({
      list: 'List all keys, and how many members hold each.',
      'list-primary': 'List the keys that members encrypt with.',
      'local-only': 'List the keys of this datacenter alone.',
    }),
    ...valueFlags({
      install: 'Install a key on all members, which can then decrypt with it.',
      use: 'Encrypt with an installed key.',
      remove: 'Remove a key that is not in use.',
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
    const [change] = changes;
    if (change === undefined)
      return await list(context, lists[0] === 'list' ? 'Keys' : 'PrimaryKeys');
    say(`==> ${change.says}`);
    const body = JSON.stringify({ Key: flags.text(change.flag) });
    const call = { method: change.method, path: 'operator/keyring', query: queryOf(context), body };
    await attempt(WORDS, client.sendUntyped(call));
    return 0;
  },
};

async function list(context: CommandContext, field: 'Keys' | 'PrimaryKeys'): Promise<number> {
  const { client, say } = context;
  say('==> Gathering installed encryption keys...');
  const call = { path: 'operator/keyring', query: queryOf(context) };
  const pools = await view(WORDS, client, call);
  const wanCount = pools.items().filter((pool) => pool.field('WAN').isTrue()).length;
  for (const pool of pools.items()) {
    say(`\n${poolName(pool, wanCount)}:`);
    for (const [key, count] of pool.field(field).entries()) {
      say(`  ${key} [${count.text()}/${pool.field('NumNodes').text()}]`);
    }
  }
  return 0;
}

function queryOf({ flags }: CommandContext): Readonly<Record<string, string | undefined>> {
  return {
    'relay-factor': flags.text('relay-factor'),
    'local-only': flags.isOn('local-only') ? 'true' : undefined,
  };
}

function poolName(pool: JsonView, wanCount: number): string {
  const datacenter = pool.field('Datacenter').text();
  if (pool.field('WAN').isTrue()) return wanCount === 1 ? 'WAN' : `${datacenter} (WAN)`;
  const segment = pool.field('Segment').text();
  return `${datacenter} (LAN)${segment === '' ? '' : ` [${segment}]`}`;
}
