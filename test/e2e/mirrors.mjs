// A hub of three servers mirrors two shops, with TLS and access control, on links of 256 kbit/s:
//   npm run e2e -- mirrors
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '../support/processes/agent-process.mjs';
import { ip } from '../support/processes/separate-network.mjs';
import { playInOwnNetwork } from './production/own-fleet.mjs';
import { commandsOf, shellIn } from './secure-files/guide.mjs';

const KEY_COUNT = 100;
const SLOW_MS = 200_000;

const tc = (line) => execFileSync('tc', line.split(' '));
const networkOf = (datacenter) => `${datacenter.hostOf(0)}/24`;
const directionsOf = (one, other) => [
  [networkOf(one), networkOf(other)],
  [networkOf(other), networkOf(one)],
];

function limitLinks(hub, shops) {
  ip('link set lo mtu 1500');
  tc('qdisc add dev lo root handle 1: htb');
  for (const [at, [from, to]] of shops.flatMap((shop) => directionsOf(hub, shop)).entries()) {
    tc(`class add dev lo parent 1: classid 1:${at + 1} htb rate 256kbit`);
    const ends = `match ip src ${from} match ip dst ${to}`;
    tc(`filter add dev lo parent 1: protocol ip u32 ${ends} flowid 1:${at + 1}`);
  }
}

/** @returns a function that heals the cut. */
function cut(hub, shop) {
  const change = (verb) => {
    for (const [from, to] of directionsOf(hub, shop))
      ip(`rule ${verb} pref 1 from ${from} to ${to} blackhole`);
  };
  change('add');
  return () => change('delete');
}

async function valuesAt({ server }, prefix) {
  const { status, text } = await server.ask(`GET kv/${prefix}?recurse`);
  assert.ok([200, 404].includes(status), text);
  const pairs = status === 404 ? [] : JSON.parse(text).filter(({ Key }) => !Key.endsWith('/'));
  return Object.fromEntries(pairs.map(({ Key, Value }) => [Key.slice(prefix.length), Value]));
}

async function timed(title, check, limitMs) {
  const startMs = performance.now();
  await eventually(title, check, limitMs);
  console.log(`${title}, after ${((performance.now() - startMs) / 1000).toFixed(1)} s`);
}

