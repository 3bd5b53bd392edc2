import { expect, test } from 'vitest';
import { type Elected, withElections } from './elected-federation.js';

const FULL = /the disk of the data directory is full on dc\d-server1/;

/** Fills a datacenter's disk, and the space that its log has reserved. @returns what frees it. */
async function fill({ federation, at }: Elected, name: string): Promise<() => void> {
  const disk = federation.world.disk(`${name}-server1`);
  const free = disk.inject({ operation: 'grow', code: 'ENOSPC' });
  const filling = 'x'.repeat(500_000);
  while ((await at(name).ask('PUT kv/filling', filling)).status === 200);
  return free;
}

test('a primary with a full disk says so, is replaced, and returns as a secondary', async () => {
  await withElections({}, async (scenario) => {
    const { dc1, dc2, status, until, untilVoters } = scenario;
    await dc1.ok('PUT kv/global/a?durable', 'before');
    const free = await fill(scenario, 'dc1');

    await dc2.ok('PUT kv/global/b?durable', 'meanwhile');
    expect((await dc2.key('global/a'))?.value).toBe('before');
    expect(await status('dc1')).toMatchObject({
      State: 'closed',
      LastError: expect.stringMatching(FULL),
    });
    expect((await dc1.ask('PUT kv/global/c', 'x')).text).toMatch(FULL);

    free();
    await until(async () => (await dc1.key('global/b'))?.value === 'meanwhile');
    await untilVoters('dc1', 'dc2', 'dc3');
  });
});

test('a voter with a full disk does not count as a spare one', async () => {
  await withElections({}, async (scenario) => {
    const { dc1, status, until, untilVoters } = scenario;
    const free = await fill(scenario, 'dc3');
    await until(async () => (await status('dc1'))?.Election?.FailureTolerance === 0);
    expect((await status('dc3'))?.LastError).toMatch(FULL);
    await dc1.ok('PUT kv/global/a?durable', 'x');
    free();
    await untilVoters('dc1', 'dc2', 'dc3');
    expect(await status('dc1')).toMatchObject({ State: 'open', Epoch: 1 });
  });
});
