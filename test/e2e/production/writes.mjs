// Routes and commands that change something. Each success is checked against the state.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { eventually, ownCheckout } from '../../support/processes/agent-process.mjs';

async function keyCases({ dc1, dc2 }, check) {
  const valueAt = async ({ client }, key) => {
    const { status, text } = await client.ask(`GET kv/${key}?raw`);
    return status === 404 ? undefined : text;
  };
  const expectEverywhere = (key, value) =>
    eventually(`${key} is ${value}`, async () => {
      assert.deepEqual([await valueAt(dc1, key), await valueAt(dc2, key)], [value, value]);
    });
  const { client } = dc2;

  await check('keys of another datacenter', async () => {
    await client.konsul('kv put -datacenter=dc1 trial/a one');
    assert.deepEqual(
      [await valueAt(dc1, 'trial/a'), await valueAt(dc2, 'trial/a')],
      ['one', undefined],
    );
    assert.notEqual(
      (await client.run('kv put -datacenter=dc1 -cas -modify-index=1 trial/a two')).code,
      0,
    );
    await client.konsul('kv delete -datacenter=dc1 -recurse trial/');
    assert.equal(await valueAt(dc1, 'trial/a'), undefined);
  });

  await check('a global key and its undo', async () => {
    for (const value of ['good', 'bad']) await client.konsul(`kv set -global trial ${value}`);
    assert.equal(await valueAt(dc1, 'global/trial'), 'bad');
    await client.konsul('global undo -yes trial');
    await expectEverywhere('global/trial', 'good');
  });

  await check('sessions and locks', async () => {
    const { ID } = await client.ok('PUT session/create', { TTL: '1h', LockDelay: '0s' });
    assert.equal(await client.ok(`PUT kv/trial/held?acquire=${ID}`), true);
    assert.equal((await client.ok(`PUT session/renew/${ID}`))[0].ID, ID);
    await client.ok(`PUT session/destroy/${ID}`);
    assert.equal((await client.get('kv/trial/held'))[0].Session, undefined);
    assert.equal(await client.konsul('lock trial/lock', 'echo $CONSUL_LOCK_HELD'), 'true\n');
    assert.deepEqual(await client.get('session/list'), []);
  });

  await check('a global lock', async () => {
    const token = await client.konsul('lock global/trial-lock', 'echo $KONSUL_FENCING_TOKEN');
    const path = 'global/lock/global/trial-lock/.lock';
    const holder = '3f0c8a52-9d3e-4b7a-8c11-2e5f7a9b0c34';
    const { FencingToken } = await client.ok(`PUT ${path}?acquire=${holder}&ttl=1m`);
    assert.ok(FencingToken > Number(token));
    assert.equal((await client.get(path)).Holder, holder);
    await client.ok(`PUT ${path}?release=${holder}`);
  });

  await check('a rollout is paused, continued and aborted', async () => {
    const stateOf = async () => (await client.get('rollout/trial')).State;
    await client.konsul('rollout start -id=trial -wave=dc2 -hold=1h global/trial=staged');
    await eventually('the wave opens', async () =>
      assert.equal(await valueAt(dc2, 'global/trial'), 'staged'),
    );
    assert.equal(await valueAt(dc1, 'global/trial'), 'good');
    for (const [command, state] of Object.entries({
      pause: 'paused',
      continue: 'open',
      abort: 'aborted',
    })) {
      await client.konsul(`rollout ${command} trial`);
      assert.equal(await stateOf(), state);
    }
    await expectEverywhere('global/trial', 'good');
  });

  await check('a rollout prefix', async () => {
    await client.konsul('rollout prefix set -wave=dc2 -hold=1s global/waves/');
    assert.match(await dc1.client.konsul('rollout prefix list'), /global\/waves\/ +dc2/);
    const { headers } = await client.ask('PUT kv/global/waves/a', 'new');
    await client.konsul(`rollout show -wait ${headers['x-konsul-rollout']}`);
    await expectEverywhere('global/waves/a', 'new');
    await client.konsul('rollout prefix delete global/waves/');
    assert.doesNotMatch(await dc1.client.konsul('rollout prefix list'), /global\/waves\//);
  });
}

async function serviceCases({ dc1, dc2 }, check) {
  const { client } = dc2;
  /** The statuses of the checks of the service `trial`, as the other datacenter sees them. */
  const expectChecks = (expected) =>
    eventually(`the checks are ${expected}`, async () => {
      const [instance] = await dc1.client.get('health/service/trial?dc=dc2');
      const checks = instance?.Checks.filter(({ CheckID }) => /trial|maintenance/.test(CheckID));
      assert.deepEqual(checks?.map(({ Status }) => Status).sort(), expected);
    });

  await check('a service with checks and maintenance', async () => {
    await client.konsul('services register -name=trial -port=80');
    await client.ok('PUT agent/check/register', {
      Name: 'trial-up',
      ServiceID: 'trial',
      TTL: '1h',
    });
    for (const [word, status] of Object.entries({
      warn: 'warning',
      fail: 'critical',
      pass: 'passing',
    })) {
      await client.ok(`PUT agent/check/${word}/trial-up`);
      await expectChecks([status]);
    }
    await client.ok('PUT agent/check/update/trial-up', { Status: 'warning' });
    await expectChecks(['warning']);
    await client.ok('PUT agent/check/deregister/trial-up');
    for (const scope of ['', ' -service=trial']) {
      await client.konsul(`maint -enable${scope}`);
      await expectChecks(['critical']);
      await client.konsul(`maint -disable${scope}`);
      await expectChecks([]);
    }
    await client.konsul('services deregister -id=trial');
    await expectChecks(undefined);
  });

  await check('the state of a sidecar', async () => {
    const service = { Name: 'tested', Port: 80, Connect: { SidecarService: {} } };
    await client.ok('PUT agent/service/register', service);
    await eventually('the other datacenter sees it connected', async () => {
      await client.ok('PUT agent/sidecar/tested-sidecar-proxy');
      const [sidecar] = await dc1.client.get('internal/sidecars/tested?dc=dc2');
      assert.equal(sidecar?.State, 'connected');
    });
    await client.konsul('services deregister -id=tested');
  });

  await check('a node without an agent', async () => {
    const node = { Datacenter: 'dc2', Node: 'outside', Address: '127.1.1.1' };
    await dc1.client.ok('PUT catalog/register', { ...node, Service: { Service: 'trial' } });
    await expectChecks([]);
    await dc1.client.ok('PUT catalog/deregister', node);
    assert.equal(await client.get('catalog/node/outside'), null);
  });

  await check('an event for another datacenter', async () => {
    await dc1.client.konsul('event -datacenter=dc2 -name=trial payload');
    await eventually('it arrives', async () =>
      assert.equal((await client.get('event/list?name=trial'))[0].Payload, btoa('payload')),
    );
  });
}

async function ruleCases(fleet, check) {
  const [client, primary] = [fleet.dc2.client, fleet.dc1.client];
  const isAllowed = async () =>
    (await primary.get('connect/intentions/check?source=a&destination=b')).Allowed;

  await check('config entries', async () => {
    fleet.write('entry.hcl', 'Kind = "service-defaults"\nName = "trial"\nProtocol = "http"');
    await client.konsul('config write entry.hcl');
    assert.equal((await primary.get('config/service-defaults/trial')).Protocol, 'http');
    await client.konsul('config delete -kind=service-defaults -name=trial');
    assert.equal(await primary.statusOf('config/service-defaults/trial'), 404);
  });

  await check('intentions', async () => {
    await client.konsul('intention create a b');
    assert.equal(await isAllowed(), true);
    const { TrustDomain } = await primary.get('agent/connect/ca/roots');
    const ClientCertURI = `spiffe://${TrustDomain}/ns/default/dc/dc2/svc/a`;
    const answer = await primary.ok('POST agent/connect/authorize', { Target: 'b', ClientCertURI });
    assert.equal(answer.Authorized, true);
    await client.konsul('intention delete a b');
    assert.equal(await isAllowed(), false);
    const intention = { SourceName: 'a', DestinationName: 'b', Action: 'deny' };
    const { ID } = await client.ok('POST connect/intentions', intention);
    await client.ok(`PUT connect/intentions/${ID}`, { ...intention, Action: 'allow' });
    assert.equal(await isAllowed(), true);
    await client.ok(`DELETE connect/intentions/${ID}`);
    assert.equal(await isAllowed(), false);
  });

  await check('a global prepared query', async () => {
    const query = (Service) => ({ Name: 'trial', Global: true, Service: { Service } });
    const { ID } = await client.ok('POST query', query('nothing'));
    await client.ok(`PUT query/${ID}`, query('open-svc-1'));
    assert.equal((await primary.get('query/trial/execute')).Nodes.length, 90);
    await client.ok(`DELETE query/${ID}`);
    assert.equal(await primary.statusOf('query/trial/execute'), 404);
  });

  await check('an import from Consul', async () => {
    const file = join(ownCheckout, 'packages/agent/test/fixtures/consul-1.16.1.snap');
    await client.konsul('snapshot import', file);
    assert.equal((await client.get('kv/app/binary'))[0].Value, 'AAH+/4A=');
    assert.equal((await client.get('catalog/service/db'))[0].ServicePort, 5432);
  });
}

async function mirrorCases({ dc1, dc2 }, check) {
  const { client } = dc2;
  const copy = async () => (await client.get('mirror'))[0].Copies[0];

  await check('a mirror needs a token that reads its whole prefix', async () => {
    const create = 'mirror create -from=dc* -to=mirrored/{datacenter}/';
    await dc1.client.ok('PUT kv/outbox/a', 'one');
    assert.match((await client.run(`${create} outbox/`)).stderr, /lacks permission 'key:read'/);
    await client.konsul(`${create} -from-token=${client.token} outbox/`);
    await client.konsul('mirror update -max-bytes=2MiB mirrored/{datacenter}/');
    await eventually('the key is copied', async () =>
      assert.equal(await client.get('kv/mirrored/dc1/a?raw'), 'one'),
    );
    assert.match(await client.konsul('mirror list'), /mirrored\/dc1\/ +dc1 +current +1 /);
    assert.ok(!(await client.ask('GET mirror')).text.includes(client.token));
    const [{ ID, To }] = await client.get('mirror');
    assert.equal((await client.get(`mirror/${ID}`)).To, To);
    assert.equal((await client.ask('PUT kv/mirrored/dc1/a', 'two')).status, 400);
    await client.konsul('mirror delete -delete-keys mirrored/dc1/');
    await eventually('it is copied again', async () => assert.equal((await copy()).Keys, 1));
    await client.konsul('mirror delete -delete-keys mirrored/{datacenter}/');
    assert.equal(await client.statusOf('kv/mirrored/?keys'), 404);
  });
}

async function operatorCases(fleet, check) {
  const { dc1, dc2 } = fleet;
  const { client } = dc1;
  const statusOf = async (name) =>
    (await client.get('agent/members')).find(({ Name }) => Name === name)?.Status;

  await check('settings of autopilot, of the authority and of an area', async () => {
    await dc2.client.konsul('operator autopilot set-config -datacenter=dc1 -max-trailing-logs=999');
    assert.equal((await client.get('operator/autopilot/configuration')).MaxTrailingLogs, 999);
    fleet.write('ca.json', { Provider: 'consul', Config: { LeafCertTTL: '96h' } });
    await client.konsul('connect ca set-config -config-file=ca.json');
    assert.match((await client.get('connect/ca/configuration')).Config.LeafCertTTL, /^96h/);
    await client.konsul('operator area create -peer-datacenter=dc9');
    await client.konsul('operator area update -peer-datacenter=dc9 -relay-to=dc8');
    const areaOf = async () =>
      (await client.get('operator/area')).find((one) => one.PeerDatacenter === 'dc9');
    assert.deepEqual((await areaOf()).RelayTo, ['dc8']);
    await client.konsul('operator area delete -peer-datacenter=dc9');
    assert.equal(await areaOf(), undefined);
    await client.konsul('operator area create -peer-datacenter=dc9 -tenant');
    assert.equal((await areaOf()).Tenant, true);
    await client.konsul('operator area delete -peer-datacenter=dc9');
  });

  await check('the leadership is handed over', async () => {
    const transfers = [
      (id) => client.konsul(`operator raft transfer-leader -id=${id}`),
      (id) => client.ok(`PUT operator/raft/transfer-leader?id=${id}`),
    ];
    for (const transfer of transfers) {
      const { Servers } = await client.get('operator/raft/configuration');
      const next = Servers.find(({ Leader }) => !Leader);
      // A new leader refuses until it has heard from the server. Any other error is final.
      const failure = await eventually('the leader has heard from it', () =>
        transfer(next.ID).then(
          () => undefined,
          (error) => (/does not answer/.test(error.message) ? Promise.reject(error) : error),
        ),
      );
      assert.ifError(failure);
      await eventually('it leads', async () =>
        assert.equal(await client.get('status/leader'), next.Address),
      );
    }
  });

  await check('an agent joins, leaves, and is pruned', async () => {
    const agent = dc1.newAgent('client', 11, {
      retry_join: [],
      acl: { tokens: { agent_recovery: 'recovery' } },
    });
    await agent.start();
    const recovery = fleet.callerAt(agent).withToken('recovery');
    // An agent gets the certificate for its address only after it has joined.
    await eventually('it joins', () =>
      recovery.konsul(`join -http-addr=http://${agent.address} ${dc1.servers[0].host}`),
    );
    await eventually('it is alive', async () => assert.equal(await statusOf(agent.name), 1));
    await eventually('it leaves', () => fleet.callerAt(agent).konsul('leave'));
    await eventually('it has left', async () => assert.equal(await statusOf(agent.name), 3));
    await agent.stop();
    await client.konsul(`force-leave -prune ${agent.name}`);
    await eventually('it is gone', async () => assert.equal(await statusOf(agent.name), undefined));
  });
}

export async function writeCases(fleet, check) {
  for (const cases of [keyCases, mirrorCases, serviceCases, ruleCases, operatorCases])
    await cases(fleet, check);
}
