import { seededRng, TurnQueue } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { Answer } from '../answer.js';
import { Call } from '../call.js';
import type { Endpoint } from '../endpoint.js';
import { FollowedAnswers } from './followed-answers.js';

const endpoint = {
  name: 'KVS.Get',
  kind: 'read',
  request: { encode: () => new Uint8Array(0) },
} as unknown as Endpoint;

/** Reads 20 keys twice, with room for 8 answers and 64 KiB. @returns how many are followed. */
async function followedCount(
  source: { bytes: number; session?: string },
  firstMaxStaleMs = 0,
): Promise<number> {
  const metadata = {
    index: 1,
    lastContactMs: 0,
    isLeaderKnown: true,
    consistency: 'default',
  } as const;
  const answers = new FollowedAnswers({
    send: async ({ options }) => {
      const tracking = options.maxStaleMs === 0 ? source : undefined;
      return Answer.ofEnvelope(endpoint, {
        body: new Uint8Array(source.bytes),
        ...metadata,
        ...tracking,
      });
    },
    rules: {
      isWatched: () => true,
      tokenAbroad: () => '',
      watch() {},
      roundTripMsTo: () => 0,
    } as never,
    role: { createWatchSet: () => ({ onFire: () => () => undefined }) } as never,
    cacheShare: 1 / 1024,
    turns: new TurnQueue(),
    clock: new VirtualClock(),
    rng: seededRng(1),
  });
  const keys = Array.from({ length: 20 }, (_, at) => `k${at}`);
  for (const key of [...keys, ...keys]) {
    const maxStaleMs = key === 'k0' ? firstMaxStaleMs : 0;
    const call = Call.ofRequest(endpoint, {}, { datacenter: 'dc2', maxStaleMs });
    const followed = answers.begin(call, { key, question: key });
    if (followed !== undefined) await answers.fetch(followed, call);
  }
  const count = keys.filter((key) => answers.find(key) !== undefined).length;
  answers.stop();
  expect(answers.isEmpty).toBe(true);
  return count;
}

test('the followed answers are bounded in number and in bytes', async () => {
  expect(await followedCount({ bytes: 10, session: 's' })).toBe(8);
  expect(await followedCount({ bytes: 3000, session: 's' })).toBe(3);
});

test('a read whose max_stale sends it on to the leader does not stop others from being followed', async () => {
  expect(await followedCount({ bytes: 10, session: 's' }, 5)).toBe(8);
});

test('an answer that its source does not track is not kept', async () => {
  expect(await followedCount({ bytes: 10 })).toBe(0);
});
