import type { DemoStep } from '../demo-model.js';
import type { DemoStage } from '../stage.js';
import { clientOf, serversOf } from '../tour-topology.js';

const [OWN_KEY, COPIED_KEY] = ['out/stock', 'sites/dc2/stock'];

/** Lets dc1 mirror a folder of dc2, which writes to it while the area between them is gone. */
export const mirrorStep: DemoStep<DemoStage> = {
  title: 'A datacenter writes its own keys while it is cut off',
  explanation: [
    'dc1 keeps a read-only copy of the folder out/ of dc2. Their link is removed, and then repaired.',
  ],
  expectation: 'dc1 kept its copy during the cut, and has the write of dc2 after it',
  agents: [...serversOf('dc1'), ...serversOf('dc2')],
  async run(stage) {
    const readCopy = async (wanted: string): Promise<string> => {
      await stage.untilPrinted('dc1', ['kv', 'get', COPIED_KEY], wanted);
      return (await stage.konsul('dc1', 'kv', 'get', COPIED_KEY)).text;
    };
    await stage.prepare('dc1', 'mirror', 'create', '-from=dc2', '-to=sites/dc2/', 'out/');
    await stage.prepare('dc2', 'kv', 'put', OWN_KEY, '12');
    await stage.untilPrinted('dc1', ['kv', 'get', COPIED_KEY], '12');
    await stage.prepare('dc1', 'operator', 'area', 'delete', '-peer-datacenter=dc2');
    await stage.prepare('dc2', 'kv', 'put', OWN_KEY, '11');
    await untilCutOff(stage);
    const kept = await readCopy('12');
    const [target] = serversOf('dc2').map((server) => stage.cluster.places(server));
    const join = `-retry-join=${target?.address}:${target?.ports.server}`;
    await stage.prepare('dc1', 'operator', 'area', 'create', '-peer-datacenter=dc2', join);
    const repaired = await readCopy('11');
    return { holds: kept === '12' && repaired === '11', saw: `${kept}, then ${repaired} in dc1` };
  },
};

/** Waits until the mirror has lost its source. Rejects if it does not. */
async function untilCutOff(stage: DemoStage): Promise<void> {
  const isCutOff = await stage.until(async () => {
    const { text } = await stage.ask(clientOf('dc1'), 'mirror', 'list');
    return text.includes('sites/dc2/: ') || undefined;
  });
  if (isCutOff !== true) throw new Error('the mirror of dc1 still reaches dc2');
}
