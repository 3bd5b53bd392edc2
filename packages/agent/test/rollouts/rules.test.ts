// One test for each rule of docs/guides/rollouts.md, on simulated agents. Rules 10 and 15 need a
// look at the tables (`inner-state.test.ts`).
import { expect, test } from 'vitest';
import { contentOf, type PairJson } from './datacenter.js';
import { keys } from './rollout-json.js';
import { LONG, play, sharedFederation, TWO } from './scene.js';

const APP = '/v1/kv/global/app';
const crash = { status: 'critical', output: 'crashed' } as const;

const playInTwo = sharedFederation(TWO);
const playInThree = sharedFederation();

test('1: a datacenter shows nothing of a rollout before a wave that names it opens', () =>
  playInThree(async ({ dc1, dc3, values, open, inSync }) => {
    const wavesAtArrival = [dc1, dc3].map(async (datacenter) => {
      await datacenter.shows('new');
      return (await datacenter.rollout())?.Wave;
    });
    await open({ Waves: ['dc2', '*3'] });
    await inSync();
    expect(await values()).toEqual(['old', 'new', 'old']);
    await dc3.shows('new');
    expect(await values()).toEqual(['old', 'new', 'new']);
    await dc1.becomes('done');
    expect(await Promise.all(wavesAtArrival)).toEqual([3, 2]);
  }));

test('2: all changes appear together and disappear together, however large they are', () =>
  playInThree(async ({ id, all, dc1, open, inSync, sleep }) => {
    // Use values so large that the rollout's final write does not fit into one replication response.
    const names = ['global/app', 'global/app/b', 'global/app/c', 'global/app/d'];
    const large = (letter: string): object => ({
      Changes: keys(Object.fromEntries(names.map((key) => [key, letter.repeat(90_000)]))),
    });
    const seen = await Promise.all(
      all.map((datacenter) =>
        datacenter.record(`${APP}?recurse`, (answer) => {
          const pairs = contentOf<PairJson[]>(answer) ?? [];
          return pairs.filter(({ Value }) => atob(Value ?? '').length === 90_000).length;
        }),
      ),
    );
    // The readers need some time for their long answers after the data has arrived.
    const settle = (): Promise<void> => inSync().then(() => sleep(200));
    await open(large('x'));
    await dc1.steer('abort');
    await settle();
    expect(seen).toEqual([[0], [0, 4, 0], [0]]);
    await open({ ID: `${id}-2`, ...large('y') });
    await dc1.becomes('done', `${id}-2`);
    await settle();
    expect(seen).toEqual([
      [0, 4],
      [0, 4, 0, 4],
      [0, 4],
    ]);
    expect(await dc1.becomes('aborted')).toBe('an operator aborted it');
  }));

test('3: a datacenter alone takes a rollout back when another check becomes critical', () =>
  play(async ({ dc2, open, sleep, cut, time }) => {
    await dc2.register({ service: 'db', ...crash });
    await open(LONG);
    await dc2.register({ service: 'db', status: 'critical', output: 'still down' });
    await dc2.register({ status: 'warning' });
    await sleep(11_000);
    expect(await dc2.value()).toBe('new');
    cut(dc2);
    await dc2.register(crash);
    expect(await time(dc2.shows('old'))).toBeLessThan(20);
  }, TWO));

test.each([
  ['new', { service: 'db', ...crash }],
  ['silent', { status: 'critical', output: '' }],
] as const)('4: a %s check counts after 10 s', (_, late) =>
  playInTwo(async ({ dc2, open, time }) => {
    await open(LONG);
    const [tookMs] = await Promise.all([time(dc2.shows('old')), dc2.register(late)]);
    expect(Math.floor(tookMs / 1000)).toBe(10);
  }),
);

test('4: maintenance never counts', () =>
  playInTwo(async ({ dc2, open, sleep }) => {
    await open(LONG);
    await dc2.register({ checkId: '_service_maintenance:web', ...crash });
    await dc2.register(crash);
    await dc2.register({ node: 'n2', service: '', checkId: '_node_maintenance', ...crash });
    await sleep(12_000);
    expect(await dc2.value()).toBe('new');
  }));

test('5: if one datacenter takes it back, it ends everywhere with a readable reason', () =>
  playInThree(async ({ all, dc1, dc2, dc3, values }) => {
    await dc1.start({ Waves: ['*'], ...LONG });
    await Promise.all(all.map((datacenter) => datacenter.shows('new')));
    await dc2.register(crash);
    expect(await dc3.becomes('halted')).toBe(
      'dc2: check "web-check" of service "web" on node "n1" became critical: crashed',
    );
    expect(await values()).toEqual(['old', 'old', 'old']);
  }));

