// Three voting datacenters take a burst of large values over links that cannot carry it at once.
import { seededRng } from '@konsul/runtime';
import { expect, test } from 'vitest';
import type { MadeToken } from '../federation/global-pair.js';
import {
  ASYNCHRONOUS_VOTER,
  type Elected,
  withElections,
} from '../promotion/elected-federation.js';

const VALUE_COUNT = 30;
const VALUE_BYTES = 100_000;
const ATTEMPT_COUNT_MAX = 4;
const SMALL_COUNT = 120;
const latency = { type: 'uniform', minMs: 20, maxMs: 21 } as const;

function thin({ federation }: Elected, kbitPerSecond: number, ...targets: readonly string[]): void {
  const { world, namesIn, datacenters } = federation;
  const link = { latency, bandwidthBytesPerMs: kbitPerSecond / 8 };
  for (const from of datacenters) {
    for (const to of datacenters) {
      if (from !== to && (targets.length === 0 || targets.includes(to)))
        world.degrade(link, { from: namesIn(from), to: namesIn(to) });
    }
  }
}

const rng = seededRng(1);

/** Writes a new value, which no compression shrinks. @returns the code of its error, or `ok`. */
async function put(
  { federation }: Elected,
  at: string,
  key: string,
  bytes: number,
): Promise<string> {
  const body = new Uint8Array(new Uint32Array(bytes / 4).map(() => rng.uint32()).buffer);
  const answer = await federation.agent(at).request('PUT', `/v1/kv/global/${key}`, { body });
  return answer.status === 200 ? 'ok' : String(answer.headers['x-konsul-error']);
}

function burst(scene: Elected, at: string, attemptCountMax = 1): Promise<string[]> {
  const write = async (_: unknown, key: number): Promise<string> => {
    for (let count = 1; ; count += 1) {
      const outcome = await put(scene, at, `large/${key}`, VALUE_BYTES);
      if (outcome === 'ok' || count === attemptCountMax) return outcome;
      await scene.federation.sleep(1000);
    }
  };
  return Promise.all(Array.from({ length: VALUE_COUNT }, write));
}

async function smallWrites(scene: Elected, at: string): Promise<string[]> {
  const writes: Promise<string>[] = [];
  for (let key = 0; key < SMALL_COUNT; key += 1) {
    writes.push(put(scene, at, `small/${key}`, 20));
    await scene.federation.sleep(500);
  }
  return await Promise.all(writes);
}

const failuresIn = (outcomes: readonly string[]): string[] =>
  outcomes.filter((one) => one !== 'ok');

test.each(['dc1', 'dc2'])(
  'with retries, a burst at %s and the small writes beside it succeed',
  (at) =>
    withElections({}, async (scene) => {
      thin(scene, 1000);
      const [large, small] = await Promise.all([
        burst(scene, at, ATTEMPT_COUNT_MAX),
        smallWrites(scene, 'dc1'),
      ]);
      expect({ large: failuresIn(large).length, small: failuresIn(small).length }).toEqual({
        large: 0,
        small: 0,
      });
    }),
);

test('a write that is refused for the backlog is not stored, and revocations and locks pass', () =>
  withElections({}, async (scene) => {
    const { dc1, federation } = scene;
    const token = await dc1.ok<MadeToken>('PUT acl/token', {});
    const { ID } = await dc1.ok<{ ID: string }>('PUT session/create', { Checks: [] });
    thin(scene, 1000);
    let isOver = false;
    const writing = burst(scene, 'dc1').finally(() => {
      isOver = true;
    });
    await federation.sleep(500);
    await dc1.ok(`DELETE acl/token/${token.AccessorID}`);
    await dc1.ok('PUT acl/policy', {
      Name: 'long',
      Rules: `# ${'x'.repeat(20_000)}\nacl = "deny"`,
    });
    expect(await dc1.ok(`PUT kv/global/lock?acquire=${ID}`, 'x'.repeat(20_000))).toBe(true);
    expect(isOver).toBe(false);
    const outcomes = await writing;
    expect(new Set(outcomes)).toEqual(new Set(['ok', 'RATE_LIMITED']));
    const stored = await dc1.ok<string[]>('GET kv/global/large/?keys');
    const acknowledged = outcomes.flatMap((one, key) =>
      one === 'ok' ? `global/large/${key}` : [],
    );
    expect(stored).toEqual(acknowledged.toSorted());
  }));

test('a value that takes longer than one attempt succeeds beside others that wait', () =>
  withElections({}, async (scene) => {
    thin(scene, 800);
    const writes = ['a', 'b', 'c', 'd'].map((key) => put(scene, 'dc1', key, 500_000));
    const outcomes = await Promise.all(writes);
    expect(outcomes).toContain('ok');
    expect(failuresIn(outcomes).filter((code) => code !== 'RATE_LIMITED')).toEqual([]);
  }));

test.each(['slow', 'absent'])('a minority that is %s refuses nothing', (fault) =>
  withElections({}, async (scene) => {
    if (fault === 'slow') thin(scene, 256, 'dc3');
    else scene.crash('dc3');
    expect(failuresIn(await burst(scene, 'dc1'))).toEqual([]);
  }),
);

test('without durable writes, the primary takes a whole burst', () =>
  withElections({ config: () => ASYNCHRONOUS_VOTER }, async (scene) => {
    thin(scene, 1000);
    expect(failuresIn(await burst(scene, 'dc1'))).toEqual([]);
  }));
