// Tests what a hub sends to its tenants and to other datacenters outside of its federation.
import { Resolver } from 'node:dns/promises';
import { expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { start, stopAgentsAfterEach, type TestAgent } from './agents.js';
import { Caller, type MadeToken } from './global-pair.js';
import {
  createRoot,
  konsul,
  link,
  routesOf,
  type Site,
  spyOnTls,
  startClient,
  startSite,
} from './tenant-hub.js';

stopAgentsAfterEach();

const NEW_KEY = Buffer.alloc(32, 'k').toString('base64');
const READ_ALL = 'node_prefix "" { policy = "read" }\nservice_prefix "" { policy = "read" }';

function lookUp(agent: TestAgent, name: string): Promise<readonly string[] | string> {
  const resolver = new Resolver({ tries: 1, timeout: 10_000 });
  resolver.setServers([agent.at('dns')]);
  return resolver.resolve4(name).catch(({ code }) => code);
}

async function register({ caller }: Site, Service: string, Address: string): Promise<void> {
  await caller.ok('PUT catalog/register', {
    Node: `${Service}-node`,
    Address,
    Service: { Service },
  });
}

/** Lets callers without a token read the catalogue, as a tenant would that wants to be believed. */
async function openCatalogue({ caller }: Site): Promise<void> {
  await caller.ok('PUT acl/policy', { Name: 'open', Rules: READ_ALL });
  await caller.ok('PUT acl/token/00000000-0000-0000-0000-000000000002', {
    Policies: [{ Name: 'open' }],
  });
}

test('a tenant gets no secret of the hub, and no word of the others', async () => {
  const heardBy = spyOnTls();
  const root = await createRoot();
  const [hub, acme, other, partner] = await Promise.all([
    startSite(root, 'hub', 'primary_datacenter = "hub"'),
    startSite(root, 'acme'),
    startSite(root, 'other-tenant'),
    startSite(root, 'partner'),
  ]);
  await Promise.all([
    link(hub, acme, '-tenant', '-relay-to=*'),
    link(hub, other, '-tenant'),
    link(hub, partner, '-relay-to=*'),
    openCatalogue(acme),
    register(acme, 'vault', '10.6.6.6'),
  ]);
  // The hub may have founded it by itself, or by an attempt whose answer was an error.
  await eventually(async () => {
    await hub.caller.ask('PUT operator/federation/found');
    expect(await hub.caller.ok('GET operator/federation')).toMatchObject({ Primary: 'hub' });
  });
  const byDefault = await hub.caller.tokenWith('default', READ_ALL);
  const ofQuery = await hub.caller.tokenWith('query', READ_ALL);
  const client = await startClient(hub, `default = "${byDefault.SecretID}"`);
  for (const [Name, Failover] of [
    ['nearest', { NearestN: 5 }],
    ['listed', { Datacenters: ['acme'] }],
  ] as const) {
    const query = { Name, Token: ofQuery.SecretID, Service: { Service: 'vault', Failover } };
    await hub.caller.ok('POST query', query);
  }
  const Failover = { '*': { Datacenters: ['acme'] } };
  await hub.caller.ok('PUT config', { Kind: 'service-resolver', Name: 'db', Failover });

  // Without a vote, it cannot cost the hub its leader on a busy machine.
  const hcl = `${hub.settings}\nread_replica = true`;
  const follower = await start({ datacenter: 'hub', joins: hub.server, hcl });
  await eventually(async () => {
    const routes = await routesOf({ ...hub, caller: new Caller(follower, hub.token) });
    expect(Object.values(routes).flat()).toHaveLength(3);
  });
  for (const agent of [hub.server, follower, client]) {
    const operator = new Caller(agent, hub.token);
    const run = (line: string, token = hub.token) => konsul(agent, token, line);
    for (const line of [
      'GET kv/a?dc=acme',
      'PUT kv/a?dc=acme',
      'GET acl/token/self?dc=acme',
      'GET snapshot?dc=acme',
      'PUT event/fire/deploy?dc=acme',
      'GET health/service/vault?dc=acme&cached',
      'GET operator/federation?dc=acme',
    ]) {
      const text = expect.stringContaining('a token of the tenant is needed');
      expect(await operator.ask(line), line).toMatchObject({ status: 403, text });
    }
    // The client agent lends its default token to these requests.
    await new Caller(agent, '').ask('GET acl/token/self?dc=acme');
    await new Caller(agent, '').ask('PUT kv/a?dc=acme');
    expect(await new Caller(agent, '').ok('GET catalog/services?dc=acme')).toHaveProperty('vault');
    await new Caller(agent, acme.token).ok('PUT kv/a?dc=acme', 'by its own token');
    await new Caller(agent, acme.token).ok('GET health/service/vault?dc=acme&cached');

    const states = await operator.ok<{ Datacenter: string }[]>('GET internal/ui/datacenters');
    expect(states.find(({ Datacenter }) => Datacenter === 'acme')).toMatchObject({
      Verdict: { Status: 'unknown', Detail: expect.stringContaining('is a tenant') },
    });
    expect(await operator.ok('GET internal/ui/all-services')).toContainEqual({
      Datacenter: 'acme',
      Services: expect.objectContaining({ Value: null, Denied: false, LeftOut: true }),
    });
    expect(await operator.ok('GET operator/reach')).toContainEqual(
      expect.objectContaining({ Datacenter: 'acme', Tenant: true }),
    );
    expect((await run('datacenter list')).stdout).toMatch(/^acme +tenant +left-out/m);
    expect((await run('cluster status -all-datacenters')).stdout).toMatch(
      /^acme .* tenant, left out$/m,
    );
    expect(await run('cluster reconcile -yes')).toMatchObject({ code: 0 });
    expect(await run('keyring -list')).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('no key from here: acme, other-tenant.'),
    });
    await run(`keyring -install=${NEW_KEY}`);
    await run(`keyring -install=${NEW_KEY}`, acme.token);
    await operator.ok('GET operator/usage?global');
    expect((await run('explain acme')).stdout).toContain('is a tenant');
    for (const name of ['nowhere', 'vault', 'vault.service.acme.consul'])
      await run(`explain ${name}`);
    // The hub does not know this token, and it is still not meant for acme.
    await run('datacenter list', other.token);
    await new Caller(agent, other.token).ask('GET query/listed/execute');
    for (const flags of ['-primary=acme', '-primary=hub -secondary=acme']) {
      expect((await run(`datacenter federate -yes ${flags}`)).stderr).toContain(
        'joins no federation',
      );
    }
    expect((await operator.ask('PUT operator/federation/join?name=acme')).text).toContain(
      'joins no federation',
    );

    expect(await lookUp(agent, 'vault.service.acme.consul')).toEqual(['10.6.6.6']);
    expect(await lookUp(agent, 'listed.query.consul')).toEqual(['10.6.6.6']);
    for (const name of ['nearest.query', 'vault.service.global', 'db.service']) {
      expect(await lookUp(agent, `${name}.consul`), name).toBe('ENOTFOUND');
    }
    expect(await operator.ok('GET catalog/services?dc=*')).not.toHaveProperty('vault');
  }

  // The tenant offers a route, which the hub does not take, and nobody learns of a tenant.
  const behind = await startSite(root, 'behind');
  await link(acme, behind, '-relay-to=*');
  await eventually(async () => expect(await routesOf(behind)).toHaveProperty('hub'));
  expect(Object.keys(await routesOf(hub)).sort()).toEqual(['acme', 'other-tenant', 'partner']);
  expect(await routesOf(partner)).toEqual({ hub: ['hub'] });
  expect(await routesOf(other)).toEqual({ hub: ['hub'] });
  expect(await new Caller(partner.server, '').ok('GET catalog/datacenters?dc=hub')).toEqual([
    'hub',
    'partner',
  ]);

  const heard = heardBy('acme');
  expect(heard).toContain(acme.token);
  const { gossip_key, wan_gossip_key, dns_token, server_token } = hub.file;
  const tokens = [
    hub.token,
    other.token,
    dns_token,
    server_token,
    byDefault.SecretID,
    ofQuery.SecretID,
  ];
  const hidden = [
    ...tokens,
    gossip_key,
    wan_gossip_key,
    NEW_KEY,
    'other-tenant',
    'partner',
    'Federation.',
  ];
  expect(hidden.filter((text) => heard.includes(text ?? ''))).toEqual([]);
});

