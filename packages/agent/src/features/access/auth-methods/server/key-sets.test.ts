import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { DocumentError } from './fetch-document.js';
import { KeySets, type RemoteKeys } from './key-sets.js';

const source: RemoteKeys = { type: 'jwks', url: 'https://issuer.test/keys', caCert: '' };
const first = { keys: [{ kid: 'first' }] };
const second = { keys: [{ kid: 'second' }] };
const HOUR_MS = 3_600_000;

function createSubject(document: object | undefined) {
  const clock = new VirtualClock();
  /** The issuer fails while it has no document. */
  const issuer = { document, askedAtMs: [] as number[] };
  const keySets = new KeySets(async () => {
    issuer.askedAtMs.push(clock.nowMs());
    if (issuer.document === undefined) throw new DocumentError('answered 503');
    return issuer.document;
  }, clock);
  return { clock, issuer, keySets };
}

test('a failing issuer is asked after pauses that double up to 30 s, and logins get its error', async () => {
  const { clock, issuer, keySets } = createSubject(undefined);
  while (clock.nowMs() < 91_000) {
    await expect(keySets.get(source)).rejects.toThrow('answered 503');
    clock.advanceBy(500);
  }
  expect(issuer.askedAtMs).toEqual([0, 1_000, 3_000, 7_000, 15_000, 31_000, 61_000]);
  issuer.document = first;
  expect(await keySets.get(source)).toEqual(first);
});

test('keys outlast a failure of their issuer for an hour, and the pauses go on after that', async () => {
  const { clock, issuer, keySets } = createSubject(first);
  await keySets.get(source);
  issuer.document = undefined;
  clock.advanceBy(HOUR_MS / 2);
  expect(await keySets.get(source)).toEqual(first);
  clock.advanceBy(29_000);
  expect(await keySets.get(source)).toEqual(first);
  clock.advanceBy(HOUR_MS / 2 - 29_000);
  await expect(keySets.get(source)).rejects.toThrow('answered 503');
  await expect(keySets.get(source)).rejects.toThrow('answered 503');
  expect(issuer.askedAtMs).toEqual([0, HOUR_MS / 2, HOUR_MS]);
});

test('simultaneous logins all get the cached keys when their shared request fails', async () => {
  const { clock, issuer, keySets } = createSubject(first);
  await keySets.get(source);
  issuer.document = undefined;
  clock.advanceBy(HOUR_MS / 2);
  expect(await Promise.all([keySets.get(source), keySets.get(source)])).toEqual([first, first]);
  expect(issuer.askedAtMs).toHaveLength(2);
});

test('simultaneous logins with a new key share one request, and all get that key', async () => {
  const { clock, issuer, keySets } = createSubject(first);
  await keySets.get(source);
  issuer.document = second;
  expect(await keySets.renew(source)).toBeUndefined();
  clock.advanceBy(30_000);
  const renewed = await Promise.all([keySets.renew(source), keySets.renew(source)]);
  expect(renewed).toEqual([second, second]);
  expect(issuer.askedAtMs).toHaveLength(2);
});
