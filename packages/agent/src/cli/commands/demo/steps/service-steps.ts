import type { DemoStep } from '../demo-model.js';
import { dig, namesPort } from '../requests.js';
import { shopIn } from '../shop.js';
import type { DemoStage } from '../stage.js';
import { clientOf } from '../tour-topology.js';

/** Finds the shop by its global name, before and after the near one crashes. */
export const globalNameStep: DemoStep<DemoStage> = {
  title: 'One name finds a service in every datacenter',
  explanation: ['DNS lists the healthy instances, nearest first: priority, weight, port and host.'],
  expectation: 'the name leads to both shops, and then only to the one that still runs',
  agents: [clientOf('dc1'), clientOf('dc2')],
  async run(stage) {
    const [near, far] = [shopIn(stage, 'dc1'), shopIn(stage, 'dc2')];
    const before = await findsPorts(stage, [near.port, far.port]);
    await near.crash();
    stage.screen.line('The shop in dc1 crashes.');
    const after = await findsPorts(stage, [far.port]);
    return { holds: before && after, saw: 'the answers above' };
  },
};

/** Asks why the crashed shop does not work, and starts it again. */
export const explainStep: DemoStep<DemoStage> = {
  title: 'Konsul says why something does not work',
  expectation: 'explain names the failing check, and the shop is healthy after its restart',
  agents: [clientOf('dc1')],
  async run(stage) {
    const { exitCode, text } = await stage.ask(clientOf('dc1'), 'explain', 'shop');
    stage.show('dc1', 'konsul explain shop | head -6', text.split('\n').slice(0, 6).join('\n'));
    const shop = shopIn(stage, 'dc1');
    await shop.start();
    stage.screen.line('The shop in dc1 is started again.');
    const isNamed = exitCode === 1 && text.includes('checks-failing');
    return { holds: isNamed && (await shop.untilHealthy()), saw: text };
  },
};

async function findsPorts(stage: DemoStage, ports: readonly number[]): Promise<boolean> {
  const isWanted = namesPort(...ports);
  const name = 'shop.service.global.consul';
  return isWanted(await dig(stage, 'dc1', { name, type: 'SRV', isWanted, isShort: true }));
}
