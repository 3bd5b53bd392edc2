import type { DemoModel } from '../demo-model.js';
import { httpAddressOf } from '../places.js';
import type { DemoStage } from '../stage.js';
import { parseTable } from '../table-text.js';
import { type DemoNode, datacenter } from '../topology.js';

const nodes = ['amsterdam', 'new-york', 'singapore'].flatMap((name) => datacenter(name, 1));
const newYork = nodes[1] as DemoNode;

/** A demo of datacenters that are connected in pairs, by network areas. */
export const areas: DemoModel = {
  topology: { nodes, hasWanPool: false, segments: [] },
  opening: 'Three datacenters with a server each are started',
  steps: [
    {
      title: 'New York and Amsterdam are connected by a network area',
      expectation: 'each of them knows the server of the other',
      agents: nodes,
      run: (stage) => connect(stage, 'new-york', 'amsterdam'),
    },
    {
      title: 'New York and Singapore are connected by another one',
      expectation: 'each of them knows the server of the other',
      agents: nodes,
      run: (stage) => connect(stage, 'new-york', 'singapore'),
    },
    {
      title: 'New York reaches both neighbours',
      expectation: 'a key can be written to each',
      agents: nodes,
      async run(stage) {
        const one = await putTo(stage, 'new-york', 'amsterdam');
        const other = await putTo(stage, 'new-york', 'singapore');
        const holds = one.exitCode === 0 && other.exitCode === 0;
        return { holds, saw: `${one.text}; ${other.text}` };
      },
    },
    {
      title: 'Amsterdam and Singapore share no area',
      expectation: 'they do not reach each other, and the error says so',
      agents: nodes,
      async run(stage) {
        const { exitCode, text } = await putTo(stage, 'amsterdam', 'singapore');
        return { holds: exitCode === 1 && text.includes('No path to datacenter'), saw: text };
      },
    },
    {
      title: 'Singapore is lost',
      expectation: 'the other area does not notice',
      agents: nodes,
      async run(stage) {
        const lost = [stage.nodeOf('singapore')];
        await stage.kill(lost, 'the only server of singapore');
        const { exitCode, text } = await putTo(stage, 'amsterdam', 'new-york');
        await stage.restart(lost);
        return { holds: exitCode === 0, saw: text };
      },
    },
  ],
  commandsToTry({ places }, program) {
    const here = `-http-addr=${httpAddressOf(places(newYork))}`;
    return [
      `${program} operator area list ${here}`,
      `${program} operator area members ${here}`,
      `${program} catalog datacenters ${here}`,
    ];
  },
};

/** Creates an area on both sides and joins it from the first one. */
async function connect(
  stage: DemoStage,
  one: string,
  other: string,
): Promise<{ readonly holds: boolean; readonly saw: string }> {
  const { address, ports } = stage.cluster.places(stage.nodeOf(other));
  const area = (peer: string): string => `-peer-datacenter=${peer}`;
  await stage.konsul(one, 'operator', 'area', 'create', area(other));
  await stage.konsul(other, 'operator', 'area', 'create', area(one));
  await stage.konsul(one, 'operator', 'area', 'join', area(other), `${address}:${ports.server}`);
  const list = ['operator', 'area', 'members', area(one)];
  const hasMet = await stage.until(async () => {
    const { text } = await stage.ask(stage.nodeOf(other), ...list);
    const alive = parseTable(text).filter((member) => member['Status'] === 'alive');
    return alive.length === 2 ? true : undefined;
  });
  const { text } = await stage.konsul(other, ...list);
  return { holds: hasMet === true, saw: text };
}

function putTo(
  stage: DemoStage,
  from: string,
  to: string,
): Promise<{ readonly exitCode: number; readonly text: string }> {
  return stage.konsul(from, 'kv', 'put', `-datacenter=${to}`, 'greeting', `hello-from-${from}`);
}
