import { beforeEach, expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { needsMoreAddresses } from '../../../../test/support/more-addresses.js';
import { nodeHttpTransport } from '../../src/cli/http-transport.js';
import { type CliResult, FakeHost } from '../../src/cli/testing/fake-host.js';
import { start, stopAgentsAfterEach } from './agents.js';
import { Caller, ROOT } from './global-pair.js';

beforeEach(needsMoreAddresses);
stopAgentsAfterEach();

const JOIN_TOKEN = '0e6f3c1a-7d55-4b8e-8a31-6c2f9d4b7e02';
const FIRST_TOKEN = '3c9a7e52-1b64-4f0d-b7a8-52e0d6c1f943';
const [OLD_KEY, NEW_KEY] = ['a', 'b'].map((fill) => Buffer.alloc(32, fill).toString('base64'));

/** Starts the only server of dc1, dc2 and so on, with access control and encrypted gossip. */
async function closedServer(
  number: number,
  more = 'primary_datacenter = "dc1"',
  first = ROOT,
): Promise<Caller> {
  const hcl = `encrypt = "${OLD_KEY}"
    acl { enabled = true, default_policy = "deny" }
    acl { tokens { initial_management = "${first}", replication = "${ROOT}", agent = "${ROOT}" } }
    ${more}`;
  return new Caller(await start({ host: `127.0.36.${number}`, datacenter: `dc${number}`, hcl }));
}

function konsul({ agent }: Caller, line: string, token = ROOT): Promise<CliResult> {
  const host = Object.assign(new FakeHost(), { http: nodeHttpTransport });
  host.env = { CONSUL_HTTP_ADDR: `${agent.host}:8500`, CONSUL_HTTP_TOKEN: token };
  return host.run(...line.split(' '));
}

async function succeeds(caller: Caller, line: string): Promise<void> {
  await eventually(async () =>
    expect(await konsul(caller, line)).toMatchObject({ code: 0, stderr: '' }),
  );
}

async function link(one: Caller, other: Caller): Promise<void> {
  const [name, otherName] = [one, other].map(({ agent }) => `dc${agent.host.at(-1)}`);
  await succeeds(one, `operator area create -peer-datacenter=${otherName}`);
  await succeeds(other, `operator area create -peer-datacenter=${name}`);
  await succeeds(other, `operator area join -peer-datacenter=${name} ${one.agent.host}`);
}

async function federate(primary: Caller, ...secondaries: Caller[]): Promise<void> {
  for (const one of [primary, ...secondaries]) {
    await succeeds(one, 'datacenter federate -primary=dc1 -yes');
  }
  await succeeds(primary, 'cluster reconcile -yes');
}

test('a secondary without tokens is linked by its management token, and by no other', async () => {
  // The primary has a first token of its own, since its leader would create a deleted one again.
  const [dc1, dc2] = [await closedServer(1, undefined, FIRST_TOKEN), await closedServer(2)];
  const manager = new Caller(dc1.agent, FIRST_TOKEN);
  const root = { SecretID: ROOT, Policies: [{ Name: 'global-management' }] };
  await eventually(() => manager.ok('PUT acl/token', root));
  const notReady = { status: 500, text: expect.stringContaining('yet to set up access control') };
  await eventually(() => dc2.ok('GET operator/area'));
  expect(await dc2.ask('GET snapshot/check')).toMatchObject({ status: 200 });
  const area = { PeerDatacenter: 'dc1' };
  // Ask at once, since each request waits some seconds for the tokens.
  const [explanations, refusals] = await Promise.all([
    Promise.all([ROOT, JOIN_TOKEN].map((token) => konsul(dc2, 'explain', token))),
    Promise.all([
      dc2.ask('GET kv/global/a'),
      dc2.ask('PUT kv/global/a', 'x'),
      dc2.ask('PUT acl/policy', { Name: 'early' }),
      dc2.ask('PUT config', { Kind: 'service-defaults', Name: 'web' }),
      new Caller(dc2.agent, JOIN_TOKEN).ask('POST operator/area', area),
    ]),
  ]);
  expect(refusals).toMatchObject(refusals.map(() => notReady));
  expect((await new Caller(dc2.agent, '').ask('POST operator/area', area)).status).toBe(403);
  for (const { code, stdout } of explanations) {
    expect([code === 0, stdout]).toEqual([false, expect.stringContaining('has no tokens yet')]);
    expect(stdout).toContain('"dc1", which primary_datacenter names, cannot be found');
  }

  await link(dc1, dc2);
  await federate(dc1, dc2);
  await dc2.ok('PUT kv/global/a', 'x');
  // The server's own sync has failed for lack of tokens, and is reported until its next attempt.
  const { stdout } = await konsul(dc2, 'explain');
  expect(stdout).toMatch(/^dc2 works/);
  expect(stdout.replace('(health-out-of-date)', '')).not.toMatch(/\([a-z-]+\)\.$/m);
  await eventually(async () => expect(await konsul(dc2, 'explain')).toMatchObject({ code: 0 }));

  // The secret in the server's file is worth nothing once the primary has deleted its token.
  const { AccessorID } = await dc1.ok<{ AccessorID: string }>('GET acl/token/self');
  await manager.ok(`DELETE acl/token/${AccessorID}`);
  await eventually(async () => expect((await dc2.ask('GET operator/area')).status).toBe(403));
});

test('a new gossip key reaches the WAN pool of a datacenter behind an area', async () => {
  const [dc1, dc2] = [await closedServer(1), await closedServer(2)];
  await link(dc1, dc2);
  await federate(dc1, dc2);
  for (const step of [`-install=${NEW_KEY}`, `-use=${NEW_KEY}`, `-remove=${OLD_KEY}`]) {
    await succeeds(dc1, `keyring ${step}`);
  }
  const pools =
    await dc2.ok<{ WAN: boolean; Datacenter: string; Keys: object }[]>('GET operator/keyring');
  expect(pools.map(({ WAN, Datacenter, Keys }) => [WAN, Datacenter, Object.keys(Keys)])).toEqual([
    [true, 'dc2', [NEW_KEY]],
    [true, 'dc1', [NEW_KEY]],
    [false, 'dc2', [NEW_KEY]],
    [false, 'dc1', [NEW_KEY]],
  ]);
});

test('the operators of the guide write back what a secondary has set aside', async () => {
  const [dc1, dc2] = [await closedServer(1), await closedServer(2, '')];
  await eventually(() => dc2.ok('PUT kv/global/own', 'of dc2'));
  await link(dc1, dc2);
  await federate(dc1, dc2);
  const operators = await dc2.tokenWith('operators', 'operator = "write"\nacl = "write"');
  const line = 'datacenter set-aside -write-back -prefix=global/ -yes';
  expect(await konsul(dc2, line, operators.SecretID)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Written back: 1. Left alone: 0.'),
  });
  expect((await dc1.ask('GET kv/global/own?raw')).text).toBe('of dc2');
  expect(
    (await new Caller(dc2.agent, operators.SecretID).ask('PUT kv/global/own', 'x')).status,
  ).toBe(403);

  const readers = await dc2.tokenWith('readers', 'operator = "read"');
  expect(await konsul(dc1, 'cluster reconcile -yes', readers.SecretID)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("lacks permission 'operator:write'"),
  });
});

