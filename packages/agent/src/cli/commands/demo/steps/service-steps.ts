import type * as api from '@konsul/client/api';
import type { DecodedPacket } from 'dns-packet';
import type { DemoStep, StepOutcome } from '../demo-model.js';
import { addressesOf, dig, hasCount, namesPort, portsOf, send } from '../requests.js';
import { abridge } from '../screen.js';
import type { DemoStage } from '../stage.js';
import { clientOf, serversOf } from '../tour-topology.js';

const SHOWN_LENGTH_MAX = 400;
const WEB = JSON.stringify({ Name: 'web', Port: 8080 } satisfies api.AgentServiceRegistration);
/**
 * The port of the service in dc1. It differs from that in dc2, so that the two can be
 * distinguished.
 */
const NEAR_PORT = 8081;
const NEAR_WEB = JSON.stringify({
  Name: 'web',
  Port: NEAR_PORT,
  Check: { TTL: '1h', Status: 'passing' },
} satisfies api.AgentServiceRegistration);
const QUERY = JSON.stringify({
  Name: 'web',
  Service: { Service: 'web', Failover: { NearestN: 1 } },
} satisfies api.PreparedQueryRequest);

/** Finds a service of dc2 from dc1, by HTTP and by DNS. */
export const serviceSteps: readonly DemoStep<DemoStage>[] = [
  {
    title: 'A service is registered in dc2 and found from dc1, by HTTP and by DNS',
    expectation: 'both name port 8080 on the node in dc2',
    agents: [...serversOf('dc2'), clientOf('dc1'), clientOf('dc2')],
    async run(stage) {
      await send(stage, 'dc2', { path: '/v1/agent/service/register', body: WEB });
      const found = await discover(stage);
      const name = 'web.service.dc2.consul';
      const packet = await dig(stage, 'dc1', { name, type: 'SRV', isWanted: hasCount(1) });
      return judgeWeb(found, packet, stage.cluster.places(clientOf('dc2')).address);
    },
  },
  {
    title: 'The servers of dc2 are a service themselves',
    expectation: 'the name resolves to the servers of dc2',
    agents: [...serversOf('dc2'), clientOf('dc1')],
    async run(stage) {
      const name = 'consul.service.dc2.consul';
      // Count each address once: if servers share an address, DNS returns only one answer for it.
      const addresses = serversOf('dc2').map((server) => stage.cluster.places(server).address);
      const wanted = [...new Set(addresses)];
      const packet = await dig(stage, 'dc1', {
        name,
        type: 'A',
        isWanted: hasCount(wanted.length),
      });
      const seen = addressesOf(packet.answers).sort();
      return { holds: seen.join() === wanted.sort().join(), saw: `addresses ${seen.join(' ')}` };
    },
  },
  {
    title: 'One name finds the service in dc1, and in dc2 once it has died in dc1',
    expectation: 'the prepared query names port 8081 of dc1 first, then port 8080 of dc2',
    agents: [...serversOf('dc1'), ...serversOf('dc2'), clientOf('dc1')],
    async run(stage) {
      await send(stage, 'dc1', { path: '/v1/agent/service/register', body: NEAR_WEB });
      await send(stage, 'dc1', { method: 'POST', path: '/v1/query', body: QUERY });
      const question = { name: 'web.query.consul', type: 'SRV' } as const;
      const before = await dig(stage, 'dc1', { ...question, isWanted: namesPort(NEAR_PORT) });
      await send(stage, 'dc1', { path: '/v1/agent/check/fail/service:web' });
      const after = await dig(stage, 'dc1', { ...question, isWanted: namesPort(8080) });
      const seen = [before, after].map((packet) => portsOf(packet).join(' ') || 'nothing');
      return { holds: seen.join() === `${NEAR_PORT},8080`, saw: `ports ${seen.join(', then ')}` };
    },
  },
];

/**
 * Asks from dc1 for the service `web` of dc2 until it is registered, and shows the answer.
 * @returns its instances, or none if the time ran out.
 */
async function discover(stage: DemoStage): Promise<readonly api.ServiceEntry[]> {
  const node = clientOf('dc1');
  const path = '/v1/health/service/web?dc=dc2';
  let text = '';
  const instances = await stage.until(async () => {
    const answer = await stage.http(node, path);
    text = answer.text;
    if (answer.status !== 200) return undefined;
    const items: api.ResponseOf<'GET /v1/health/service/*name'> = JSON.parse(text);
    return items.length === 0 ? undefined : items;
  });
  stage.show(
    'dc1',
    `curl '${stage.httpAddressOf(node)}${path}'`,
    abridge(text.trim(), SHOWN_LENGTH_MAX),
  );
  return instances ?? [];
}

function judgeWeb(
  instances: readonly api.ServiceEntry[],
  packet: DecodedPacket,
  address: string,
): StepOutcome {
  const byHttp = instances.map(({ Node, Service }) => `${Node.Address}:${Service.Port}`);
  const ports = portsOf(packet);
  const byDns = addressesOf(packet.additionals).map((host, index) => `${host}:${ports[index]}`);
  const wanted = `${address}:8080`;
  return {
    holds: byHttp.join() === wanted && byDns.join() === wanted,
    saw: `by HTTP: ${byHttp.join(' ') || 'nothing'}; by DNS: ${byDns.join(' ') || 'nothing'}`,
  };
}
