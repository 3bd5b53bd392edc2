// An open datacenter, and a secured federation with automatic failover, are upgraded from the last
// release under writes, rolled back and upgraded again, by docs/guides/upgrade.md. The federation
// then deletes its bootstrap token, rotates its CA, gains a datacenter and loses its primary.
//   npm run e2e -- upgrade-and-back [--only open|federation] [--from COMMIT]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { AgentProcess, eventually, ownCheckout } from '../support/processes/agent-process.mjs';
import { builtRelease, LAST_RELEASE } from '../support/processes/build-release.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { shellIn, tokenIn, typeUntilOk } from './secure-files/guide.mjs';
import { Writers } from './secure-files/writers.mjs';

const FEDERATION = '/v1/operator/federation';
const OPEN_HOSTS = ['10.70.1.1', '10.70.1.2', '10.70.1.3'];
/** The only servers of dc1 to dc4. */
const FEDERATION_HOSTS = ['10.70.2.1', '10.70.2.2', '10.70.2.3', '10.70.2.4'];
const COMMON = {
  server: true,
  retry_interval: '1s',
};

/** `AgentProcess` passes the address and the data directory as flags, which `validate` cannot see. */
const settingsOf = (directory, name, host) => ({
  ...COMMON,
  bind_addr: host,
  data_dir: join(directory, name),
});
const configOf = (agent) => `${agent.name}.json`;

/** Replaces the servers by this checkout, by the release, and by this checkout again. */
async function upgradeAndBack({ servers, release, shell, writers, replace }) {
  /** @type {[string, string][]} */
  const rounds = [
    ['the upgrade', ownCheckout],
    ['the rollback', release],
    ['the second upgrade', ownCheckout],
  ];
  for (const server of servers) await shell.type(`konsul validate ${configOf(server)}`);
  await shell.type('konsul snapshot save before.snap', servers[0]);
  await shell.type('konsul snapshot inspect before.snap');
  for (const [phase, checkout] of rounds) {
    await replace(checkout);
    await writers.report(phase, { mayFail: true });
  }
}

async function playOpen(directory, release) {
  const joining = { bootstrap_expect: OPEN_HOSTS.length, retry_join: OPEN_HOSTS };
  const servers = OPEN_HOSTS.map((host, at) => {
    const name = `open-${at + 1}`;
    const config = { ...settingsOf(directory, name, host), ...joining };
    return new AgentProcess({ name, host, directory, config });
  });
  const shell = await shellIn(directory);
  const isWhole = (server) =>
    eventually('all servers are healthy', async () => {
      const { Healthy, FailureTolerance } = await server.get('/v1/operator/autopilot/health');
      assert.deepEqual([Healthy, FailureTolerance], [true, 1]);
    });
  const isLeader = async (server) =>
    (await server.get('/v1/status/leader')).startsWith(`${server.host}:`);
  const replace = async (checkout) => {
    const leading = await Promise.all(servers.map(isLeader));
    const followers = servers.filter((_, at) => !leading[at]);
    for (const server of [...followers, ...servers.filter((_, at) => leading[at])]) {
      if (await isLeader(server)) {
        await typeUntilOk(shell, 'konsul operator raft transfer-leader', server);
      }
      await server.stop();
      await server.start(checkout);
      await isWhole(server);
    }
  };
  await Promise.all(servers.map((server) => server.start(release)));
  await isWhole(servers[0]);
  const writers = new Writers(servers);

  shell.env.KONSUL_INSECURE = 'true';
  await upgradeAndBack({ servers, release, shell, writers, replace });

  await writers.stop();
  await writers.checkAll();
  await Promise.all(servers.map((server) => server.stop()));
}

/** Waits until these datacenters are in sync under one primary, and all vote. @returns the primary. */
function wholePrimary(servers) {
  return eventually('all datacenters vote, and are in sync', async () => {
    const all = await Promise.all(servers.map((server) => server.get(FEDERATION)));
    const states = all.map(({ State }) => State);
    assert.deepEqual([...states].sort(), [...servers.slice(1).map(() => 'level'), 'open']);
    assert.equal(new Set(all.map(({ Primary, Epoch }) => `${Primary} ${Epoch}`)).size, 1);
    const { Election } = all[states.indexOf('open')];
    assert.equal(Election?.Voters.filter(({ Reachable }) => Reachable).length, servers.length);
    assert.equal(Election.FailureTolerance, 1);
    return servers[states.indexOf('open')];
  });
}

/** Waits until each server issues certificates from an intermediate of the active root. */
async function untilAllSign(servers, oldKeyIds = []) {
  const keyIds = [];
  for (const server of servers) {
    await eventually(`${server.name} signs with a new key`, async () => {
      const { Roots } = await server.get('/v1/connect/ca/roots');
      const { SigningKeyID } = Roots.find(({ Active }) => Active);
      assert.ok(SigningKeyID && ![...oldKeyIds, ...keyIds].includes(SigningKeyID));
      await server.get(`/v1/agent/connect/ca/leaf/web-${randomUUID()}`);
      keyIds.push(SigningKeyID);
    });
  }
  return keyIds;
}

