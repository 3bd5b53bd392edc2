import { expect, test } from 'vitest';
import { DatacenterCalls } from '../federation/simulated-calls.js';
import { type Elected, VOTER, withElections } from '../promotion/elected-federation.js';

const datacenters = Array.from({ length: 11 }, (_, at) => `dc${at + 1}`);
const voters = ['dc1', 'dc2', 'dc3'];
const latency = { type: 'uniform', minMs: 10, maxMs: 11 } as const;
const LOCK_ID = '7c1d4b5c-6a06-4d1e-9c0a-0b2b6e3b8f11';
/** Enough for a round trip and a commit at both ends, and far less than a batch. */
const AT_ONCE_MS = 100;

async function play({ federation, dc1 }: Elected): Promise<void> {
  const { sleep, world } = federation;
  const at = (name: string) => new DatacenterCalls(federation, name);
  const holders = async (key: string) => {
    const copies = await Promise.all(datacenters.map((name) => at(name).key(key)));
    return datacenters.filter((_, place) => copies[place] !== undefined);
  };
  let count = 0;
  /** Runs `act` while a write waits for its batch. Returns the datacenters that have that write then. */
  const holdersAfter = async (act: () => Promise<unknown>) => {
    await sleep(1_100);
    count += 1;
    await dc1.ok('PUT kv/global/lone', `${count}`);
    await sleep(AT_ONCE_MS);
    expect((await at('dc9').key('global/lone'))?.value).toBe(`${count}`);
    await dc1.ok(`PUT kv/global/${count}`, 'x');
    const startMs = world.clock.nowMs();
    await act();
    expect(world.clock.nowMs() - startMs).toBeLessThan(2 * AT_ONCE_MS);
    await sleep(AT_ONCE_MS);
    return await holders(`global/${count}`);
  };
  const unbatched = [...voters, 'dc10', 'dc11'];
  const unbatchedAndDc9 = [...voters, 'dc9', 'dc10', 'dc11'];
  expect(await holdersAfter(async () => undefined)).toEqual(unbatched);
  expect(await holdersAfter(() => at('dc9').ok('PUT kv/global/own', 'x'))).toEqual(unbatchedAndDc9);
  expect(await holdersAfter(() => at('dc9').ok('GET kv/global/own?consistent'))).toEqual(
    unbatchedAndDc9,
  );

  const token = await dc1.ok<{ AccessorID: string }>('PUT acl/token', {});
  const session = await dc1.ok<{ ID: string }>('PUT session/create', { Behavior: 'delete' });
  const rollout = { ID: 'r', Changes: [{ Key: 'global/r', Value: 'eA==' }], Waves: [['dc9']] };
  const urgent: readonly (readonly [string, (string | object)?])[] = [
    ['PUT kv/global/durable?durable', 'x'],
    [`PUT global/lock/global/lock?acquire=${LOCK_ID}&ttl=1h`, 'x'],
    [`PUT kv/global/by-session?acquire=${session.ID}`, 'x'],
    [`PUT session/destroy/${session.ID}`],
    [`DELETE acl/token/${token.AccessorID}`],
    ['PUT config', { Kind: 'service-defaults', Name: 'web' }],
    ['PUT rollout', { ...rollout, Hold: '1h' }],
  ];
  for (const [line, body] of urgent) {
    expect(await holdersAfter(() => dc1.ok(line, body)), line).toEqual(datacenters);
  }
  await dc1.ok('PUT rollout/r/abort');

  for (let write = 0; write < 120; write += 1) {
    await dc1.ok('PUT kv/global/steady', `${write}`);
    await sleep(100);
  }
  expect(await at('dc9').ok('GET operator/federation')).toMatchObject({ State: 'level' });
  for (const asked of [dc1, at('dc9')]) {
    expect(await asked.ok('GET internal/explain/dc9')).toMatchObject({ Causes: [] });
  }
}

test('only ordinary writes wait for a batch, and that is no fault', () => {
  const config = ({ datacenter }: { datacenter: string }) =>
    voters.includes(datacenter) ? VOTER : '';
  return withElections({ datacenters, voters, latency, config }, play);
});