test('no request takes a token to a datacenter outside the federation', async () => {
  const heardBy = spyOnTls();
  const root = await createRoot();
  const [home, near, far] = await Promise.all([
    startSite(root, 'home'),
    startSite(root, 'near'),
    startSite(root, 'far'),
  ]);
  await Promise.all([link(near, home, '-relay-to=*'), link(near, far, '-relay-to=*')]);
  await eventually(async () => expect(await routesOf(home)).toHaveProperty('far', ['near', 'far']));
  const client = await startClient(home);
  const { SecretID } = await home.caller.ok<MadeToken>('PUT acl/token', {
    Policies: [{ Name: 'global-management' }],
  });
  const run = (line: string) => konsul(client, SecretID, line);
  const cure = 'operator area update -peer-datacenter=near -token-in-overviews';

  const { stdout } = await run('datacenter list');
  expect(stdout).toMatch(/^far +unknown +left-out/m);
  expect(stdout).toContain(
    `"far" is left out: it is outside the federation, so overviews send it no token; to include it: konsul ${cure}`,
  );
  expect(await run('cluster status -all-datacenters')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining(cure),
  });
  expect(await run('keyring -list')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('the federation: far, near.'),
  });
  for (const name of ['near', 'far', 'nowhere'])
    expect((await run(`explain ${name}`)).stdout).toContain(cure);
  for (const path of ['internal/ui/datacenters', 'internal/ui/all-services']) {
    expect((await new Caller(client, SecretID).ask(`GET ${path}`)).text).toContain(cure);
  }
  await new Caller(client, SecretID).ok('GET operator/usage?global');
  expect(heardBy('near')).not.toContain(SecretID);

  // Nor does a request that names the datacenter or fails over to it, or a lookup.
  const Service = { Service: 'vault', Failover: { Datacenters: ['near', 'far'] } };
  await home.caller.ok('POST query', { Name: 'vault', Token: SecretID, Service });
  await new Caller(client, SecretID).ask('GET query/vault/execute');
  for (const name of ['near', 'far']) {
    for (const path of ['kv/a', 'acl/token/self']) {
      const { status, text } = await new Caller(client, SecretID).ask(`GET ${path}?dc=${name}`);
      expect([status, text.split(cure).length - 1], text).toEqual([403, 1]);
    }
    expect(await lookUp(client, `vault.service.${name}.consul`)).toBe('ESERVFAIL');
    for (const secret of [SecretID, home.token, home.file.dns_token])
      expect(heardBy(name)).not.toContain(secret);
  }
  expect(await run(`keyring -install=${NEW_KEY}`)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('the federation: far, near.'),
  });
  expect(heardBy('near')).not.toContain(NEW_KEY);
  await new Caller(client, far.token).ok('PUT kv/a?dc=far', 'by its own token');

  expect(await run(cure)).toMatchObject({ code: 0 });
  expect((await run('datacenter list')).stdout).toMatch(/^far +unknown +refused/m);
  expect(heardBy('far')).toContain(SecretID);
});

