// A shop loses its disk, returns from an old backup, and gets its keys back from the hub's copy.
import type * as api from '@konsul/client/api';
import { beforeAll, expect, test } from 'vitest';
import type { FakeHost } from '../../src/cli/testing/fake-host.js';
import { type SimulatedFederation, simulateFederation } from '../../src/testing/index.js';
import { hostAt } from '../support/agent-commands.js';
import { rebuild } from './rebuild.js';

const READER = '7c1f3b1e-52a8-4c0f-9a52-6f2f0c7d9e10';
const PARTLY = '0e6d5c43-8a3b-4f57-b1c9-3d8e2a6f7b21';
const FLAGS = '18446744073709551615';
const OLD = { gone: 'x', stock: '7', total: '100' };
const NEW = { order: 'new', stock: '3', total: '950' };
let federation: SimulatedFederation;

async function must(datacenter: string, line: string, body?: unknown) {
  const [method = '', path = ''] = line.split(' ');
  const answer = await federation.agent(datacenter).request(method, `/v1/${path}`, { body });
  expect(answer.status, answer.text).toBe(200);
  return answer;
}

async function valuesAt(datacenter: string, prefix: string) {
  const pairs = (await must(datacenter, `GET kv/${prefix}?recurse`)).json<api.KvPair[]>();
  const keys = pairs.filter(({ Key }) => Key !== prefix);
  return Object.fromEntries(
    keys.map(({ Key, Value }) => [Key.slice(prefix.length), atob(Value ?? '')]),
  );
}

const atShop = () => valuesAt('shop', 'out/');
const atHub = () => valuesAt('hub', 'in/');

function operator(more: object = {}): FakeHost {
  let nowMs = 0;
  const pause = async (durationMs: number) => {
    await federation.sleep(durationMs);
    nowMs += durationMs;
  };
  return Object.assign(
    hostAt(federation.agent('hub')),
    { pause, nowMs: () => nowMs + 100 * Math.sign(nowMs) },
    { env: { CONSUL_HTTP_TOKEN: federation.token }, ...more },
  );
}

const writeBack = (flags: string, host = operator()) =>
  host.run('mirror', 'write-back', ...flags.split(' ').filter(Boolean), 'in/');

/** A test that begins with the restored shop. */
function scene(title: string, play: () => Promise<void>): void {
  test(title, () =>
    federation.run(async () => {
      await must('shop', 'DELETE kv/out/?recurse');
      for (const [name, value] of Object.entries(OLD))
        await must('shop', `PUT kv/out/${name}`, value);
      const backup = (await must('shop', 'GET snapshot')).bytes;
      await must('shop', 'DELETE kv/out/gone');
      for (const [name, value] of Object.entries(NEW))
        await must('shop', `PUT kv/out/${name}?flags=${FLAGS}`, value);
      await federation.sleep(3000);
      expect(await atHub()).toEqual(NEW);
      await rebuild(federation, 'shop');
      await must('shop', 'PUT snapshot?force&recover', backup);
      while (!(await must('hub', 'GET mirror')).text.includes('older backup'))
        await federation.sleep(2000);
      await federation.sleep(500);
      await play();
      expect((await writeBack('')).stdout).toBe(
        'The copy in in/ is current, and follows "shop".\n',
      );
    }),
  );
}

beforeAll(async () => {
  federation = await simulateFederation({ seed: 1, datacenters: ['hub', 'shop'] });
  await federation.run(async () => {
    const tokens = {
      [READER]: 'key_prefix "out/" { policy = "read" }',
      [PARTLY]:
        'operator = "write" key_prefix "" { policy = "write" } key "out/total" { policy = "deny" }',
    };
    for (const [SecretID, Rules] of Object.entries(tokens)) {
      const Name = SecretID.slice(0, 4);
      await must('hub', 'PUT acl/policy', { Name, Rules });
      await must('hub', 'PUT acl/token', { SecretID, Policies: [{ Name }] });
    }
    await federation.sleep(500);
    await must('hub', 'POST mirror', { From: 'shop', Prefix: 'out/', To: 'in/', Token: READER });
  });
});

