import type { DemoStep } from '../demo-model.js';
import type { DemoStage } from '../stage.js';
import { clientOf, type DemoDatacenter, demoNodes } from '../tour-topology.js';

const DATACENTERS: readonly DemoDatacenter[] = ['dc1', 'dc2'];
/** The exit code of `members` for an empty list. */
const NO_MEMBER_MATCHES = 2;

/** Waits until the cluster has recovered from the other steps, and shows that it has. */
export const healthStep: DemoStep<DemoStage> = {
  title: 'Everything is healthy again',
  expectation: 'all agents are alive, all health checks pass, and explain finds no fault',
  agents: demoNodes,
  async run(stage) {
    let faults: readonly string[] = [];
    await stage.until(async () => {
      faults = (await Promise.all(DATACENTERS.map((name) => faultsIn(stage, name)))).flat();
      return faults.length === 0 || undefined;
    });
    for (const name of DATACENTERS) {
      const { exitCode, text } = await stage.ask(clientOf(name), 'explain');
      stage.show(name, 'konsul explain | head -1', text.split('\n')[0] ?? '');
      if (exitCode !== 0) return { holds: false, saw: text };
    }
    return { holds: faults.length === 0, saw: faults.join('; ') };
  },
};

/** Describes everything that is not healthy, as the client agent of a datacenter sees it. */
async function faultsIn(stage: DemoStage, datacenter: DemoDatacenter): Promise<readonly string[]> {
  const node = clientOf(datacenter);
  const commands = [
    ...[...DATACENTERS, 'shop'].map((name) => ['explain', name]),
    ['cluster', 'status'],
  ];
  const results = await Promise.all(commands.map((argv) => stage.ask(node, ...argv)));
  const checks = await Promise.all(
    ['warning', 'critical'].map((state) => stage.http(node, `/v1/health/state/${state}`)),
  );
  const absent = await stage.ask(node, 'members', '-status=failed|left|leaving');
  return [
    ...results.filter(({ exitCode }) => exitCode !== 0).map(({ text }) => text),
    ...checks.filter(({ text }) => text.trim() !== '[]').map(({ text }) => `checks: ${text}`),
    ...(absent.exitCode === NO_MEMBER_MATCHES ? [] : [absent.text]),
  ];
}