test('6: after 10 s without contact, the datacenter and the primary each give up', () =>
  play(async ({ dc1, dc2, open, sleep, cut }) => {
    const look = async (): Promise<unknown> => [await dc2.value(), (await dc1.rollout())?.State];
    await open(LONG);
    await sleep(1000);
    cut(dc2);
    await sleep(8000);
    expect(await look()).toEqual(['new', 'open']);
    await sleep(2500);
    expect(await look()).toEqual(['old', 'halted']);
    expect(await dc1.becomes('halted')).toMatch(/^dc2: no report for 10 s: not reachable/);
  }, TWO));

test('6: pause and continue do not prolong the wait for a silent datacenter', () =>
  play(async ({ dc1, dc2, open, sleep, cut }) => {
    await open(LONG);
    await sleep(1000);
    cut(dc2);
    await sleep(5000);
    await dc1.steer('pause');
    await sleep(3000);
    await dc1.steer('continue');
    await sleep(2500);
    expect(await dc1.rollout()).toMatchObject({ State: 'halted' });
  }, TWO));

test.each([
  ['nothing happens', 5000],
  ['the primary gets another leader', 9000],
  ['the watched datacenter gets another leader', 9000],
  ['the primary is switched', 9000],
])('7: a wave opens after a whole hold time under the same leaders: %s', (event, leastMs) =>
  play(async ({ dc1, dc2, dc3, open, sleep, restart, time }) => {
    await open({ Hold: '5s' });
    await sleep(4000);
    const arrival = time(dc3.shows('new'));
    if (event.startsWith('the primary gets')) restart(dc1);
    if (event.startsWith('the watched')) restart(dc2);
    if (event.endsWith('switched')) await dc1.act('switch', 'name=dc3');
    const tookMs = 4000 + (await arrival);
    expect(tookMs).toBeGreaterThanOrEqual(leastMs);
    expect(tookMs).toBeLessThan(leastMs + 2500);
  }),
);

test('8: a datacenter that cannot be watched is named, and does not hold a wave up', () =>
  play(async ({ dc1, dc3, open, cut }) => {
    cut(dc3);
    await expect(dc1.start({ Waves: ['dc3'] })).rejects.toThrow(
      'no datacenter of the first wave can be watched: dc3: not reachable',
    );
    await open();
    await dc1.becomes('done');
    expect((await dc1.rollout())?.Waves[1]).toMatchObject({
      Watched: ['dc1'],
      Unwatched: [{ Datacenter: 'dc3', Reason: expect.stringMatching(/^not reachable/) }],
    });
  }));

test('8: a rollout changes nothing if its first wave is lost between its start and that wave', () =>
  play(async ({ all, dc1, dc2, cut, inSync }) => {
    const seen = await Promise.all(all.map((datacenter) => datacenter.recordValues()));
    await dc1.start();
    const mend = cut(dc2);
    expect(await dc1.becomes('halted')).toMatch(/^no datacenter of the first wave can be watched/);
    mend();
    await inSync();
    expect(seen).toEqual([['old'], ['old']]);
  }, TWO));

test('9: other writes of its keys are refused at once with its name; other keys stay free', () =>
  playInThree(async ({ id, all, dc1, values, open, inSync, time }) => {
    await open(LONG);
    for (const datacenter of all) {
      const index = await datacenter.modifyIndex();
      for (const write of [
        () => datacenter.put(APP, 'mine'),
        () => datacenter.put(APP, 'old'),
        () => datacenter.delete(APP),
        () => datacenter.put(`${APP}?cas=${index}`, 'mine'),
        () => datacenter.delete('/v1/kv/global/?recurse'),
      ]) {
        const refusal = expect(write()).rejects.toThrow(
          new RegExp(`^400 .*rollout "${id}" is changing key "global/app"`),
        );
        expect(await time(refusal)).toBeLessThan(200);
      }
      expect(await datacenter.put('/v1/kv/global/apple', datacenter.name)).toBe(true);
    }
    await inSync();
    expect([await values(), await dc1.value('global/apple')]).toEqual([
      ['old', 'new', 'old'],
      'dc3',
    ]);
  }));

