// An agent is killed while it closes a sidecar. Envoy may take half a minute to call the next one.
import { seededRng, silentLogger } from '@konsul/runtime';
import { VirtualClock, VirtualDisk } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { CONNECT_PROXY } from '../src/features/data/catalog/mesh.js';
import { SidecarStates } from '../src/machine/proxies/sidecar-states.js';
import { SidecarFeed, type SidecarFeedOptions } from '../src/surfaces/xds/sidecar-feed.js';

const ignore = (): void => undefined;
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** An agent with one Envoy, whose token has had the rights of its service. */
async function startMachine(seed = 1) {
  const clock = new VirtualClock();
  const syncLatency = { type: 'uniform', minMs: 1, maxMs: 40 } as const;
  const disk = new VirtualDisk({ rng: seededRng(seed), clock, syncLatency });
  await disk.makeDirectory('/data');
  const pass = async (durationMs: number, isOver = () => false): Promise<void> => {
    for (let atMs = 0; atMs < durationMs && !isOver(); atMs += 5) {
      clock.advanceBy(5);
      await settled();
    }
  };
  const startAgent = async (): Promise<SidecarStates> => {
    const local = {
      services: () => new Map([['side', { kind: CONNECT_PROXY }]]),
      checks: () => new Map(),
      onChange: () => ignore,
      tokenOf: () => '',
      updateTtl: ignore,
      registerCheck: ignore,
    };
    const dataDirectory = { path: '/data', disk: disk.session() };
    const options = { local: local as never, clock, logger: silentLogger, dataDirectory };
    const states = new SidecarStates(options);
    await states.start();
    return states;
  };
  const link = (await startAgent()).link('side', 'token');
  link.set({ refusal: undefined, isProven: true });
  await pass(400);
  const seen: string[] = [];
  let onPlan = (_: object): void => undefined;
  const follow = (_: unknown, options: { onPlan: typeof onPlan }) => {
    onPlan = options.onPlan;
    return { stop: ignore };
  };
  const feed = new SidecarFeed('side', {
    link,
    clock,
    hasKeepalive: () => false,
    follower: { follow },
    onOffer: () => seen.push('closed rules'),
    onEnd: (status: string) => seen.push(status),
  } as unknown as SidecarFeedOptions);
  const endToken = (): void => onPlan({ sidecar: { type: 'refused', message: 'ACL not found' } });
  return { disk, pass, startAgent, feed, seen, endToken };
}

test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'an Envoy that has got closed rules is closed after a restart of its agent: seed %i',
  async (seed) => {
    const { disk, pass, startAgent, seen, endToken } = await startMachine(seed);
    endToken();
    await pass(1000, () => seen.length > 0);
    expect(seen).toEqual(['closed rules', 'refused']);
    disk.killProcess();
    expect((await startAgent()).list()).toMatchObject([{ state: 'closed' }]);
  },
);

test.each(['hangs', 'fails'])('a disk that %s does not keep an Envoy open', async (fault) => {
  const { disk, pass, seen, endToken } = await startMachine();
  if (fault === 'hangs') disk.stallSyncs();
  else disk.inject({ operation: 'sync', code: 'EIO' });
  endToken();
  endToken();
  await pass(300);
  expect(seen).toEqual(['closed rules', 'refused']);
});

test('a stream that ends while its closure is saved gets no offer', async () => {
  const { pass, feed, seen, endToken } = await startMachine();
  endToken();
  feed.stop();
  await pass(300);
  expect(seen).toEqual([]);
});
