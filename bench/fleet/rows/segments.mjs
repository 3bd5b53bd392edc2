// A leader at rest, with `--segments` segments of `--members` members each.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { CLIENT, SERVER } from '../../../test/support/load/fleet.mjs';
import { requestJson } from '../../../test/support/load/http-connection.mjs';
import { Crowd } from '../crowd.mjs';
import { watchTurns, withProbedFleet } from '../turns.mjs';

/** Longer than the slowest periodic work, the comparison of all members with the catalogue. */
const REST_MS = 70_000;
const SETTLE_MS = 10_000;
const REGISTER_MS_MAX = 300_000;
const PORT_DISTANCE = 70;
/** Stand-ins cannot refute a suspicion, and gossip about them would outlast the measurement. */
const GOSSIP = {
  probe_interval: '5s',
  probe_timeout: '4s',
  suspicion_mult: 30,
  retransmit_mult: 1,
};

const get = (fleet, agent, path) => requestJson(fleet.cluster.http(agent), 'GET', `/v1/${path}`);

export async function measure(shared) {
  const { command, options } = shared;
  const { Tags: tags } = (await get(shared, CLIENT, 'agent/self')).Member;
  const segments = Array.from({ length: options.segments }, (_, number) => ({
    name: `s${number}`,
    port: options.port + PORT_DISTANCE + number,
  }));
  const own = { ...options, clients: 0, settings: { segments, gossip_lan: GOSSIP } };
  return withProbedFleet({ command, options: own }, async (fleet) => {
    const pools = segments.map(({ name, port }) => {
      const { gossipKey } = fleet;
      const crowd = new Crowd({ gossipKey, tags: { ...tags, segment: name }, prefix: name });
      const exchange = () => crowd.introduce({ address: '127.0.0.1', port }, options.members);
      return { name, crowd, exchange };
    });
    try {
      for (const { name, crowd, exchange } of pools) {
        await crowd.start();
        await exchange();
        await registered(fleet, `${name}-${options.members - 1}`);
      }
      await sleep(SETTLE_MS);
      const size = (options.members * options.segments).toLocaleString('en');
      return { [`a leader at rest, ${size} members in segments`]: await rest(fleet, pools) };
    } finally {
      for (const { crowd } of pools) crowd.close();
    }
  });
}

async function registered(fleet, node) {
  const endAtMs = performance.now() + REGISTER_MS_MAX;
  while (!(await get(fleet, SERVER, `catalog/node/${node}`))) {
    if (performance.now() > endAtMs) throw new Error(`the catalog lacks the node ${node}`);
    await sleep(200);
  }
}

/** Each segment exchanges its state with the leader once, somewhat more often than real ones do. */
async function rest(fleet, pools) {
  const read = (file) => readFileSync(`/proc/${fleet.cluster.pid(SERVER)}/${file}`, 'utf8');
  const usedMs = () => Number.parseInt(read('schedstat'), 10) / 1e6;
  const longestTurn = await watchTurns(fleet, SERVER);
  const [startMs, usedBeforeMs] = [performance.now(), usedMs()];
  for (const { exchange } of pools) await Promise.all([exchange(), sleep(REST_MS / pools.length)]);
  return {
    'core, %': (100 * (usedMs() - usedBeforeMs)) / (performance.now() - startMs),
    'longest turn, ms': await longestTurn(),
    'resident MB': fleet.cluster.use().rssMb,
  };
}
