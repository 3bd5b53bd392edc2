// Runs the calls and recipes of `@konsul/client` against a real Consul with access control.
//   node test/interop/consul-library.mjs
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createClient } from '@konsul/client';
import { discover } from '@konsul/discovery';
import { z } from 'zod';
import { endProgram, eventually, startCommand } from '../support/processes/agent-process.mjs';
import { findPrograms } from '../support/processes/programs.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { OWN_NODE, ROOT_TOKEN, Side, UNKNOWN_ID } from './consul/side.mjs';
import { step } from './peers/peer-test.mjs';

const HOST = '127.0.0.20';
const address = `${HOST}:8500`;
const connect = (token = ROOT_TOKEN) => createClient({ agent: address, token, env: {} });

async function instancesOf(client) {
  const call = { params: { name: 'orders' }, query: { passing: true } };
  return (await client.call('GET /v1/health/service/*name', call)).map(({ Service }) => Service.ID);
}

async function main({ consul }) {
  ip('link set lo up');
  const directory = await mkdtemp(join(tmpdir(), 'konsul-consul-library-'));
  const start = async () => {
    const side = new Side(HOST, { own: [consul] });
    await side.start(directory);
    return side.process;
  };
  let server = await start();
  const [one, other] = [connect(), connect()];

  await step('keys, transactions and errors', async () => {
    const [key, flags] = ['a/grüße ?#%', 2n ** 64n - 1n];
    assert.equal(await one.kv.put(key, 'ä', { flags, cas: 0 }), true);
    assert.equal(await one.kv.put(key, '', { cas: 0 }), false);
    const [{ text, flags: stored }] = await one.kv.list('a/');
    assert.deepEqual([text, stored, await one.kv.keys('a/')], ['ä', flags, [key]]);
    const body = [{ KV: { Verb: 'set', Key: 'b', Value: btoa('x'), Flags: flags } }];
    assert.equal((await one.call('PUT /v1/txn', { body })).Results[0].KV.Flags, flags);
    await one.kv.deleteTree('a/');
    assert.equal(await one.kv.get(key), undefined);
    assert.equal((await one.call('GET /v1/agent/self')).Config.NodeName, OWN_NODE);
    await assert.rejects(connect('').kv.put('a', ''), { code: 'DENIED', status: 403 });
    await assert.rejects(connect(UNKNOWN_ID).lock('l'), { code: 'UNKNOWN_TOKEN' });
  });

  await step('a lock passes on, and excludes `consul lock`', async () => {
    const first = await one.lock('jobs/.lock');
    const flags = [`-http-addr=${address}`, `-token=${ROOT_TOKEN}`, '-timeout=1s'];
    const lock = () =>
      once(
        startCommand([consul, 'lock', ...flags, 'jobs', 'true'], join(directory, 'lock.log')),
        'exit',
      );
    assert.equal((await lock())[0], 1);
    const waiting = other.lock('jobs/.lock');
    assert.equal(await first.release(), true);
    const second = await waiting;
    assert(second.fencingToken > first.fencingToken);
    await second.release();
    assert.equal((await lock())[0], 0);
  });

  const terms = [];
  const leading = one.lead('leader', async (term) => {
    terms.push(term);
    await once(term.signal, 'abort');
  });
  const greeting = await one.kv.live('greeting', z.string().default('hello'));
  await step('a service registers, leads and follows a key', async () => {
    await one.register({ name: 'orders', port: 80, ttl: '3s' });
    await other.kv.put('greeting', 'ahoy');
    await eventually('all three hold', async () => {
      assert.deepEqual(
        [await instancesOf(other), terms.length, greeting.value],
        [['orders-80'], 1, 'ahoy'],
      );
    });
    const orders = await discover('orders', { agent: address, token: ROOT_TOKEN });
    assert.equal(orders.choose().port, 80);
    orders.stop();
  });

  await step('all three return after Consul has restarted without its data', async () => {
    await endProgram(server, 'SIGKILL');
    server = await start();
    await eventually('all three hold', async () => {
      assert.deepEqual([await instancesOf(other), greeting.value], [['orders-80'], 'hello']);
      assert.deepEqual(
        terms.map(({ signal }) => signal.aborted),
        [true, false],
      );
    });
  });

  await step('a closed client leaves nothing behind', async () => {
    await Promise.all([one.close(), leading]);
    assert.deepEqual(await other.call('GET /v1/session/list'), []);
    assert.deepEqual(await other.call('GET /v1/agent/services'), {});
  });
  await endProgram(server, 'SIGKILL');
  await rm(directory, { recursive: true });
  console.log('OK: the client with Consul');
}

const programs = findPrograms('consul');
if (programs !== undefined && isInOwnNetwork()) await main(programs);
