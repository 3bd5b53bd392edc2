// Moves a real Consul with Vault on top to Konsul by the commands of the guide, and back again.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { endProgram, eventually } from '../support/processes/agent-process.mjs';
import { findPrograms } from '../support/processes/programs.mjs';
import {
  addressesOf,
  callsDb,
  deploy,
  holdLock,
  Secrets,
  Steady,
} from './moving-in/applications.mjs';
import { ConsulSite } from './moving-in/consul-site.mjs';
import { guideBlock, untypedBlocks } from './moving-in/machine.mjs';
import { onAll, runMove, stopConsul, typed } from './moving-in/steps.mjs';
import { step } from './peers/peer-test.mjs';

const BACK = 'Go back to Consul';

const { values: options } = parseArgs({ options: { pause: { type: 'string' } }, strict: false });
/** The time between the import and the start of the client agents. */
const PAUSE_MS = Number(options.pause ?? 0) * 1000;

/** The hashes of Consul's files on a machine. */
function consulFiles(machine) {
  const root = machine.path('var/lib/consul');
  return readdirSync(root, { recursive: true })
    .filter((name) => !name.startsWith('konsul') && statSync(join(root, name)).isFile())
    .map((name) => [
      name,
      createHash('sha256')
        .update(readFileSync(join(root, name)))
        .digest('hex'),
    ]);
}

/** Each instance with the index at which it was registered. */
async function registrations(machine) {
  const lines = [];
  for (const { Node } of await machine.ok('GET catalog/nodes')) {
    const { Services } = await machine.ok(`GET catalog/node/${Node}`);
    for (const { ID, CreateIndex } of Object.values(Services))
      lines.push(`${Node}/${ID} ${CreateIndex}`);
  }
  // The servers register these themselves, the second one once they have bootstrapped a federation.
  return lines.filter((line) => !/\/(consul|konsul-global-data) /.test(line)).sort();
}

/** Starts Consul and its applications. @returns the facts that must survive the move. */
async function setUp(site, programs) {
  await step('Consul starts, with access control and TLS', () => site.start());
  const [app, db, dead] = site.clients;
  const before = { secrets: new Secrets() };
  await step('applications register, and a machine dies', async () => {
    before.token = await deploy(site);
    await dead.stopAgent('kill -KILL "$(cat /run/consul.pid)"');
    await before.secrets.fill(site, db, programs.vault);
    await eventually('the dead machine leaves DNS', async () => {
      assert.deepEqual(await addressesOf(app, 'web'), [app.host]);
    });
  });
  const leafOf = (service) => app.ok(`GET agent/connect/ca/leaf/${service}`);
  return Object.assign(before, {
    lock: await holdLock(app, before.token),
    leaves: { web: await leafOf('web'), api: await leafOf('api') },
    root: (await app.ok('GET connect/ca/roots')).Roots[0].RootCert,
    registrations: await registrations(app),
    watchIndex: (await app.call('GET kv/app/config')).index,
  });
}

/** A Konsul agent that is started too early, and a Consul agent that joins it, stay apart. */
async function tryMixing(site) {
  const [app, , dead] = site.clients;
  const hcl = 'ports { serf_lan = 9301, https = 9501, dns = -1 }, acl { enabled = false }';
  const flags = `-node=early -data-dir=early -pid-file=early.pid -hcl='${hcl}'`;
  const [key] = JSON.parse(readFileSync(app.path('var/lib/consul/serf/local.keyring'), 'utf8'));
  const join = `-encrypt=${key} -retry-join=${app.host}:8301`;
  const early = dead.start(`konsul agent -config-dir=/etc/consul.d ${flags} ${join}`, 'early.log');
  await eventually('Konsul names the reason', () => {
    assert.match(readFileSync(dead.path('early.log'), 'utf8'), /this is Consul 1\.7\.3/);
  });
  await app.ok(`PUT agent/join/${dead.host}:9301`).catch(() => undefined);
  const members = await dead.type('konsul members -format=json -http-addr=https://127.0.0.1:9501');
  assert.deepEqual(
    JSON.parse(members).map(({ Name }) => Name),
    ['early'],
  );
  await endProgram(early, 'SIGKILL');
  // Consul has accepted the agent, as the guide warns.
  await eventually('Consul notices its end', async () => {
    assert.equal((await app.ok('GET health/node/early'))[0]?.Status, 'critical');
  });
}

async function move(site) {
  const clients = site.clients.slice(0, 2);
  const leader = await stopConsul(site.servers, clients);
  const files = [...site.servers, ...clients].map(consulFiles);
  await typed("4. Start Konsul's servers", async (command) => {
    for (const server of site.servers) server.startAgent(command);
    await eventually('the servers have a leader', async () => {
      assert.notEqual(await leader.ok('GET status/leader'), '');
    });
  });
  await typed('5. Import and compare', async (commands) => {
    const output = await leader.type(commands);
    assert.match(output, /^All \d+ objects of Consul are equal here\.$/m);
    return `\n${output.slice(output.search(/^(?:Left out|Imported)/m))}`;
  });
  await delay(PAUSE_MS);
  await typed("6. Start Konsul's client agents", async (command) => {
    for (const client of clients) client.startAgent(command);
    await onAll(clients, (one) =>
      eventually(`${one.name} answers`, () => one.ok('GET kv/app/config')),
    );
  });
  return { leader, files };
}

