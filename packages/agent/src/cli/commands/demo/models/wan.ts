import type * as api from '@konsul/client/api';
import type { DemoModel } from '../demo-model.js';
import { httpAddressOf } from '../places.js';
import { dig, namesPort, portsOf, send } from '../requests.js';
import { parseTable } from '../table-text.js';
import { type DemoNode, datacenter } from '../topology.js';

const nodes = ['new-york', 'san-francisco', 'amsterdam'].flatMap((name) => datacenter(name, 1));
const [newYork, sanFrancisco, amsterdam] = nodes as [DemoNode, DemoNode, DemoNode];
const QUERY = JSON.stringify({
  Name: 'redis',
  Service: { Service: 'redis', Failover: { Datacenters: ['san-francisco', 'amsterdam'] } },
} satisfies api.PreparedQueryRequest);

/** A demo of the WAN pool: datacenters whose servers all reach each other. */
export const wan: DemoModel = {
  topology: { nodes, hasWanPool: true, segments: [] },
  opening: 'Three datacenters with a server each are started',
  steps: [
    {
      title: 'The servers join one WAN pool',
      expectation: 'each datacenter knows the servers of all others',
      agents: nodes,
      async run(stage) {
        const others = [sanFrancisco, amsterdam].map((node) => {
          const { address, ports } = stage.cluster.places(node);
          return `${address}:${ports.wan}`;
        });
        await stage.konsul('new-york', 'join', '-wan', ...others);
        const hasMet = await stage.until(async () => {
          const lists = await Promise.all(nodes.map((node) => stage.ask(node, 'members', '-wan')));
          const counts = lists.map(({ text }) => parseTable(text).length);
          return counts.every((count) => count === nodes.length) ? true : undefined;
        });
        const { text } = await stage.konsul('amsterdam', 'members', '-wan');
        return { holds: hasMet === true, saw: text };
      },
    },
    {
      title: 'Each datacenter keeps its own data, and answers the others',
      expectation: 'new-york has no such key, but reads it from amsterdam',
      agents: nodes,
      async run(stage) {
        await stage.konsul('amsterdam', 'kv', 'put', 'hello', 'world');
        const own = await stage.konsul('new-york', 'kv', 'get', 'hello');
        const far = await stage.konsul('new-york', 'kv', 'get', '-datacenter=amsterdam', 'hello');
        return {
          holds: own.exitCode === 1 && far.text === 'world',
          saw: `${own.text}; ${far.text}`,
        };
      },
    },
    {
      title: 'A service runs in two datacenters, and then only in one',
      expectation: 'one name leads to new-york first, then to amsterdam',
      agents: nodes,
      async run(stage) {
        await stage.konsul('new-york', 'services', 'register', '-name=redis', '-port=6379');
        await stage.konsul('amsterdam', 'services', 'register', '-name=redis', '-port=6380');
        await send(stage, 'new-york', { method: 'POST', path: '/v1/query', body: QUERY });
        const question = { name: 'redis.query.consul', type: 'SRV' } as const;
        const near = await dig(stage, 'new-york', { ...question, isWanted: namesPort(6379) });
        await stage.konsul('new-york', 'services', 'deregister', '-id=redis');
        const far = await dig(stage, 'new-york', { ...question, isWanted: namesPort(6380) });
        const ports = [...portsOf(near), ...portsOf(far)].join(' ');
        return { holds: ports === '6379 6380', saw: `ports ${ports}` };
      },
    },
    {
      title: 'A whole datacenter is lost',
      expectation: 'calls to san-francisco fail with the reason, and the others go on',
      agents: nodes,
      async run(stage) {
        await stage.kill([sanFrancisco], 'the only server of san-francisco');
        const read = (name: string): string[] => ['kv', 'get', `-datacenter=${name}`, 'hello'];
        const gone = await stage.konsul('new-york', ...read('san-francisco'));
        const well = await stage.konsul('new-york', ...read('amsterdam'));
        await stage.restart([sanFrancisco]);
        return {
          holds: gone.exitCode !== 0 && well.text === 'world',
          saw: `${gone.text}; ${well.text}`,
        };
      },
    },
  ],
  commandsToTry({ places }, program) {
    const { address, ports } = places(newYork);
    const here = `-http-addr=${httpAddressOf(places(newYork))}`;
    return [
      `${program} members ${here} -wan`,
      `${program} catalog datacenters ${here}`,
      `dig @${address} -p ${ports.dns} redis.service.amsterdam.consul SRV`,
    ];
  },
};
