import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { hostOutputs, seededRng, silentLogger, systemClock } from '@konsul/runtime';
import { type Answer, decode, encode, type RecordType } from 'dns-packet';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { freePort } from '../../../test-support/free-port.js';
import type { AgentConfig } from '../src/config/agent-config.js';
import { defaultSettings } from '../src/config/defaults.js';
import { emptyToken } from '../src/features/acl/built-in.js';
import { policyCreate, tokenCreate } from '../src/features/acl/write-endpoints.js';
import { catalogRegister } from '../src/features/catalog/endpoints.js';
import { queryApply } from '../src/features/queries/endpoints.js';
import { createDnsListeners, type DnsListeners } from '../src/surfaces/dns/dns-listeners.js';
import { queryWith, serviceWith } from './support/definitions.js';
import { FederatedDatacenters, ROOT } from './support/federated-datacenters.js';

const HOST = '127.0.0.1';
const closed = { defaultPolicy: 'deny' } as const;

let both: FederatedDatacenters;
let listeners: DnsListeners;
let port: number;
/** The agent's own tokens. A change applies from the next question on. */
const tokens: { dns?: string; default?: string } = {};

beforeAll(async () => {
  both = await new FederatedDatacenters({ dc1: closed, dc2: closed }).start();
  for (const [datacenter, node, address] of [
    ['dc1', 'n1', '10.0.0.1'],
    ['dc1', 'n2', '10.0.0.2'],
    ['dc2', 'n3', '10.0.0.3'],
  ] as const) {
    const where = { node, id: '', address, datacenter, taggedAddresses: {}, meta: {} };
    const service = serviceWith({ id: 'web', service: 'web' });
    const { path } = both.of(datacenter);
    const request = { type: 'register', node: where, skipNodeUpdate: false, service } as const;
    await path.write(catalogRegister, { ...request, checks: [] }, { token: ROOT });
  }
  const { path } = both.of('dc1');
  for (const [id, name, token] of [
    ['11111111-1111-4111-8111-111111111111', 'q', ''],
    ['22222222-2222-4222-8222-222222222222', 'own', ROOT],
  ] as const) {
    const { service } = queryWith({ id });
    const query = queryWith({ id, name, token, service: { ...service, service: 'web' } });
    const making = { type: 'query-set', query, isNew: true, isCalledLocal: false } as const;
    await path.write(queryApply, making, { token: ROOT });
  }
  port = await freePort();
  listeners = createDnsListeners({
    config: {
      ...defaultSettings,
      datacenter: 'dc1',
      nodeName: 'n1',
      acl: { tokens },
      listeners: { dns: [{ host: HOST, port }] },
    } as unknown as AgentConfig,
    gateway: path,
    context: {
      clock: systemClock,
      rng: seededRng(1),
      ...hostOutputs({ logger: silentLogger }),
    },
  });
  await listeners.start();
});

afterAll(async () => {
  await listeners.stop();
  both.stop();
});

let count = 0;

/** Creates a token with these rules. @returns its secret. */
async function tokenWith(rules: string, isLocal = false): Promise<string> {
  const { path } = both.of('dc1');
  count += 1;
  const [id, accessorId, secretId] = ['7', '8', '9'].map(
    (digit) => `${digit.repeat(8)}-1111-4111-8111-${String(count).padStart(12, '0')}`,
  ) as [string, string, string];
  const policy = { id, name: `p${count}`, description: '', rules, datacenters: [] };
  await path.write(policyCreate, policy, { token: ROOT });
  const token = { ...emptyToken, accessorId, secretId, isLocal, policies: [{ id, name: '' }] };
  await path.write(tokenCreate, token, { token: ROOT });
  await both.level();
  return secretId;
}

function contentOf(answer: Answer): string {
  if (answer.type === 'SRV') return `${answer.data.target}:${answer.data.port}`;
  return 'data' in answer ? String(answer.data) : '';
}

/** The records that DNS returns for a name, or the error code. */
async function ask(name: string, type: RecordType = 'A'): Promise<readonly string[] | string> {
  const socket = createSocket('udp4');
  try {
    const questions = [{ name, type }];
    socket.send(encode({ type: 'query', id: 1, questions }), port, HOST);
    const [reply] = (await once(socket, 'message')) as [Buffer];
    const { answers = [], ...response } = decode(reply);
    const { rcode } = response as unknown as { rcode: string };
    return rcode === 'NOERROR' ? answers.map(contentOf).sort() : rcode;
  } finally {
    socket.close();
  }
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
  ])('%s', async (_, rules, told) => {
    tokens.dns = await tokenWith(rules);
    expect(await askAll()).toEqual(told);
  });
});

test('a prepared query with its own token runs with that token', async () => {
  tokens.dns = await tokenWith('');
  expect(await ask('own.query.consul')).toEqual(everything.query);
});

test('a local token has no rights in another datacenter', async () => {
  const rules = 'node_prefix "" { policy = "read" } service_prefix "" { policy = "read" }';
  tokens.dns = await tokenWith(rules, true);
  expect(await askAll()).toEqual({ ...everything, far: ABSENT });
});

test('DNS uses its own token, otherwise the default token, otherwise the anonymous token', async () => {
  tokens.dns = '';
  tokens.default = ROOT;
  expect(await ask('n1.node.consul')).toEqual(everything.node);
  tokens.dns = await tokenWith('');
  expect(await ask('n1.node.consul')).toBe(ABSENT);
  tokens.dns = '';
  tokens.default = '';
  expect(await askAll()).toEqual(nothing);
});

test('an unknown token leads to a failure, not to an empty catalogue', async () => {
  tokens.dns = '66666666-6666-4666-8666-666666666666';
  expect(await ask('web.service.consul')).toBe('SERVFAIL');
});
