import { beforeAll, describe, expect, test } from 'vitest';
import { type Scenario, startScenario } from './federation/simulated-calls.js';

let scenario: Scenario;

beforeAll(async () => {
  scenario = await startScenario();
  const { federation, dc1, dc2 } = scenario;
  await federation.run(async () => {
    for (const [datacenter, Node, Address] of [
      [dc1, 'n1', '10.0.0.1'],
      [dc1, 'n2', '10.0.0.2'],
      [dc2, 'n3', '10.0.0.3'],
    ] as const) {
      await datacenter.ok('PUT catalog/register', {
        Node,
        Address,
        Service: { Service: 'web', Port: 80 },
      });
    }
    await dc1.ok('POST query', { Name: 'q', Service: { Service: 'web' } });
    await dc1.ok('POST query', {
      Name: 'own',
      Token: federation.token,
      Service: { Service: 'web' },
    });
  });
});

const simulated = (name: string, play: () => Promise<void>): void =>
  test(name, () => scenario.federation.run(play));

let count = 0;

/** Creates a token with these rules. @returns its secret. */
async function tokenWith(Rules: string, Local = false): Promise<string> {
  count += 1;
  const { ID } = await scenario.dc1.ok<{ ID: string }>('PUT acl/policy', {
    Name: `p${count}`,
    Rules,
  });
  const token = await scenario.dc1.ok<{ SecretID: string }>('PUT acl/token', {
    Policies: [{ ID }],
    Local,
  });
  await scenario.inSync();
  return token.SecretID;
}

/** Sets one of the agent's own tokens. It applies from the next question on. */
async function useToken(use: 'dns' | 'default', Token: string): Promise<void> {
  await scenario.dc1.ok(`PUT agent/token/${use}`, { Token });
}

function contentOf(data: unknown): string {
  const { target, port } = data as { target?: string; port?: number };
  return target === undefined ? String(data) : `${target}:${port}`;
}

/** The records that DNS returns for a name, or the error code. */
async function ask(name: string, type = 'A'): Promise<readonly string[] | string> {
  const { code, answers } = await scenario.federation.agent('dc1').resolve(name, type);
  return code === 'NOERROR' ? answers.map(({ data }) => contentOf(data)).sort() : code;
}

const ABSENT = 'NXDOMAIN';
const pointer = '1.0.0.10.in-addr.arpa';

/** Asks one DNS question of each kind, and returns the answers by kind. */
async function askAll(): Promise<Readonly<Record<string, unknown>>> {
  return {
    node: await ask('n1.node.consul'),
    service: await ask('web.service.consul'),
    srv: await ask('web.service.consul', 'SRV'),
    pointer: await ask(pointer, 'PTR'),
    query: await ask('q.query.consul'),
    far: await ask('web.service.dc2.consul'),
  };
}

const everything = {
  node: ['10.0.0.1'],
  service: ['10.0.0.1', '10.0.0.2'],
  srv: ['n1.node.dc1.consul:80', 'n2.node.dc1.consul:80'],
  pointer: ['n1.node.dc1.consul'],
  query: ['10.0.0.1', '10.0.0.2'],
  far: ['10.0.0.3'],
};
const nothing = Object.fromEntries(Object.keys(everything).map((name) => [name, ABSENT]));

describe('DNS returns only what its token may see', () => {
  test.each<[string, string, object]>([
    ['nothing', '', nothing],
    [
      'nodes and services',
      'node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }',
      everything,
    ],
    // Without the right to read nodes there is no answer, because the addresses belong to nodes.
    ['services alone', 'service_prefix "" { policy = "read" }', nothing],
    [
      'nodes alone',
      'node_prefix "" { policy = "read" }',
      { ...nothing, node: everything.node, pointer: everything.pointer },
    ],
    [
      'one node and its service',
      'node "n1" { policy = "read" } service "web" { policy = "read" }',
      {
        ...everything,
        service: ['10.0.0.1'],
        srv: ['n1.node.dc1.consul:80'],
        query: ['10.0.0.1'],
        far: ABSENT,
      },
    ],
  ])('%s', (_, rules, reported) =>
    scenario.federation.run(async () => {
      await useToken('dns', await tokenWith(rules));
      expect(await askAll()).toEqual(reported);
    }),
  );
});

simulated('a prepared query with its own token runs with that token', async () => {
  await useToken('dns', await tokenWith(''));
  expect(await ask('own.query.consul')).toEqual(everything.query);
});

simulated('a local token has no rights in another datacenter', async () => {
  const rules = 'node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }';
  await useToken('dns', await tokenWith(rules, true));
  expect(await askAll()).toEqual({ ...everything, far: ABSENT });
});

simulated(
  'DNS uses its own token, otherwise the default token, otherwise the anonymous token',
  async () => {
    await useToken('dns', '');
    await useToken('default', scenario.federation.token);
    expect(await ask('n1.node.consul')).toEqual(everything.node);
    await useToken('dns', await tokenWith(''));
    expect(await ask('n1.node.consul')).toBe(ABSENT);
    await useToken('dns', '');
    await useToken('default', '');
    expect(await askAll()).toEqual(nothing);
  },
);

simulated('an unknown token leads to a failure, not to an empty catalogue', async () => {
  await useToken('dns', '66666666-6666-4666-8666-666666666666');
  expect(await ask('web.service.consul')).toBe('SERVFAIL');
});