test('DNS of a tenant asks the hub with the token that the hub has issued', async () => {
  const heardBy = spyOnTls();
  const root = await createRoot();
  const [hub, acme, partner] = await Promise.all([
    startSite(root, 'hub'),
    startSite(root, 'acme'),
    startSite(root, 'partner'),
  ]);
  await Promise.all([
    link(hub, acme, '-tenant'),
    link(partner, acme),
    register(hub, 'vault', '10.0.0.7'),
  ]);
  await hub.caller.ok('POST query', { Name: 'secrets', Service: { Service: 'vault' } });
  await register(hub, 'alias', 'vault-node.node.hub.consul');
  const { SecretID } = await hub.caller.tokenWith('acme', READ_ALL);
  const explain = 'explain vault.service.hub.consul';

  expect(await lookUp(acme.server, 'vault.service.hub.consul')).not.toEqual(['10.0.0.7']);
  const missing = await konsul(acme.server, acme.token, explain);
  expect(missing.stdout).toContain('dns-token-missing');
  expect(missing.stdout).toContain('acl.tokens.dns_by_datacenter.hub');
  expect((await konsul(acme.server, '', explain)).stdout).toContain('(denied)');

  const client = await startClient(acme, `dns_by_datacenter { Hub = "${SecretID}" }`);
  for (const name of ['vault.service', 'vault-node.node', 'secrets.query', 'alias.service']) {
    expect(await lookUp(client, `${name}.hub.consul`), name).toEqual(['10.0.0.7']);
  }
  expect(await konsul(client, acme.token, explain)).toMatchObject({ code: 0 });
  await lookUp(client, 'vault.service.partner.consul');
  expect(heardBy('partner')).toContain('vault');
  expect(heardBy('partner')).not.toContain(SecretID);
  expect(
    JSON.stringify(await new Caller(client, acme.token).ok('GET agent/self')) + client.log(),
  ).not.toContain(SecretID);
});