test('11: abort works from any datacenter, and after the last wave', () =>
  playInThree(async ({ id, dc1, dc2, dc3, values, open, inSync }) => {
    const Changes = keys({ 'global/app': 'new', 'global/b': 'new' });
    await open({ Changes });
    await dc3.becomes('done');
    expect(await dc3.steer('abort')).toMatchObject({ State: 'reverted' });
    await inSync();
    expect([await values(), await dc2.value('global/b')]).toEqual([
      ['old', 'old', 'old'],
      undefined,
    ]);
    await open({ ID: `${id}-2`, Changes });
    await dc2.becomes('done', `${id}-2`);
    await dc2.put('/v1/kv/global/b', 'later');
    await expect(dc1.steer('abort', `${id}-2`)).rejects.toThrow(
      'key "global/b" was changed after the rollout',
    );
  }));

test('11: abort works from a datacenter that has not received the rollout yet', () =>
  play(async ({ dc1, dc2, cut }) => {
    await expect(dc2.steer('abort')).rejects.toThrow(/^404 .*there is no rollout "r"/);
    const mend = cut(dc2);
    await dc1.start({ Waves: ['dc1'], ...LONG });
    mend();
    expect(await dc2.rollout()).toBeUndefined();
    expect(await dc2.steer('abort')).toMatchObject({ State: 'aborted' });
    expect(await dc1.value()).toBe('old');
  }, TWO));

test('12: a start needs the rights to write each change, in any datacenter', () =>
  playInTwo(async ({ all, dc1, dc2 }) => {
    const operator = await dc2.createToken(
      'operator = "write" key "global/b" { policy = "write" }',
    );
    const writer = await dc2.createToken('key_prefix "global/" { policy = "write" }');
    const operators = all.map((datacenter) => datacenter.as(operator.SecretID));
    const request = { Changes: keys({ 'global/b': 'new', 'global/app': 'new' }) };
    const denial = /^403 .*lacks permission 'key:write' on "global\/app"/;
    for (const client of operators) await expect(client.start(request)).rejects.toThrow(denial);
    expect(await dc1.rollout()).toBeUndefined();
    await dc2.as(writer.SecretID).start(request);
    await dc2.becomes('done');
    for (const client of operators) await expect(client.steer('abort')).rejects.toThrow(denial);
    expect(await dc2.as(writer.SecretID).steer('abort')).toMatchObject({ State: 'reverted' });
  }));

test('13: tokens cannot be rolled out, and a rollout does not delay their revocation', () =>
  playInThree(async ({ all, dc1, open, inSync, time }) => {
    const { AccessorID, SecretID } = await dc1.createToken('key_prefix "" { policy = "write" }');
    await expect(dc1.start({ Changes: [{ Token: { AccessorID }, Delete: true }] })).rejects.toThrow(
      '400 tokens cannot be rolled out',
    );
    await open(LONG, dc1.as(SecretID));
    await dc1.delete(`/v1/acl/token/${AccessorID}`);
    expect(await time(inSync())).toBeLessThan(1000);
    for (const datacenter of all) {
      await expect(datacenter.as(SecretID).value()).rejects.toThrow('403 ACL not found');
    }
  }));

test('14: indexes never fall, and the final write wakes no reader that has the value', () =>
  playInTwo(async ({ id, dc1, dc2, open, sleep }) => {
    const Changes = keys({ 'global/app': undefined, 'global/b': 'new' });
    const indexes = await Promise.all(
      [APP, '/v1/kv/global/b', '/v1/kv/global/?recurse'].map((path) =>
        dc2.record(path, ({ headers }) => Number(headers['x-consul-index'])),
      ),
    );
    await open({ ID: `${id}-1`, Changes, ...LONG });
    await dc2.steer('abort', `${id}-1`);
    await open({ Changes });
    const index = await dc2.modifyIndex('global/b');
    let answerCount = 0;
    await dc2.record('/v1/kv/global/?recurse', () => (answerCount += 1));
    await dc2.becomes('done');
    await sleep(100);
    expect(answerCount).toBe(1);
    for (const seen of indexes) expect(seen).toEqual([...seen].sort((a, b) => a - b));
    expect(indexes.map(({ length }) => length)).toEqual([4, 4, 4]);
    expect(await dc2.put(`/v1/kv/global/b?cas=${index}`, 'next')).toBe(true);
    await sleep(100);
    expect([await dc1.value('global/b'), answerCount]).toEqual(['next', 2]);
  }));