async function expectSameService(site, before) {
  const [app, db] = site.clients;
  const { token } = before;
  assert.deepEqual(await registrations(app), before.registrations);
  assert.deepEqual(await addressesOf(app, 'web'), [app.host]);
  await assert.rejects(addressesOf(app, 'reports'), { code: 'ENOTFOUND' });
  assert.deepEqual(await addressesOf(db, 'batch'), [app.host]);
  assert.deepEqual(Object.keys(await app.ok('GET agent/services')).sort(), [
    'batch',
    'reports',
    'web',
  ]);
  const [lock] = await app.ok('GET kv/app/leader', undefined, { token });
  assert.deepEqual([lock.Session, lock.LockIndex], [before.lock.session, 1]);
}

async function expectDenial(site, { leaves, root }) {
  const [, db] = site.clients;
  const proxy = db.start('konsul connect proxy -sidecar-for=db', 'proxy.log');
  await eventually('an allowed service gets through', async () =>
    assert.ok(await callsDb(db, leaves.api, root)),
  );
  assert.equal(await callsDb(db, leaves.web, root), false);
  await endProgram(proxy);
}

async function goBack(site, before, files) {
  const [app, db] = site.clients;
  const machines = [...site.servers, app, db];
  await onAll(machines, (one) => one.stopAgent(guideBlock(BACK)));
  assert.deepEqual(machines.map(consulFiles), files);
  for (const machine of [app, db, ...site.servers]) machine.startAgent(guideBlock(BACK, 1));
  await eventually('Consul answers with its data from before the move', async () => {
    assert.equal((await app.ok('GET agent/self')).Config.Version, '1.7.3');
    assert.equal(atob((await app.ok('GET kv/app/config'))[0].Value), 'old');
    assert.deepEqual(await addressesOf(app, 'web'), [app.host]);
  });
  await before.secrets.restart();
  return await before.secrets.readAll();
}

async function play(site, programs) {
  const before = await setUp(site, programs);
  const [app] = site.clients;
  const { token } = before;
  await step("Konsul refuses Consul's agents", () => tryMixing(site));
  await step('the check finds no problem', async () => {
    const outputs = await onAll([site.servers[0], app], (one) =>
      one.type(guideBlock('Prepare', 1)),
    );
    return `\n${outputs[1]}`;
  });
  const written = [];
  const write = async (count) => {
    await app.ok(`PUT kv/app/steady/${count}`, 'x', { token, timeoutMs: 1000 });
    written.push(`app/steady/${count}`);
  };
  const callers = {
    writes: new Steady(write),
    'DNS queries': new Steady(() => addressesOf(app, 'web')),
    'reads of Vault': new Steady(() => before.secrets.read(0), 500),
  };
  await eventually('writes are under way', () => assert.ok(written.length > 3));
  const { leader, files } = await move(site);
  await step('the outage', async () => {
    const gaps = await onAll(Object.entries(callers), ([what, one]) => one.finish(what));
    return gaps.join(', ');
  });
  await step('all data is equal, with every acknowledged write', async () => {
    const keys = new Set(await app.ok('GET kv/app/steady/?keys'));
    assert.deepEqual(
      written.filter((key) => !keys.has(key)),
      [],
    );
    const verify = leader.type('konsul migrate verify -format=json consul.json');
    const results = JSON.parse(await verify.catch(({ output }) => output));
    // After a long outage, Vault takes its lock with a new session.
    const others = results.flatMap(({ Kind, Differences }) =>
      Differences.filter(({ Name }) => !Name.startsWith('vault/core/') && Kind !== 'session'),
    );
    assert.deepEqual(others, []);
  });
  await step('registrations, health, maintenance and the lock are the same', () =>
    expectSameService(site, before),
  );
  await step("the call is denied, and Consul's certificates are valid", () =>
    expectDenial(site, before),
  );
  await step('Vault reads every secret', () => before.secrets.readAll());
  await step('a watcher with its old index sees the next change', async () => {
    const watch = app.ok(`GET kv/app/config?index=${before.watchIndex}`, undefined, { token });
    await leader.ok('PUT kv/app/config', 'new');
    assert.equal(atob((await watch)[0].Value), 'new');
  });
  await step('back to Consul, whose files are unchanged', () => goBack(site, before, files));
  assert.deepEqual(untypedBlocks(), []);
}

const programs = findPrograms('consul', 'vault');
if (programs !== undefined) {
  await runMove('move from Consul', (directory) =>
    play(new ConsulSite(directory, programs.consul), programs),
  );
}
