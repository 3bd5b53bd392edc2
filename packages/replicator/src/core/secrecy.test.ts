import { describe, expect, it } from 'vitest';
import type { Ask, Beat, Pull } from './messages.js';
import type { FederationRecord } from './record.js';
import { heardAs, membershipOf, type Reader, withoutSecrets } from './secrecy.js';

const record: FederationRecord = {
  id: 'f1',
  secrets: ['new', 'old'],
  members: ['dc1', 'dc2'],
  gone: ['dc4'],
  cuts: 1,
  epoch: 2,
  primary: 'dc1',
};
const beat: Beat = { type: 'beat', record, last: undefined, seen: [], question: undefined };
const ask: Ask = { type: 'ask', record, question: 'q' };
const untold = { ...record, secrets: [] };
const sealedBy =
  (...secrets: readonly string[]) =>
  (secret: string): number =>
    secrets.indexOf(secret);
const readerWith = (own: FederationRecord | undefined, isJoinExplicit = false): Reader => ({
  state: { record: own },
  isJoinExplicit,
});

describe('the secrets of a federation', () => {
  it('are sent only to members, in calls to them', () => {
    for (const message of [beat, ask]) {
      expect(withoutSecrets(message, 'dc2').record).toBe(record);
      expect(withoutSecrets(message, 'dc3').record).toEqual(untold);
      expect(withoutSecrets(message, 'dc4').record).toEqual(untold);
      // If no receiver is named, the message is an answer. An answer must contain no secrets,
      // because the caller may have given a false name.
      expect(withoutSecrets(message).record).toEqual(untold);
    }
  });

  it.each([
    ['member', ['new', 'old'], ['new', 'old']],
    ['ahead', ['old'], ['new', 'old']],
    ['behind', ['new', 'old'], ['old']],
    ['stranger', ['new', 'old'], ['other', 'old']],
    ['stranger', ['new', 'old'], ['guessed']],
    ['stranger', ['new', 'old'], []],
  ])('show how a sender stands: %s', (membership, own, its) => {
    expect(membershipOf(own, sealedBy(...its))).toBe(membership);
  });
});

describe('a message', () => {
  const hear = (own: FederationRecord | undefined, ...secrets: readonly string[]): unknown =>
    heardAs({ ...beat, record: untold }, readerWith(own), sealedBy(...secrets))?.record;

  it('from a datacenter that does not know the secret counts as one of another federation', () => {
    expect(hear(record, 'guessed')).toMatchObject({ id: '', secrets: [] });
    const pull = { type: 'pull', federation: 'f1' } as Pull;
    expect(heardAs(pull, readerWith(record), sealedBy('guessed'))?.federation).toBe('');
    expect(heardAs(pull, readerWith(record), sealedBy('new'))?.federation).toBe('f1');
  });

  it('from a removed datacenter, or from one that has not heard of a removal, is ignored', () => {
    expect(hear(record, 'old')).toBeUndefined();
  });

  it('from a member that does not list the receiver is accepted, but the answer contains no secret', () => {
    expect(hear(record, 'new', 'old')).toEqual(record);
    expect(hear({ ...record, secrets: ['old'] }, 'new', 'old')).toEqual(untold);
  });

  it('readmits a member that lost its data, unless its operators must decide that', () => {
    const reported = (isJoinExplicit: boolean): readonly string[] | undefined =>
      heardAs(beat, readerWith(undefined, isJoinExplicit), sealedBy('new', 'old'))?.record.secrets;
    expect(reported(false)).toEqual(record.secrets);
    expect(reported(true)).toEqual([]);
  });
});
