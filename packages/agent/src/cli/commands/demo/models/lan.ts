import type { DemoModel } from '../demo-model.js';
import { httpAddressOf } from '../places.js';
import { dig, hasCount, portsOf } from '../requests.js';
import { parseTable } from '../table-text.js';
import { type DemoNode, datacenter, SERVER_COUNT } from '../topology.js';

const nodes = datacenter('dc1', SERVER_COUNT, { 'client-1': '', 'client-2': '' });
const [one, two] = nodes.filter(({ isServer }) => !isServer) as [DemoNode, DemoNode];
const QUESTION = { name: 'web.service.consul', type: 'SRV' } as const;

/** A single datacenter: all its agents are members of one gossip pool. */
export const lan: DemoModel = {
  topology: { nodes, hasWanPool: false, segments: [] },
  opening: 'One datacenter of three servers and two client agents is started',
  steps: [
    {
      title: 'All agents are members of one gossip pool',
      expectation: 'each agent knows the other four',
      agents: nodes,
      async run(stage) {
        const { text } = await stage.konsul(one, 'members');
        const alive = parseTable(text).filter((member) => member['Status'] === 'alive');
        return { holds: alive.length === nodes.length, saw: `${alive.length} alive members` };
      },
    },
    {
      title: 'Any agent takes a write, and any agent answers a read',
      expectation: 'client-2 reads what client-1 wrote',
      agents: nodes,
      async run(stage) {
        const put = await stage.konsul(one, 'kv', 'put', 'hello', 'world');
        const get = await stage.konsul(two, 'kv', 'get', 'hello');
        return { holds: get.text === 'world', saw: `${put.text}; ${get.text}` };
      },
    },
    {
      title: 'A service runs on two machines',
      expectation: 'its name leads to both',
      agents: nodes,
      async run(stage) {
        await stage.konsul(one, 'services', 'register', '-name=web', '-port=8081');
        await stage.konsul(two, 'services', 'register', '-name=web', '-port=8082');
        const packet = await dig(stage, two, { ...QUESTION, isWanted: hasCount(2) });
        const ports = [...portsOf(packet)].sort().join(' ');
        return { holds: ports === '8081 8082', saw: `ports ${ports}` };
      },
    },
    {
      title: 'One of the machines loses its power',
      expectation:
        'gossip notices that, and the name leads to the other machine alone until this one returns',
      agents: nodes,
      async run(stage) {
        await stage.kill([one], one.name);
        await stage.until(async () => {
          const { text } = await stage.ask(two, 'members', '-status=failed');
          return text.includes(one.name) ? true : undefined;
        });
        await stage.konsul(two, 'members');
        const packet = await dig(stage, two, { ...QUESTION, isWanted: hasCount(1) });
        const ports = portsOf(packet).join(' ');
        await stage.restart([one]);
        return { holds: ports === '8082', saw: `ports ${ports}` };
      },
    },
  ],
  commandsToTry({ places }, program) {
    const place = places(two);
    return [
      `${program} members -http-addr=${httpAddressOf(place)}`,
      `${program} operator raft list-peers -http-addr=${httpAddressOf(place)}`,
      `dig @${place.address} -p ${place.ports.dns} web.service.consul SRV`,
    ];
  },
};
