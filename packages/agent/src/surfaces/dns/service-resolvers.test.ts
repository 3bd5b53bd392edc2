import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import type { DnsInstance, SilenceListener } from './backend.js';
import { followResolvers, type ResolverParts } from './service-resolvers.js';

type Outcome = Awaited<ReturnType<ResolverParts['find']>>;

const LIVE = { type: 'found', value: [{ status: 'passing' } as DnsInstance] } as const;

/** The outcome after 1.5 s, while dc1 has no instance, dc2 is silent, and dc3 has one. */
async function lookUp(onSilence?: SilenceListener, third: Outcome = LIVE): Promise<unknown> {
  const clock = new VirtualClock();
  const content = { Failover: { '*': { Datacenters: ['dc2', 'dc3'] } } };
  const parts: ResolverParts = {
    requester: { read: async () => ({ value: [{ content }] }) } as never,
    reading: () => ({}),
    ownDatacenter: 'dc1',
    onlyPassing: false,
    clock,
    async find({ datacenter }) {
      if (datacenter === 'dc2' && third === LIVE) await new Promise(() => undefined);
      if (datacenter === 'dc2') return { type: 'failed', reason: 'down', isOutage: true };
      return datacenter === 'dc3' ? third : { type: 'found', value: [] };
    },
  };
  const lookup = { service: 'db', tag: undefined, datacenter: undefined, onSilence };
  const outcome = followResolvers(parts, lookup);
  await new Promise(setImmediate);
  clock.advanceBy(1500);
  return await Promise.race([outcome, new Promise((resolve) => setImmediate(resolve))]);
}

test('a silent target holds up the later ones only for a caller without a former result', async () => {
  expect(await lookUp()).toBeUndefined();
  const silent: string[][] = [];
  const onSilence: SilenceListener = (isSilent) => silent.push(['dc1', 'dc2'].filter(isSilent)) > 0;
  expect(await lookUp(onSilence)).toEqual(LIVE);
  expect(silent).toEqual([['dc2']]);
});

test('a target that refuses the token does not count as silent', async () => {
  const silent: string[][] = [];
  const onSilence: SilenceListener = (isSilent) => silent.push(['dc2', 'dc3'].filter(isSilent)) > 0;
  await lookUp(onSilence, { type: 'failed', reason: 'ACL not found', refusedBy: 'dc3' });
  expect(silent).toEqual([['dc2']]);
});
