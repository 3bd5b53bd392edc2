// The requests of real clients at Konsul alone, on virtual time, where no probe reaches a real
// network. `consul-frameworks.mjs` compares the answers with Consul's.
import { beforeAll, describe, test } from 'vitest';
import { behindBalancer } from '../../packages/agent/test/agentless/balanced-calls.js';
import {
  type Scenario,
  startScenario,
} from '../../packages/agent/test/federation/simulated-calls.js';
import { clients, PROBED_PORTS } from './consul-frameworks/clients.mjs';
import {
  CALLER_ADDRESS,
  createTokens,
  fieldOf,
  replay,
  type Send,
} from './consul-frameworks/replay.mjs';

let scene: Scenario;
let secrets: Map<object, string>;

function serveProbes(address: string): void {
  const answer = Buffer.from('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n');
  scene.federation.world.addNode(
    address,
    ({ network }) => {
      for (const port of PROBED_PORTS) {
        void network.stream(port).listen((stream) => {
          stream.setHandlers({ data: () => void stream.write(answer), end: () => stream.end() });
        });
      }
    },
    { address },
  );
}

async function eventually<Value>(check: () => Promise<Value>): Promise<Value> {
  for (let count = 0; count < 30; count += 1) {
    try {
      return await check();
    } catch {
      await scene.federation.sleep(500);
    }
  }
  return await check();
}

beforeAll(async () => {
  scene = await startScenario({ datacenters: ['dc1'], clientCount: 1, config: behindBalancer });
  for (const { service } of clients) {
    const address = fieldOf(service, 'Address');
    if (typeof address === 'string' && address.startsWith('10.')) serveProbes(address);
  }
  secrets = await scene.federation.run(() =>
    createTokens(clients, (path: string, body: object) => scene.dc1.ok(`PUT ${path}`, body)),
  );
});

describe.each([
  ['at a client agent', false],
  ['without a local agent', true],
])('%s', (_, atServer) => {
  test.each(clients.map((entry) => [entry.client, entry] as const))(
    '%s',
    async (_client, entry) => {
      const agent = scene.federation.agents.find(({ isServer }) => isServer === atServer)!;
      const forwarded = atServer && { 'X-Forwarded-For': CALLER_ADDRESS };
      const send: Send = ({ method, path, headers, body }) =>
        agent.request(method, path, { body, token: '', headers: { ...headers, ...forwarded } });
      await scene.federation.run(() =>
        replay(entry, { secret: secrets.get(entry), send, eventually }),
      );
    },
  );
});
