import type { RouterServer } from '@konsul/federation-router';
import { createEventHub, seededRng, silentLogger } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { serverMember } from '../../test/support/pool-members.js';
import { type ClockWatchOptions, watchClocks } from './clock-watch.js';

const server = (name: string): RouterServer => ({
  name,
  datacenter: 'dc1',
  endpoint: { host: name, port: 8300 },
});

async function warningsOf(isServer: boolean, aheadMs: Readonly<Record<string, number>>) {
  const clock = new VirtualClock();
  const warnings: string[] = [];
  const lan = createEventHub<{ 'member-join': readonly [ReturnType<typeof serverMember>[]] }>(
    silentLogger,
  );
  const asked: string[] = [];
  const stop = watchClocks({
    config: { nodeName: 'a', isServer },
    lan: lan as unknown as ClockWatchOptions['lan'],
    servers: () => ['b', 'a', 'c'].map(server),
    askAheadMs: async ({ name }) => {
      asked.push(name);
      if (aheadMs[name] === undefined) throw new Error('no answer');
      return aheadMs[name];
    },
    clock,
    rng: seededRng(1),
    logger: { ...silentLogger, warn: (text) => warnings.push(text) },
  });
  lan.emit('member-join', [serverMember('b')]);
  clock.advanceBy(1);
  await new Promise((resolve) => setImmediate(resolve));
  stop();
  return { warnings, asked };
}

test('a joining server compares its clock with all others, and the log names the wrong clock', async () => {
  const { warnings, asked } = await warningsOf(true, { b: 20, c: 12_340 });
  expect(asked).toEqual(['b', 'c']);
  expect(warnings).toEqual([
    expect.stringContaining('the clock of c is 12.3 s ahead of that of the other servers'),
  ]);
});

test('a client compares its clock with one server, and does not say which clock is wrong', async () => {
  const { warnings, asked } = await warningsOf(false, { b: -60_000 });
  expect(asked).toEqual(['b']);
  expect(warnings).toEqual([expect.stringContaining('the clock of b is 60 s behind that of a')]);
});

test('a server that does not answer is left out of the comparison', async () => {
  const { warnings } = await warningsOf(true, { c: 20 });
  expect(warnings).toEqual([]);
});