test('a change of the primary warns of exactly the datacenters that it cuts off', async () => {
  const [dc1, dc2, dc3] = [await closedServer(1), await closedServer(2), await closedServer(3)];
  await link(dc1, dc2);
  await link(dc1, dc3);
  await federate(dc1, dc2, dc3);
  const plans = async (): Promise<string[]> => [
    (await konsul(dc1, 'datacenter switch dc2')).stdout,
    (await konsul(dc1, 'datacenter federate -primary=dc2 -secondary=dc1')).stdout,
  ];
  // The plan names dc1, too, until dc1 and dc2 have a route to each other.
  await eventually(async () => {
    for (const plan of await plans()) expect(plan).toContain('There is no route from dc3 to dc2');
  });
  await link(dc2, dc3);
  await eventually(async () => {
    for (const plan of await plans()) {
      expect(plan).toContain('dc2 becomes the primary');
      expect(plan).not.toContain('There is no route');
    }
  });
});

test('explain, the list of services and an export show only what a token may read', async () => {
  const dc1 = await closedServer(1, '');
  const register = (Node: string, Service: string): Promise<unknown> =>
    dc1.ok('PUT catalog/register', {
      ...{ Node, Address: '127.0.36.9' },
      Service: { Service, Tags: [`tag-of-${Node}`] },
      Checks: [
        { CheckID: Service, Name: 'up', ServiceID: Service, Output: `output of ${Node}` },
        { Name: 'disk', Output: `disk of ${Node}` },
      ],
    });
  await eventually(() => register('open-1', 'web'));
  await register('hidden-1', 'web');
  await register('open-1', 'hidden-db');
  for (const key of ['app/open', 'app/hidden']) await dc1.ok(`PUT kv/${key}`, 'x');
  const operator = await dc1.tokenWith('operator', 'operator = "read"');
  const narrow = await dc1.tokenWith(
    'narrow',
    `operator = "read"
    service "web" { policy = "read" }
    node_prefix "open-" { policy = "read" }
    key_prefix "app/open" { policy = "read" }`,
  );
  const explained = async (name: string, token: string): Promise<string> =>
    (await konsul(dc1, `explain ${name}`, token)).stdout.replaceAll(name, 'NAME');

  expect(await explained('web', ROOT)).toContain('output of hidden-1');
  const partly = await explained('web', narrow.SecretID);
  expect(partly).toMatch(/output of open-1.*this token may not read/s);
  expect(partly).not.toContain('hidden-1');
  const unknown = await explained('no-such-name', operator.SecretID);
  expect(unknown).toMatch(/^NAME cannot be judged with this token\..*lacks service:read/s);
  expect(unknown).toContain('Give a token with the permissions');
  for (const name of ['hidden-db', 'hidden-1']) {
    expect(await explained(name, operator.SecretID)).toBe(unknown);
  }

  for (const path of ['catalog/services', 'catalog/services?dc=*']) {
    const services = await new Caller(dc1.agent, narrow.SecretID).ok(`GET ${path}`);
    expect(services, path).toEqual({ web: ['tag-of-open-1'] });
  }

  const exportCode = async (prefix: string, token: string): Promise<number> =>
    (await konsul(dc1, `kv export ${prefix}`, token)).code;
  expect(await exportCode('app/', narrow.SecretID)).toBe(1);
  expect(await exportCode('app/open', narrow.SecretID)).toBe(0);
  expect(await exportCode('app/', '')).toBe(1);
  await dc1.ok('PUT acl/token/00000000-0000-0000-0000-000000000002', {
    Policies: [{ Name: 'narrow' }],
  });
  expect(await exportCode('app/open', '')).toBe(0);
});