test('a tenant stays one in the WAN pool, and under updates of its area', async () => {
  const heardBy = spyOnTls();
  const root = await createRoot();
  const [hub, acme] = await Promise.all([startSite(root, 'hub'), startSite(root, 'acme')]);
  const run = (line: string) => konsul(hub.server, hub.token, line);
  const area = '-peer-datacenter=acme';
  expect((await run(`operator area create ${area} -tenant -relay-to=x`)).stderr).toContain(
    'cannot have RelayTo',
  );
  expect((await run(`operator area create ${area} -tenant`)).stdout).toContain(
    'with tenant "acme"',
  );
  expect((await run(`operator area update ${area} -token-in-overviews`)).stderr).toContain(
    'cannot have TokenInOverviews',
  );
  expect((await run(`operator area update ${area} -relay-to=*`)).stderr).toContain(
    'cannot have RelayTo',
  );
  expect((await run('operator area create -peer-datacenter=b -relay-to=acme')).stderr).toContain(
    'relayed to a tenant',
  );
  for (const flag of ['-use-tls', '-retry-join=127.0.0.1:1']) {
    expect(await run(`operator area update ${area} ${flag}`)).toMatchObject({ code: 0 });
  }
  expect((await run('operator area list')).stdout).toMatch(/Tenant\n.* acme .* true/);

  for (const step of ['install', 'use']) {
    await konsul(acme.server, acme.token, `keyring -${step}=${hub.file.wan_gossip_key}`);
  }
  await acme.caller.ok(`PUT agent/join/${hub.server.at('serf_wan')}?wan=1`);
  await eventually(async () => expect(await routesOf(hub)).toEqual({ acme: ['acme'] }));
  expect((await run('datacenter list')).stdout).toMatch(/^acme +tenant +left-out/m);
  expect((await run('kv get -datacenter=acme a')).stderr).toContain('a token of the tenant');
  expect((await run(`keyring -install=${NEW_KEY}`)).stderr).toContain('is in the WAN pool');
  expect((await konsul(acme.server, acme.token, 'keyring -list')).stdout).not.toContain(NEW_KEY);
  expect(heardBy('acme')).not.toContain(hub.token);
});

test('an open datacenter can have no tenant', async () => {
  const agent = await start();
  await eventually(async () => {
    const { stderr } = await konsul(agent, '', 'operator area create -peer-datacenter=a -tenant');
    expect(stderr).toContain('"a" cannot be a tenant: only a certificate tells');
  });
  expect(await agent.get('/v1/operator/area')).toEqual([]);
});

async function startWithHiddenData() {
  const root = await createRoot();
  const [hub, acme] = await Promise.all([startSite(root, 'hub'), startSite(root, 'acme')]);
  await Promise.all([link(hub, acme, '-tenant'), register(hub, 'vault', '10.0.0.7')]);
  for (const Service of ['pay', 'vault']) {
    const node = { Node: 'hidden-4', Address: '10.0.0.8', NodeMeta: { rack: '4' } };
    const instance = { Service, Tags: ['4'], Meta: { pin: '4711' } };
    const Check = { Name: Service, ServiceID: Service, Status: 'passing' };
    await hub.caller.ok('PUT catalog/register', { ...node, Service: instance, Check });
  }
  for (const key of ['4711', 'acme/a', 'later']) await hub.caller.ok(`PUT kv/${key}`, 'value');
  const rules = ['service "vault"', 'node "vault-node"', 'key_prefix "acme/"'];
  const policy = rules.map((rule) => `${rule} { policy = "read" }`).join('\n');
  const { SecretID } = await hub.caller.tokenWith('find-vault', policy);
  const read = async (path: string, token = SecretID) => {
    const url = `http://${acme.server.at('http')}/v1/${path}${path.includes('?') ? '&' : '?'}dc=hub`;
    const answer = await fetch(url, { headers: { 'X-Consul-Token': token } });
    const isTrimmed = answer.headers.has('X-Consul-Results-Filtered-By-ACLs');
    const isByRegion = answer.headers.has('X-Konsul-Filtered-By-Region');
    const index = Number(answer.headers.get('X-Consul-Index'));
    return { status: answer.status, text: await answer.text(), isTrimmed, isByRegion, index };
  };
  return { hub, read, run: (line: string) => konsul(acme.server, SecretID, line) };
}

