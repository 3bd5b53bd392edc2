import { expect, test, vi } from 'vitest';
import type { CallAllOptions, DatacenterResult } from '../../src/index.js';
import { addressOf, type Federation, HUB, hang, network, SPOKE, who } from './federation.js';

const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 3) }, (_, at) => at + 1);

function statusesOf(results: unknown): Record<string, string> {
  const list = results as DatacenterResult<unknown>[];
  return Object.fromEntries(list.map(({ datacenter, status }) => [datacenter, status]));
}

/** Restarts `east`, so that it has no adverts, and calls all as soon as it reaches its links. */
async function callAllAfterStart(
  { at, wait, end, world }: Federation,
  options: CallAllOptions<unknown> = {},
): Promise<Record<string, string>> {
  await wait(3_000);
  world.crash('east', { type: 'process' });
  world.restart('east');
  await wait(0);
  const east = at('east');
  return statusesOf(await end(east.whenReachable().then(() => east.callAll(who, 0, options))));
}

test.each(SEEDS)('a spoke that has just started calls the other spoke, seed %i', async (seed) => {
  expect(await callAllAfterStart(network({ hub: HUB, east: SPOKE, west: SPOKE }, seed))).toEqual({
    east: 'fulfilled',
    hub: 'fulfilled',
    west: 'fulfilled',
  });
});

test('a spoke that is down has a result, unless the hub would not relay to it', async () => {
  const hub = {
    peers: { ...HUB.peers, spare: [] },
    mayRelay: (_: string, to: string) => to !== 'spare',
  };
  const federation = network({ hub, east: SPOKE });
  expect(await callAllAfterStart(federation)).toEqual({
    east: 'fulfilled',
    hub: 'fulfilled',
    west: 'rejected',
  });
  expect(await callAllAfterStart(federation, { datacenters: ['hub'] })).toEqual({
    hub: 'fulfilled',
  });
});

test('the question passes a chain of hubs that list each other', async () => {
  const federation = network({
    hub: { ...HUB, peers: { east: [], spare: [] }, hubs: ['spare'] },
    spare: { ...HUB, peers: { hub: [addressOf('hub')], west: [] }, hubs: ['hub'] },
    east: SPOKE,
  });
  expect(await callAllAfterStart(federation)).toEqual({
    east: 'fulfilled',
    hub: 'fulfilled',
    spare: 'fulfilled',
    west: 'rejected',
  });
});

test('a hub that does not know the question fails no call', async () => {
  const { at, wait, end } = network({ hub: HUB, east: SPOKE, west: SPOKE });
  await wait(3_000);
  const { pool } = at('east');
  const call = pool.call.bind(pool);
  const spy = vi
    .spyOn(pool, 'call')
    .mockImplementation((peer, method, body, options) =>
      call(peer, method === 'konsul.targets' ? 'unknown' : method, body, options),
    );
  expect(statusesOf(await end(at('east').callAll(who, 0)))).toEqual({
    east: 'fulfilled',
    hub: 'fulfilled',
    west: 'fulfilled',
  });
  expect(spy.mock.calls.map(([, method]) => method)).toContain('konsul.targets');
});

test('a silent hub delays no other result, and the timeout and the signal end the question', async () => {
  const { at, wait, end, world } = network({ hub: HUB, east: SPOKE, west: SPOKE });
  await wait(6_000);
  world.partition([['hub'], ['east', 'west']]);
  const onResult = vi.fn();
  const ended = vi.fn();
  const abort = new AbortController();
  void at('east').callAll(who, 0, { timeoutMs: 400, onResult }).then(statusesOf).then(ended);
  void at('east').callAll(hang, 0, { timeoutMs: 0, signal: abort.signal }).then(ended);
  await wait(100);
  expect(onResult.mock.calls).toMatchObject([[{ datacenter: 'east', status: 'fulfilled' }]]);
  await wait(310);
  expect(ended.mock.calls).toEqual([[{ east: 'fulfilled', hub: 'rejected', west: 'rejected' }]]);
  abort.abort();
  await end(Promise.resolve());
  await wait(1);
  expect(ended).toHaveBeenCalledTimes(2);
});
