import type * as api from '@konsul/client/api';
import type { DemoStep } from '../demo-model.js';
import { formatSeconds } from '../screen.js';
import { CURRENCY_KEY } from '../shop.js';
import type { DemoStage } from '../stage.js';
import { parseTable } from '../table-text.js';
import type { DemoNode } from '../topology.js';
import { clientOf, type DemoDatacenter, demoNodes, serversOf, WITNESS } from '../tour-topology.js';

const FEDERATE = ['datacenter', 'federate', '-primary=dc1', '-yes'];

/** Links the datacenters by network areas, and federates them. */
export const federateStep: DemoStep<DemoStage> = {
  title: 'The datacenters form a federation',
  explanation: [
    'An area links two datacenters. In a federation, every datacenter has a copy of the keys below',
    'global/. One of them, the primary, puts all writes to these keys in order.',
  ],
  expectation: 'dc1 is the primary, the others have the same global data, and all three vote',
  agents: demoNodes,
  async run(stage) {
    await link(stage, 'dc1', 'dc2', stage.prepare.bind(stage));
    // The other two areas take the same commands, so they are not shown.
    const quietly: Run = async (agent, ...argv) => {
      const { exitCode, text } = await stage.ask(stage.nodeOf(agent), ...argv);
      if (exitCode !== 0) throw new Error(text);
    };
    await Promise.all((['dc1', 'dc2'] as const).map((name) => link(stage, name, WITNESS, quietly)));
    stage.screen.line(`The same commands link dc1 and dc2 with ${WITNESS}.`);
    for (const name of ['dc1', 'dc2', WITNESS]) await stage.prepare(name, ...FEDERATE);
    const isVoting = await stage.until(async () => {
      const { text } = await stage.ask(clientOf('dc1'), 'datacenter', 'list');
      return text.includes('survive the loss of 1 datacenter') || undefined;
    });
    const holds = isVoting === true && (await untilLevel(stage, 'dc2'));
    return { holds, saw: 'dc2 has not caught up, or not all datacenters vote' };
  },
};

/** Kills the primary datacenter, writes at the elected one, and waits for the role to return. */
export const promotionStep: DemoStep<DemoStage> = {
  title: 'Global data survives the loss of its primary',
  explanation: [
    'All servers of dc1 are killed. Nobody steps in: dc2 and the witness elect a new primary.',
    'dc1 stays the home datacenter, and gets the role back once it is stable.',
  ],
  expectation: 'dc2 kept the key and became the primary; dc1 caught up, and got the role back',
  agents: demoNodes,
  async run(stage) {
    const { clock, screen } = stage;
    await stage.prepare('dc1', 'kv', 'put', '-durable', CURRENCY_KEY, 'USD');
    await stage.kill(serversOf('dc1'), 'every server of dc1');
    const killedAtMs = clock.nowMs();
    await untilPrimary(stage, 'dc2');
    const kept = await stage.konsul('dc2', 'kv', 'get', CURRENCY_KEY);
    await stage.prepare('dc2', 'kv', 'put', CURRENCY_KEY, 'EUR');
    const took = formatSeconds(clock.nowMs() - killedAtMs);
    screen.line(screen.colors.bold(`Global keys were written again ${took} after the loss.`));
    await stage.restart(serversOf('dc1'));
    const hasReturned = await untilPrimary(stage, 'dc1');
    await stage.untilPrinted('dc1', ['kv', 'get', CURRENCY_KEY], 'EUR');
    const { text } = await stage.konsul('dc1', 'kv', 'get', CURRENCY_KEY);
    const holds = kept.text === 'USD' && hasReturned && text === 'EUR';
    return { holds, saw: `${kept.text} in dc2, then ${text} in dc1` };
  },
};

type Run = DemoStage['prepare'];
type Linked = Parameters<typeof serversOf>[0];

/** Creates an area in two datacenters, and waits until all their servers see each other in it. */
async function link(stage: DemoStage, near: Linked, far: Linked, run: Run): Promise<void> {
  const [target] = serversOf(far).map((server) => stage.cluster.places(server));
  const join = `-retry-join=${target?.address}:${target?.ports.server}`;
  await run(far, 'operator', 'area', 'create', `-peer-datacenter=${near}`);
  await untilAllSee(stage, serversOf(far), [near]);
  await run(near, 'operator', 'area', 'create', `-peer-datacenter=${far}`, join);
  await untilAllSee(stage, [...serversOf(near), ...serversOf(far)], [near, far]);
}

/** Waits until each of the servers sees all of them alive in their area. Rejects if one does not. */
async function untilAllSee(
  stage: DemoStage,
  servers: readonly DemoNode[],
  ends: readonly string[],
): Promise<void> {
  for (const server of servers) {
    const peer = `-peer-datacenter=${ends.find((name) => name !== server.datacenter)}`;
    const isComplete = await stage.until(async () => {
      const { text } = await stage.ask(server, 'operator', 'area', 'members', peer);
      const alive = parseTable(text).filter((member) => member['Status'] === 'alive');
      return alive.length === servers.length || undefined;
    });
    if (isComplete !== true) throw new Error(`the area is not complete on ${server.label}`);
  }
}

/** Waits until a datacenter accepts global writes. @returns whether it was in time. */
async function untilPrimary(stage: DemoStage, datacenter: DemoDatacenter): Promise<boolean> {
  const isOpen = await stage.until(async () => {
    const { status, text } = await stage.http(clientOf(datacenter), '/v1/operator/federation');
    const isAnswered = status === 200;
    return (isAnswered && (JSON.parse(text) as api.FederationStatus).State === 'open') || undefined;
  });
  return isOpen === true;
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