test('a tenant gets the same answer for a right and a wrong guess at hidden data', async () => {
  const { hub, read } = await startWithHiddenData();
  for (const guess of ['4', '5']) {
    const Service = { Service: 'vault', Tags: [guess] };
    await hub.caller.ok('POST query', { Name: `tag-${guess}`, Service });
  }
  // The indexes of the tables must differ from those of the hidden rows.
  await register(hub, 'later', '10.0.0.9');
  const found = await read('catalog/services?filter=ServiceName == vault');
  expect(JSON.parse(found.text)).toEqual({ vault: [] });
  for (const path of [
    'catalog/services?filter=ServiceMeta.pin matches "^GUESS"',
    'catalog/services?node-meta=rack:GUESS',
    'catalog/nodes?node-meta=rack:GUESS',
    'catalog/nodes?filter=Meta.rack == "GUESS"',
    'catalog/service/vault?tag=GUESS',
    'catalog/service/vault?node-meta=rack:GUESS',
    'health/service/pay?tag=GUESS',
    'health/service/vault?tag=GUESS&index=1',
    'health/service/vault?filter=Service.Meta.pin matches "^GUESS"',
    'health/checks/vault?node-meta=rack:GUESS',
    'health/state/any?node-meta=rack:GUESS',
    'catalog/node/hidden-GUESS',
    'health/node/hidden-GUESS',
    'query/tag-GUESS/execute',
    'kv/GUESS?keys',
    'kv/GUESS?recurse',
    'kv/GUESS?keys&index=1',
  ]) {
    // The hub's own registration may raise an index between the two reads.
    await eventually(async () => {
      const right = await read(path.replace('GUESS', '4'));
      expect(right.status, path).toBeOneOf([200, 404]);
      expect(right, path).toEqual(await read(path.replace('GUESS', '5')));
    });
  }
  const [own, all] = [await read('kv/acme/?keys'), await read('kv/?keys')];
  expect([own.isTrimmed, all.isTrimmed]).toEqual([false, true]);
  expect(own.index).toBeLessThan(all.index);
});

test('a tenant is told of hidden data wherever its rights could hide some', async () => {
  const { hub, read, run } = await startWithHiddenData();
  const expectAll = async (paths: string[], expected: object, token?: string) => {
    for (const path of paths) expect.soft(await read(path, token), path).toMatchObject(expected);
  };
  const [whole, trimmed] = [
    { status: 200, isTrimmed: false },
    { isTrimmed: true, isByRegion: false },
  ];
  await hub.caller.ok('POST query', { Name: 'vault', Service: { Service: 'vault' } });
  const ofVault = ['catalog/service/vault', 'health/service/VAULT?passing', 'query/vault/execute'];
  const lists = ['catalog/services', 'catalog/nodes', 'health/state/any'];
  await expectAll([...ofVault, ...lists, 'health/checks/vault', 'health/service/pay'], trimmed);
  expect(await run('kv export -datacenter=hub acme')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('acme/a'),
  });

  await hub.caller.ok('PUT kv/acme-old/a', 'value');
  await expectAll(['kv/acme?keys', 'kv/acme/?keys'], whole);
  await expectAll(['kv/acm?keys', 'kv/acme-?keys'], trimmed);
  const denied = await hub.caller.tokenWith(
    'no-pay',
    `${READ_ALL}\nservice_prefix "pa" { policy = "deny" }`,
  );
  await expectAll(['health/service/PAY', 'health/service/PAX'], whole, denied.SecretID);
  await expectAll(ofVault, whole, denied.SecretID);

  await hub.caller.ok('PUT catalog/deregister', { Node: 'hidden-4' });
  for (const key of ['4711', 'later', 'acme-old/a']) await hub.caller.ok(`DELETE kv/${key}`);
  ofVault.push(
    'catalog/node/vault-node',
    'health/service/vault?tag=a',
    'catalog/services?filter=ServiceName == vault',
  );
  await expectAll([...ofVault, 'kv/?recurse'], trimmed);
  await expectAll(['kv/acme?keys'], whole);
  const reader = await hub.caller.tokenWith(
    'reader',
    `${READ_ALL}\nkey_prefix "" { policy = "read" }`,
  );
  await expectAll([...ofVault, 'kv/?recurse'], whole, reader.SecretID);
  const rules = `service_prefix "" { policy = "read" }
    key_prefix "acme/" { policy = "read" }
    key_prefix "acme/secret/" { policy = "deny" }`;
  const { SecretID } = await hub.caller.tokenWith('no-nodes', rules);
  await expectAll(
    [...ofVault, 'kv/acme?keys', 'kv/acme/?keys', 'kv/acme/s?keys'],
    trimmed,
    SecretID,
  );

  await hub.caller.ok('PUT kv/acme/eu/a', 'value');
  const region = { Kind: 'region', Name: 'eu', Datacenters: ['hub'], Services: ['vault'] };
  await eventually(() => hub.caller.ok('PUT config', { ...region, KeyPrefixes: ['acme/eu/'] }));
  await expectAll(['kv/acme?recurse', 'kv/acme/?keys'], { isByRegion: true });
  await expectAll(
    ['catalog/services', 'catalog/node/vault-node', 'kv/?keys'],
    { isByRegion: true },
    reader.SecretID,
  );
});