scene('missing keys return first, and the values that differ on request', async () => {
  expect((await operator().run('mirror', 'list')).stdout).toMatch(
    /restored from an older backup.*\n.*: konsul mirror write-back in\/\n/,
  );
  const declined = await writeBack('-overwrite');
  expect(declined.stdout).toMatch(
    /Missing.*\n +out\/order\nDifferent, to be overwritten.*\n +out\/stock\n +out\/total\nOnly at the source.*\n +out\/gone\nThe source's values.*\n +out\/stock: 1 byte -> 1 byte, flags 0 -> 18446744073709551615\n +out\/total: .*\nNothing was changed/,
  );
  expect([declined.code, await atShop()]).toEqual([1, OLD]);

  const first = await writeBack('', operator({ ask: async () => 'yes' }));
  expect(first.stdout).toMatch(
    /stays stopped.*\nDifferent in "shop" \(2 keys\):\n +out\/stock\n +out\/total\n.*-overwrite/,
  );
  expect([first.code, await atShop(), await atHub()]).toEqual([1, { ...OLD, order: 'new' }, NEW]);

  const second = await writeBack('-overwrite -yes');
  const all = { ...NEW, gone: 'x' };
  expect([second.code, await atShop(), await atHub()]).toEqual([0, all, all]);
  expect((await must('shop', 'GET kv/out/total')).text).toContain(FLAGS);
});

scene('a change during the question or a failure loses no value of the copy', async () => {
  const hidden = await writeBack(`-overwrite -yes -token=${PARTLY}`);
  expect([hidden.code, hidden.stderr]).toEqual([
    1,
    expect.stringContaining('must read all keys below out/'),
  ]);
  const files = { 'shop.token': READER };
  const denied = await writeBack(
    '-overwrite -yes -source-token-file=shop.token',
    operator({ files }),
  );
  expect([denied.code, denied.stderr]).toEqual([
    1,
    expect.stringMatching(/after 0 of 3 keys.*403/),
  ]);

  const ask = () => must('shop', 'PUT kv/out/stock', '6').then(() => 'yes');
  const raced = await writeBack('-overwrite', operator({ ask }));
  expect([raced.code, raced.stderr]).toEqual([
    1,
    expect.stringMatching(/out\/stock.*has changed meanwhile/),
  ]);
  await federation.sleep(40_000);
  expect([(await atShop())['stock'], await atHub()]).toEqual(['6', NEW]);
  expect((await writeBack('-overwrite -yes')).code).toBe(0);
  expect(await atShop()).toMatchObject(NEW);
});

scene('nothing is written once somebody has accepted the source', async () => {
  const ask = async () => {
    await operator().run('mirror', 'accept', 'in/');
    await federation.sleep(3000);
    return 'yes';
  };
  const { code, stderr } = await writeBack('-overwrite', operator({ ask }));
  expect([code, stderr]).toEqual([1, expect.stringContaining('has become current')]);
  expect([await atShop(), await atHub()]).toEqual([OLD, OLD]);
});

test('a copy that is still listed as current is no success while its source is silent', () =>
  federation.run(async () => {
    const heal = federation.world.partition([
      federation.namesIn('hub'),
      federation.namesIn('shop'),
    ]);
    const { code, stdout } = await writeBack('-yes');
    expect([code, stdout]).toEqual([1, expect.stringContaining('has not confirmed the copy')]);
    heal();
    await federation.sleep(15_000);
  }));

test('an adopted folder that differs gives its source its keys, too', () =>
  federation.run(async () => {
    await must('hub', 'PUT kv/adopted/a', 'kept');
    const mirror = { From: 'shop', Prefix: 'out/new/', To: 'adopted/', Token: READER, Adopt: true };
    await must('hub', 'POST mirror', mirror);
    const { code } = await operator().run('mirror', 'write-back', '-yes', 'adopted/');
    expect([code, await valuesAt('shop', 'out/new/')]).toEqual([0, { a: 'kept' }]);
  }));
