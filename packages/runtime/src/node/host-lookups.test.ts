import type { LookupAddress } from 'node:dns';
import { isIP } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ManualClock } from '../testing/manual-clock.js';
import { HostLookups } from './host-lookups.js';

type Direct = Record<string, readonly string[] | 'silent'>;

const listOf = (addresses: readonly string[]): LookupAddress[] =>
  addresses.map((address) => ({ address, family: isIP(address) }));

/** The system answers only on request, and a direct lookup only for the names of `direct`. */
function begun(direct: Direct = {}, threadCount = 4) {
  const clock = new ManualClock();
  const running: { name: string; end: (addresses: readonly string[]) => void }[] = [];
  const signals = new Map<string, AbortSignal>();
  const results: string[] = [];
  const lookups = new HostLookups({
    clock,
    threadCount: () => threadCount,
    system: (name) =>
      new Promise((resolve, reject) => {
        const unknown = Object.assign(new Error(), { code: 'ENOTFOUND' });
        running.push({ name, end: (all) => (all[0] ? resolve(listOf(all)) : reject(unknown)) });
      }),
    direct: (name, _, signal) =>
      new Promise((resolve) => {
        signals.set(name, signal);
        const found = direct[name];
        if (found !== undefined) resolve(found === 'silent' ? found : listOf(found));
      }),
  });
  return {
    ...{ lookups, results, signals },
    running: () => running.map(({ name }) => name),
    ask(...names: string[]): void {
      for (const name of names) {
        lookups.all(name).then(
          (found) => results.push(`${name} ${found.map(({ address }) => address)}`),
          ({ code }) => results.push(`${name} ${code}`),
        );
      }
    },
    async pass(durationMs: number): Promise<void> {
      clock.advanceBy(durationMs);
      await nextTurn();
    },
    async answer(name: string, ...addresses: string[]): Promise<void> {
      const at = running.findIndex((one) => one.name === name);
      running.splice(at, 1)[0]?.end(addresses);
      await nextTurn();
    },
  };
}

test('a system that answers soon is the only source, and requests for a name share its lookup', async () => {
  const { ask, answer, pass, results, running, signals } = begun();
  ask('a', 'b', 'a');
  await answer('a', '10.0.0.1');
  await answer('b');
  await pass(1000);
  expect(results).toEqual(['a 10.0.0.1', 'a 10.0.0.1', 'b ENOTFOUND']);
  expect([running(), signals.size]).toEqual([[], 0]);
  ask('a');
  expect(running()).toEqual(['a']);
});

test.each([
  [1, 1],
  [4, 1],
  [16, 4],
])('of %i threads, silent names hold %i, and delay no other name', async (threadCount, count) => {
  const { ask, pass, results, running } = begun({ localhost: ['127.0.0.1'] }, threadCount);
  ask(...'abcdefgh', 'localhost');
  await pass(100);
  expect(results).toEqual(['localhost 127.0.0.1']);
  // Behind a lookup that is known to be slow, there is no wait at all.
  ask('localhost');
  await pass(0);
  expect([results.length, running().length]).toEqual([2, count]);
});

test('a name is found while the host program occupies the pool, in the former order', async () => {
  const { ask, answer, pass, results } = begun({ localhost: ['127.0.0.1', '::1'] });
  ask('localhost');
  await answer('localhost', '::1', '127.0.0.1');
  ask('localhost');
  await pass(100);
  await answer('localhost');
  expect(results).toEqual(['localhost ::1,127.0.0.1', 'localhost ::1,127.0.0.1']);
});

test('a name that only the system can know passes the silent ones', async () => {
  const { ask, answer, pass, results, running } = begun({ ldap: [], gone: [] });
  ask('a', 'b', 'ldap', 'gone');
  await pass(100);
  expect(running()).toEqual(['a', 'ldap']);
  await answer('ldap', '10.0.0.1');
  await answer('gone');
  expect([results, running()]).toEqual([['ldap 10.0.0.1', 'gone ENOTFOUND'], ['a']]);
});

test('a silent name server ends the lookups that wait, but not the one that the system has', async () => {
  const { ask, answer, lookups, pass, results, running } = begun({ a: 'silent', b: 'silent' });
  ask('a', 'b');
  expect([lookups.isWaiting('a'), lookups.isWaiting('b')]).toEqual([false, true]);
  await pass(100);
  await answer('a', '10.0.0.1');
  expect([results, running()]).toEqual([['b EAI_AGAIN', 'a 10.0.0.1'], []]);
});

test("the system's answer cancels the direct lookup, which would keep the process running", async () => {
  const { ask, answer, pass, signals } = begun();
  ask('a');
  await pass(100);
  await answer('a', '10.0.0.1');
  expect(signals.get('a')?.aborted).toBe(true);
});

test.each([
  ['192.0.2.1', 4],
  ['2001:db8::1', 6],
])('the address %s needs no lookup, so no silent name delays it', async (address, family) => {
  const silent = () => new Promise<never>(() => {});
  const clock = new ManualClock();
  const lookups = new HostLookups({ clock, threadCount: () => 4, system: silent, direct: silent });
  void lookups.all('silent.example');
  expect(await lookups.all(address)).toEqual([{ address, family }]);
});
