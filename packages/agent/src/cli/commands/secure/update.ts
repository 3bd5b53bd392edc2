import { booleanFlags, listFlags } from '@konsul/runtime/command-line/internal';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { refuse } from './file-options.js';
import {
  keyInUse,
  ownPools,
  type Pool,
  refuseFailedServers,
  removeOtherKeys,
  useNewKey,
} from './gossip-keys.js';
import { type OpenedFile, openFiles } from './operator-files.js';

/** `secure update`: updates a security file. Not a command of Consul, which has no such files. */
export const secureUpdate: CliCommand = {
  usage: '[options] FILE...',
  help: 'Asks the cluster which gossip key its members encrypt with, and writes that key into the given security files. Run it after you have changed the key with "konsul keyring", because new agents cannot join with the old key. The files of one datacenter need an agent of that datacenter; its server file also gets the key of the WAN pool.',
  flags: [
    ...clientFlags,
    ...listFlags({
      'new-key':
        'For the files of one datacenter: gives a pool a new key first, and removes all its other keys afterwards. "lan" is the LAN pool of this datacenter with its segments, "wan" the WAN pool of its servers. May be repeated.',
    }),
    ...booleanFlags({
      force: 'With -new-key: continue although a server has failed, which is then cut off.',
    }),
  ],
  async run(context) {
    const { client, host, say } = context;
    const files = openFiles(host, context.positionals);
    const renewed = poolsToRenew(context, files);
    let pools = await ownPools(client);
    const own = pools[0]?.Datacenter;
    for (const { path, file } of files) {
      if (file.datacenter === undefined || file.datacenter === own) continue;
      refuse(`${path} is for ${file.datacenter}, but the agent is in ${own}; nothing was written`);
    }
    for (const pool of renewed) await refuseFailedServers(context, pool);
    for (const pool of renewed) await useNewKey(context, pool);
    if (renewed.length > 0) pools = await ownPools(client);
    const key = keyInUse(pools);
    const hasWanKey = files.some(({ file }) => file.wan_gossip_key !== undefined);
    const wanPools = hasWanKey ? await ownPools(client, 'wan') : [];
    const wanKey = wanPools.length === 0 ? undefined : keyInUse(wanPools);
    for (const { path, file, change } of files) {
      const wan_gossip_key = file.wan_gossip_key && (wanKey ?? file.wan_gossip_key);
      if (file.gossip_key === key && file.wan_gossip_key === wan_gossip_key) {
        say(`==> ${path} has the gossip key in use`);
        continue;
      }
      await change({ gossip_key: key, ...(wan_gossip_key && { wan_gossip_key }) });
      say(`==> Saved ${path} with the gossip key in use`);
    }
    for (const pool of renewed) await removeOtherKeys(context, pool);
    if (renewed.includes('wan')) {
      say(
        'The server files of the other datacenters in this WAN pool still have the old key. Run "konsul secure update" with each, at an agent of its datacenter.',
      );
    }
    return 0;
  },
};

function poolsToRenew({ flags }: CommandContext, files: readonly OpenedFile[]): readonly Pool[] {
  const pools = [...new Set(flags.list('new-key'))].map((name) =>
    name === 'lan' || name === 'wan'
      ? name
      : refuse(`-new-key must be lan or wan, got ${JSON.stringify(name)}`),
  );
  const shared = files.find(({ file }) => file.format === 1);
  if (pools.length > 0 && shared !== undefined) {
    refuse(`${shared.path} has one key for all pools; change that with "konsul keyring"`);
  }
  if (pools.includes('wan') && files.every(({ file }) => file.role !== 'server')) {
    refuse('-new-key=wan needs the server file, which holds that key');
  }
  return pools;
}
