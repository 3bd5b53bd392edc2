import type { DemoStep } from '../demo-model.js';
import { formatSeconds } from '../screen.js';
import { CURRENCY_KEY } from '../shop.js';
import type { DemoStage } from '../stage.js';
import { parseTable } from '../table-text.js';
import type { DemoNode } from '../topology.js';
import { clientOf, type DemoDatacenter, demoNodes, serversOf } from '../tour-topology.js';

const FEDERATE = ['datacenter', 'federate', '-primary=dc1', '-yes'];

/** Links the datacenters by a network area, and federates them. */
export const federateStep: DemoStep<DemoStage> = {
  title: 'The datacenters form a federation',
  explanation: [
    'An area links two datacenters. In a federation, every datacenter has a copy of the keys below',
    'global/. One of them, the primary, puts all writes to these keys in order.',
  ],
  expectation: 'dc1 is the primary, and dc2 has the same global data',
  agents: demoNodes,
  async run(stage) {
    const [target] = serversOf('dc2').map((server) => stage.cluster.places(server));
    const join = `-retry-join=${target?.address}:${target?.ports.server}`;
    await stage.prepare('dc2', 'operator', 'area', 'create', '-peer-datacenter=dc1');
    await untilAllSee(stage, serversOf('dc2'));
    await stage.prepare('dc1', 'operator', 'area', 'create', '-peer-datacenter=dc2', join);
    await untilAllSee(stage, [...serversOf('dc1'), ...serversOf('dc2')]);
    await stage.prepare('dc1', ...FEDERATE);
    await stage.prepare('dc2', ...FEDERATE);
    return { holds: await untilLevel(stage, 'dc2'), saw: 'dc2 has not caught up' };
  },
};

/** Kills the primary datacenter, promotes the other one, and starts the first again. */
export const promotionStep: DemoStep<DemoStage> = {
  title: 'Global data survives the loss of its primary',
  explanation: ['All servers of dc1 are killed. One command promotes dc2: it becomes the primary.'],
  expectation: 'dc2 kept the key and took a write; dc1 caught up by itself when it returned',
  agents: demoNodes,
  async run(stage) {
    const { clock, screen } = stage;
    await stage.konsul('dc1', 'kv', 'put', CURRENCY_KEY, 'USD');
    // Replication is asynchronous, so a write in the last moment before the loss could be missing.
    await stage.untilPrinted('dc2', ['kv', 'get', CURRENCY_KEY], 'USD');
    await stage.kill(serversOf('dc1'), 'every server of dc1');
    const killedAtMs = clock.nowMs();
    const kept = await stage.konsul('dc2', 'kv', 'get', CURRENCY_KEY);
    await stage.prepare('dc2', 'datacenter', 'promote', '-yes');
    const put = await stage.konsul('dc2', 'kv', 'put', CURRENCY_KEY, 'EUR');
    const took = formatSeconds(clock.nowMs() - killedAtMs);
    if (put.exitCode !== 0) return { holds: false, saw: put.text };
    screen.line(screen.colors.bold(`Global keys were written again ${took} after the loss.`));
    await stage.restart(serversOf('dc1'));
    const hasReturned = await untilLevel(stage, 'dc1');
    await stage.untilPrinted('dc1', ['kv', 'get', CURRENCY_KEY], 'EUR');
    const { text } = await stage.konsul('dc1', 'kv', 'get', CURRENCY_KEY);
    const holds = kept.text === 'USD' && hasReturned && text === 'EUR';
    return { holds, saw: `${kept.text} in dc2, then ${text} in dc1` };
  },
};

/** Waits until each of the servers sees all of them alive in the area. Rejects if one does not. */
async function untilAllSee(stage: DemoStage, servers: readonly DemoNode[]): Promise<void> {
  for (const server of servers) {
    const isComplete = await stage.until(async () => {
      const { text } = await stage.ask(server, 'operator', 'area', 'members');
      const alive = parseTable(text).filter((member) => member['Status'] === 'alive');
      return alive.length === servers.length || undefined;
    });
    if (isComplete !== true) throw new Error(`the area is not complete on ${server.label}`);
  }
}

/**
 * Waits until a datacenter is a secondary with the same data as the primary.
 * @returns whether it was in time.
 */
async function untilLevel(stage: DemoStage, datacenter: DemoDatacenter): Promise<boolean> {
  const isLevel = await stage.until(async () => {
    const { text } = await stage.ask(clientOf(datacenter), 'datacenter', 'list');
    const row = parseTable(text).find((each) => each['Datacenter'] === datacenter);
    return (row?.['Role'] === 'secondary' && row['State'] === 'level') || undefined;
  });
  return isLevel === true;
}