async function playFederation(directory, release) {
  const init = 'konsul secure init -primary=dc1 -datacenter=';
  const bootstrapToken = tokenIn(
    await (await shellIn(directory, release)).type(`${init}dc1,dc2,dc3`),
  );
  const token = randomUUID();
  const shell = await shellIn(directory);
  const all = FEDERATION_HOSTS.map((host, at) => {
    const name = `dc${at + 1}`;
    const config = {
      ...settingsOf(directory, name, host),
      bootstrap_expect: 1,
      security_file: join(directory, `konsul-${name}-server.json`),
      retry_join_wan: FEDERATION_HOSTS.slice(0, 3),
      retry_interval_wan: '1s',
      global_data: { automatic_failover: true },
    };
    const readyPath = '/v1/agent/version';
    return new AgentProcess({ name, host, directory, token, config, readyPath });
  });
  const servers = all.slice(0, 3);
  const [dc1, , , dc4] = all;
  await Promise.all(servers.map((server) => server.start(release)));
  shell.env.CONSUL_HTTP_TOKEN = bootstrapToken;
  await typeUntilOk(
    shell,
    `konsul acl token create -secret=${token} -policy-name=global-management`,
    dc1,
  );
  const self = await shell.type('konsul acl token read -self -format=json', dc1);
  shell.env.CONSUL_HTTP_TOKEN = token;
  const replace = async (checkout) => {
    const primary = await wholePrimary(servers);
    for (const server of [primary, ...servers.filter((one) => one !== primary)]) {
      await server.stop();
      await server.start(checkout);
      await wholePrimary(servers);
    }
  };
  await wholePrimary(servers);
  const writers = new Writers(servers);
  await upgradeAndBack({ servers, release, shell, writers, replace });

  const assertDeleted = async (some) => {
    for (const { name, address } of some) {
      await eventually(`${name} refuses the bootstrap token`, async () => {
        const headers = { 'X-Consul-Token': bootstrapToken };
        const answer = await fetch(`http://${address}/v1/acl/token/self`, { headers });
        assert.match(`${answer.status} ${await answer.text()}`, /^403 .*ACL not found/);
      });
    }
  };
  await shell.type(`konsul acl token delete -id=${JSON.parse(self).AccessorID}`, dc1);
  await assertDeleted(servers);

  // The files still have the deleted token, so the secondaries must get their intermediates without it.
  const oldKeyIds = await untilAllSign(servers);
  await shell.type('konsul connect ca rotate', await wholePrimary(servers));
  await untilAllSign(servers, oldKeyIds);
  await writers.report('the deletion of the bootstrap token, and the rotation of the CA');

  await shell.type(`${init}dc4`);
  for (const { name } of all) {
    const path = join(directory, `konsul-${name}-server.json`);
    const file = JSON.parse(await readFile(path, 'utf8'));
    await writeFile(path, JSON.stringify({ ...file, management_token: token }));
  }
  await dc4.start();
  const primary = await wholePrimary(all);
  await untilAllSign(all, oldKeyIds);
  await writers.report('the join of dc4');

  const others = all.filter((one) => one !== primary);
  const lostAtMs = performance.now();
  await primary.stop('SIGKILL');
  await eventually('a new primary takes writes', () => others[0].put('/v1/kv/global/after', 'x'));
  const seconds = ((performance.now() - lostAtMs) / 1000).toFixed(1);
  console.log(`global writes resume ${seconds} s after the loss of ${primary.name}`);
  await writers.report('the loss of the primary', { mayFail: true });
  await writers.stop();
  await writers.checkAll(others);
  await assertDeleted(others);
  await Promise.all(others.map((server) => server.stop()));
}

const text = { type: /** @type {const} */ ('string') };
const options = { from: text, only: text };
const { from = LAST_RELEASE, only } = parseArgs({ options, strict: false }).values;
const parts = Object.entries({ open: playOpen, federation: playFederation }).filter(
  ([name]) => only === undefined || only === name,
);
assert.ok(parts.length > 0, '--only takes open or federation');
// Building needs the registry, so it comes before the network of its own.
const release = await builtRelease(from, console.log);
if (isInOwnNetwork()) {
  ip('link set lo up');
  for (const host of [...OPEN_HOSTS, ...FEDERATION_HOSTS]) ip(`address add ${host} dev lo`);
  for (const [name, play] of parts) {
    const directory = await mkdtemp(join(tmpdir(), 'konsul-upgrade-and-back-'));
    console.log(`${name}: logs are in ${directory} until the test has passed`);
    await play(directory, release);
    await rm(directory, { recursive: true });
  }
  process.exit(0);
}
