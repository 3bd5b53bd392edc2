import type { DemoStep } from '../demo-model.js';
import { formatSeconds } from '../screen.js';
import type { DemoStage } from '../stage.js';
import { parseTable } from '../table-text.js';
import { clientOf, demoNodes, serversOf } from '../tour-topology.js';
import { rolloutStep } from './rollout-step.js';

const FEDERATE = ['datacenter', 'federate', '-primary=dc1', '-yes'];

/** Shows global data, and how it survives the loss of the primary datacenter. */
export const federationSteps: readonly DemoStep<DemoStage>[] = [
  {
    title: 'The datacenters share global data: dc1 is the primary, dc2 joins it',
    expectation: 'dc2 holds the same as dc1, and that is proven',
    agents: demoNodes,
    async run(stage) {
      await stage.konsul('dc1', ...FEDERATE);
      await stage.konsul('dc2', ...FEDERATE);
      const isInSync = await untilStatus(stage, 'dc2', 'secondary', 'level');
      const { text } = await stage.konsul('dc1', 'datacenter', 'list');
      return { holds: isInSync, saw: text };
    },
  },
  {
    title: 'A global key written in dc2 is there in dc1',
    expectation: 'dc1 reads what dc2 wrote',
    agents: demoNodes,
    async run(stage) {
      const put = await stage.konsul('dc2', 'kv', 'set', '-global', 'motd', 'hello');
      const get = await stage.konsul('dc1', 'kv', 'get', 'motd');
      return { holds: put.exitCode === 0 && get.text === 'hello', saw: `${put.text}; ${get.text}` };
    },
  },
  rolloutStep,
  {
    title: 'All servers of the primary are killed, and dc2 takes its place',
    expectation: 'global keys can be written again, and dc1 follows when it returns',
    agents: demoNodes,
    async run(stage) {
      const { clock, cluster, screen } = stage;
      const lost = cluster.children.filter(
        ({ node }) => node.datacenter === 'dc1' && node.isServer,
      );
      await Promise.all(lost.map((child) => child.kill()));
      stage.show('dc1', `kill -9 ${lost.map(({ pid }) => pid).join(' ')}   # every server`, '');
      const killedAtMs = clock.nowMs();
      await stage.konsul('dc2', 'datacenter', 'promote', '-yes');
      const put = await stage.konsul('dc2', 'kv', 'set', '-global', 'motd', 'moved');
      const took = formatSeconds(clock.nowMs() - killedAtMs, 1);
      screen.line(screen.colors.bold(`Global keys were written again ${took} after the loss.`));
      cluster.restart(serversOf('dc1'));
      const hasReturned = await untilStatus(stage, 'dc1', 'secondary', 'level');
      // The client agent notices a moment later than the servers that they are back.
      await stage.until(async () => {
        const { exitCode } = await stage.ask(clientOf('dc1'), 'kv', 'get', 'motd');
        return exitCode === 0 ? true : undefined;
      });
      const get = await stage.konsul('dc1', 'kv', 'get', 'motd');
      const holds = put.exitCode === 0 && hasReturned && get.text === 'moved';
      return { holds, saw: `${put.text}; ${get.text}` };
    },
  },
];

/**
 * Waits until a datacenter lists itself with the given role and state in `datacenter list`.
 * @returns whether it did in time.
 */
async function untilStatus(
  stage: DemoStage,
  datacenter: 'dc1' | 'dc2',
  role: string,
  state: string,
): Promise<boolean> {
  const isThere = await stage.until(async () => {
    // Ask one server after the other, since an earlier step may have killed one.
    for (const server of serversOf(datacenter)) {
      const { exitCode, text } = await stage.ask(server, 'datacenter', 'list');
      const row = parseTable(text).find((each) => each['Datacenter'] === datacenter);
      if (exitCode === 0 && row?.['Role'] === role && row['State'] === state) return true;
    }
    return undefined;
  });
  return isThere === true;
}
