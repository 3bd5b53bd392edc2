// Runs a server and a client agent of Konsul and of Consul side by side, with encrypted gossip, and
// prints the CPU time of the idle client agents as JSON. Arguments: the two commands, and a port.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { threadTimesOf } from '../../test/support/load/machine.mjs';
import { ip, isInOwnNetwork } from '../../test/support/processes/separate-network.mjs';
import { bySide, withClusters } from '../agent/consul/clusters.mjs';

const CLIENT = 1;
/** By then the agents have done the work of their start, such as the first trims of the heap. */
const SETTLE_MS = 30_000;
const IDLE_SECONDS = 60;

const usedMs = (cluster) => threadTimesOf(cluster.pid(CLIENT)).allMs;

// Consul runs only in a network without a route, so that it cannot call out.
if (isInOwnNetwork()) {
  ip('link set lo up');
  process.env['CHECKPOINT_DISABLE'] = '1';
  const [ours, peer, port] = process.argv.slice(2);
  const shape = { clientCount: 1, settings: { encrypt: randomBytes(32).toString('base64') } };
  await withClusters({ commands: { ours, peer }, port: Number(port) }, shape, async (clusters) => {
    await sleep(SETTLE_MS);
    const before = await bySide(clusters, usedMs);
    await sleep(IDLE_SECONDS * 1000);
    const perSecond = (cluster, side) => (usedMs(cluster) - before[side]) / IDLE_SECONDS;
    console.log(JSON.stringify(await bySide(clusters, perSecond)));
  });
}
