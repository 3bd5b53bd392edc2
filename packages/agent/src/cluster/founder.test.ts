import { silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { Founder, type FounderOptions } from './founder.js';
import type { PoolMember } from './gossip/pool-member.js';

interface Third {
  readonly status?: string;
  readonly tags?: Readonly<Record<string, string>>;
  readonly peerCount?: number | 'silent';
}

function server(number: number, { status = 'alive', tags }: Third = {}): PoolMember {
  const own = { role: 'consul', dc: 'dc1', id: `s${number}`, port: '8300', expect: '3' };
  const endpoint = { host: `10.0.0.${number}`, port: 8301 };
  return { name: `s${number}`, status, endpoint, tags: { ...own, ...tags } } as PoolMember;
}

/** @returns a function that shows s1 a state of s3, and answers whether s1 has bootstrapped. */
function firstOfThree(): (third: Third) => Promise<boolean> {
  let lastIndex = 0;
  let peerCount: Third['peerCount'];
  const founder = new Founder({
    config: {
      datacenter: 'dc1',
      bootstrapExpect: 3,
      ports: { server: 8300 },
      tls: { internalRpc: {} },
    },
    raft: {
      id: 's1',
      status: () => ({ lastIndex }),
      async bootstrap() {
        lastIndex = 1;
      },
    },
    async countPeers({ host }: { host: string }) {
      if (host !== '10.0.0.3') return 0;
      if (peerCount === 'silent') throw new Error('no answer');
      return peerCount ?? 0;
    },
    clock: new VirtualClock(),
    logger: silentLogger,
    onFounded: async () => undefined,
  } as unknown as FounderOptions);
  return async (third) => {
    peerCount = third.peerCount;
    await founder.consider(() => [server(1), server(2), server(3, third)]);
    return lastIndex > 0;
  };
}

test.each<[string, Third]>([
  ['counts as failed', { status: 'failed' }],
  ['does not answer', { peerCount: 'silent' }],
  ['expects another number', { tags: { expect: '5' } }],
  ['is in bootstrap mode', { tags: { bootstrap: '1' } }],
])('the bootstrap waits while a server %s, and no longer', async (_, third) => {
  const consider = firstOfThree();
  expect([await consider(third), await consider(third)]).toEqual([false, false]);
  expect(await consider({})).toBe(true);
});

test('a server that has seen an existing cluster never bootstraps another one', async () => {
  const consider = firstOfThree();
  expect([await consider({ peerCount: 3 }), await consider({})]).toEqual([false, false]);
});
