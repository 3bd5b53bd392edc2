import type * as api from '@konsul/client/api';
import type { DemoModel } from '../demo-model.js';
import { httpAddressOf } from '../places.js';
import { dig, hasCount, portsOf, send } from '../requests.js';
import { parseTable } from '../table-text.js';
import { type DemoNode, datacenter } from '../topology.js';

const nodes = datacenter('dc1', 1, {
  'vault-1': '',
  'payments-1': 'payments',
  'reports-1': 'reports',
});
const [server, vault, payments, reports] = nodes as [DemoNode, DemoNode, DemoNode, DemoNode];
/**
 * A query template that works for any service: it finds the instances in the segment of the agent
 * that asks.
 */
const LOCAL_QUERY = JSON.stringify({
  Name: 'local-',
  Template: { Type: 'name_prefix_match' },
  Service: {
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the agent fills these placeholders.
    Service: '${name.suffix}',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: the agent fills these placeholders.
    NodeMeta: { 'consul-network-segment': '${agent.segment}' },
  },
} satisfies api.PreparedQueryRequest);

/** A demo of network segments: one datacenter whose client agents cannot all reach each other. */
export const segments: DemoModel = {
  topology: { nodes, hasWanPool: false, segments: ['payments', 'reports'] },
  opening:
    'One datacenter with a server and three client agents is started, two of them in segments',
  steps: [
    {
      title: 'The server is a member of every segment',
      expectation: 'it knows all agents',
      agents: nodes,
      async run(stage) {
        const { text } = await stage.konsul(server, 'members');
        const names = namesIn(text);
        return { holds: names.length === nodes.length, saw: names.join(' ') };
      },
    },
    {
      title: 'A client agent only exchanges gossip with its own segment',
      expectation: 'payments-1 knows the server and itself',
      agents: nodes,
      async run(stage) {
        const names = namesIn((await stage.konsul(payments, 'members')).text);
        return { holds: names.join() === 'server-1,payments-1', saw: names.join(' ') };
      },
    },
    {
      title: 'All segments share one catalog and one key-value store',
      expectation: 'payments-1 finds the service vault of the default segment',
      agents: nodes,
      async run(stage) {
        await stage.konsul(vault, 'services', 'register', '-name=vault', '-port=8200');
        const question = { name: 'vault.service.consul', type: 'SRV' } as const;
        const packet = await dig(stage, payments, { ...question, isWanted: hasCount(1) });
        return { holds: portsOf(packet).join() === '8200', saw: `ports ${portsOf(packet)}` };
      },
    },
    {
      title: 'Each segment has a database of its own, and one name leads to the right one',
      expectation: 'payments-1 gets port 5432, and reports-1 gets port 5433',
      agents: nodes,
      async run(stage) {
        await stage.konsul(payments, 'services', 'register', '-name=db', '-port=5432');
        await stage.konsul(reports, 'services', 'register', '-name=db', '-port=5433');
        await send(stage, server, { method: 'POST', path: '/v1/query', body: LOCAL_QUERY });
        const question = { name: 'local-db.query.consul', type: 'SRV' } as const;
        const near = await dig(stage, payments, { ...question, isWanted: hasCount(1) });
        const far = await dig(stage, reports, { ...question, isWanted: hasCount(1) });
        const ports = [...portsOf(near), ...portsOf(far)].join(' ');
        return { holds: ports === '5432 5433', saw: `ports ${ports}` };
      },
    },
  ],
  commandsToTry({ places }, program) {
    const { address, ports } = places(reports);
    const here = `-http-addr=${httpAddressOf(places(server))}`;
    return [
      `${program} members ${here} -segment=payments`,
      `curl ${httpAddressOf(places(server))}/v1/operator/segment`,
      `dig @${address} -p ${ports.dns} local-db.query.consul SRV`,
    ];
  },
};

function namesIn(table: string): readonly string[] {
  return parseTable(table).map((member) => member['Node'] ?? '');
}