await playInOwnNetwork('mirrors', {}, async (fleet) => {
  // The rules of a cut must come before the one that delivers to loopback.
  ip('rule add pref 2 lookup local');
  ip('rule delete pref 0');
  await fleet.secure();
  const hub = fleet.datacenter(1, { serverCount: 3 });
  const shops = [fleet.datacenter(2), fleet.datacenter(3)];
  const [first, second] = shops;
  limitLinks(hub, shops);
  await Promise.all([hub, ...shops].map((datacenter) => datacenter.startServers()));
  await eventually('the hub has tokens', () => hub.server.get('acl/token/self'));
  for (const shop of shops) {
    await shop.linkWith(hub);
    await eventually('a shop has tokens', () => shop.server.get('acl/token/self'));
    const set = (_, at) => ({
      KV: { Verb: 'set', Key: `out/${at}`, Value: randomBytes(3000).toString('base64') },
    });
    await shop.server.ok('PUT txn', Array.from({ length: KEY_COUNT }, set));
  }

  const shell = await shellIn(fleet.directory);
  const variables = `export CONSUL_CACERT=${join(fleet.directory, 'roots.pem')} CONSUL_HTTP_TOKEN=${fleet.token}`;
  /** Types a command of the guide, in which the shops have other names. */
  const type = (line, at = hub) =>
    shell.type(
      `set -o pipefail; ${variables}; ${line.replace(/shop-(\d)/g, (_, n) => `dc${Number(n) + 1}`)}`,
      {
        address: `https://${at.servers[0].host}:8501`,
      },
    );
  const copyOf = async ({ name }) =>
    (await hub.server.get('mirror'))[0].Copies.find(({ Datacenter }) => Datacenter === name);
  const isCopied = (shop) => async () => {
    assert.equal((await copyOf(shop)).State, 'current');
    assert.deepEqual(await valuesAt(hub, `sites/${shop.name}/`), await valuesAt(shop, 'out/'));
  };
  const hasState = (shop, State) => async () => assert.equal((await copyOf(shop)).State, State);

  const [policy, token, update] = commandsOf('mirrors', 'Access control');
  for (const line of [policy, token]) await type(line);
  const create =
    "konsul mirror create -from='dc*' -to='sites/{datacenter}/' -from-token-file=mirror.token out/";
  assert.match(await type(`${create} 2>&1`), /Readable: dc2 \(100 keys\)/);
  await type(update);
  await timed('300 kB of the first shop are copied', isCopied(first));
  await timed('the second shop is copied', isCopied(second), SLOW_MS);

  const before = await valuesAt(hub, 'sites/dc2/');
  const heal = cut(hub, first);
  await first.server.ok('PUT kv/out/during', 'the cut');
  await first.server.ok('DELETE kv/out/1?recurse');
  await Promise.all([hub.killServers(), first.killServers()]);
  await Promise.all([hub.startServers(), first.startServers()]);
  await eventually('the shop writes after its restart', () =>
    first.server.ok('PUT kv/out/0', 'restarted'),
  );
  await second.server.ok('PUT kv/out/0', 'beside the cut');
  await timed('the other shop is copied during the cut', isCopied(second));
  await timed('the cut-off copy says so', hasState(first, 'unreachable'), SLOW_MS);
  assert.deepEqual(await valuesAt(hub, 'sites/dc2/'), before);
  assert.ok((await hub.server.get('kv/sites/dc2/?raw')).includes('"ConfirmedAt"'));
  await eventually('explain names the copy', async () =>
    assert.match((await hub.server.run('explain')).stdout, /sites\/dc2\/.*grows old/s),
  );
  heal();
  await timed('the copy has caught up', isCopied(first), SLOW_MS);

  const [writeBack, accept] = commandsOf('mirrors', 'A restored or rebuilt');
  const [restore] = commandsOf('disasters', 'All servers of a datacenter are lost');
  /** Repeats a command until its exit code is 0. @returns its output. */
  const repeat = (line, at) =>
    eventually(
      line,
      () =>
        type(line, at).catch((error) =>
          delay(2000).then(() => assert.fail(error.stdout + error.stderr)),
        ),
      SLOW_MS,
    );
  await first.server.ok('PUT kv/out/total', '100');
  await first.server.konsul('snapshot save dc3.tgz');
  await first.server.ok('PUT kv/out/total', '950');
  await first.server.ok('PUT kv/out/0', 'after the backup');
  await timed('the changes since the backup are copied', isCopied(first));
  const restoreOnNewDisk = async () => {
    await first.destroyServers();
    await first.startServers();
    await type(restore, first);
  };
  const newest = await valuesAt(first, 'out/');
  await restoreOnNewDisk();
  await timed('a restored shop stops its copy', hasState(first, 'replaced'), SLOW_MS);
  console.log(await hub.server.konsul('mirror list'));
  const withoutValues = await hub.server.run('mirror write-back -yes sites/dc2/');
  assert.equal(withoutValues.code, 1);
  assert.match(withoutValues.stdout, /Different in "dc2" \(2 keys\):\n +out\/0\n +out\/total\n/);
  assert.deepEqual(await valuesAt(hub, 'sites/dc2/'), newest);
  // Without a terminal, the command cannot ask.
  const confirmed = writeBack.replace('write-back', 'write-back -yes');
  console.log(await repeat(confirmed));
  assert.deepEqual(await valuesAt(first, 'out/'), newest);

  await first.server.ok('PUT kv/out/order', 'not in the backup');
  await timed('the restored shop is followed', isCopied(first));
  await restoreOnNewDisk();
  console.log(await repeat(confirmed));
  assert.deepEqual(await valuesAt(first, 'out/'), { ...newest, order: btoa('not in the backup') });

  const installAgain = async () => {
    const kept = await valuesAt(hub, 'sites/dc2/');
    await first.destroyServers();
    await first.startServers();
    await first.server.konsul(
      `operator area create -peer-datacenter=dc1 -retry-join=${hub.hostOf(1)}`,
    );
    await eventually('the new shop writes', () => first.server.ok('PUT kv/out/0', 'new'), SLOW_MS);
    await timed(
      'a shop that was installed again stops its copy',
      hasState(first, 'replaced'),
      SLOW_MS,
    );
    assert.deepEqual(await valuesAt(hub, 'sites/dc2/'), kept);
    return kept;
  };
  const kept = await installAgain();
  console.log(await hub.server.konsul('mirror list'));
  await type(confirmed.replace(' -overwrite', ''));
  await timed('it continues when the shop has its keys back', isCopied(first), SLOW_MS);
  assert.deepEqual(await valuesAt(first, 'out/'), { ...kept, 0: btoa('new') });
  await installAgain();
  await type(accept);
  await timed('an accepted shop is followed', isCopied(first));
  for (const line of commandsOf('mirrors', 'A removed source')) await type(line);
  assert.deepEqual(await hub.server.get('mirror'), []);
  assert.equal(await hub.server.ok('PUT kv/sites/dc2/new', 'ordinary'), true);
});
