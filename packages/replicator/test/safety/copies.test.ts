import { describe, expect, test } from 'vitest';
import { claimOf } from '../../src/core/claim.js';
import { GroupTransport } from '../../src/core/election/group-transport.js';
import type { Answer, Pull } from '../../src/core/index.js';
import { PullHandler } from '../../src/core/pull-handler.js';
import { readAnswer } from '../../src/core/read-answer.js';
import { prove } from '../../src/core/role/switching.js';
import { holdsVersion } from '../../src/core/role-state.js';
import { Leader } from '../rules/leader.js';
import { draw, promote, type Site } from '../rules/site.js';
import { members, partsOf, voters, win } from './states.js';

const CHANGES = { type: 'changes', nodes: undefined } as const;
const OTHER_CLAIM = { cuts: 0, epoch: 9, primary: 'dc3' };

function takeOverOf(site: Site, source: Site) {
  const pull = site.pullFrom(CHANGES);
  const reading = readAnswer(site.view, { pull, todo: [] }, source.answer(pull));
  if (reading.type !== 'take-over') throw new Error(reading.type);
  return reading.takeOver;
}

function proofOf(site: Site, primary: Site) {
  const { record } = primary.beat;
  return prove(site.state, {
    type: 'prove',
    federation: record.id,
    claim: claimOf(record),
    token: 't',
  });
}

test('half a copy holds no new version and proves nothing, but reports what it has seen', () => {
  const [dc1, dc2] = members();
  dc1.set('a', '1');
  const version = dc1.set('b', '1').version!;
  const pull = dc2.pullFrom(CHANGES);
  dc2.take(pull, dc1.answer(pull, 1));
  expect([holdsVersion(dc2.state, version), proofOf(dc2, dc1)]).toEqual([false, undefined]);
  expect(dc2.beat.seen).toContainEqual(version);
});

test('half a merge holds no new version, and opens no primary', () => {
  const [dc1, dc2] = voters();
  const version = dc1.set('a', '1').version!;
  const takeOver = takeOverOf(dc2, dc1);
  win(dc2, 2);
  dc2.ask(dc1);
  const rest = { position: version, by: version.run, top: version, todo: [1], after: undefined };
  const current = { revision: dc2.state.revision, claim: claimOf(dc2.beat.record) };
  dc2.do({ type: 'merge', from: 'dc1', ...takeOver }, 'outdated');
  dc2.do({ type: 'merge', from: 'dc1', ...takeOver, ...current, rest });
  expect(holdsVersion(dc2.state, version)).toBe(false);
  expect(dc2.state.closed?.heard).toMatchObject([{ isMerged: false }]);
});

test('a datacenter that has told its versions applies no changes that it pulled before', () => {
  const [dc1, dc2, dc3] = members();
  dc1.set('a', '1');
  const takeOver = takeOverOf(dc3, dc1);
  dc3.do({ type: 'apply', ...takeOver, claim: OTHER_CLAIM }, 'outdated');
  dc2.do({ type: 'promote', epoch: 1, without: 'nobody' });
  dc2.ask(dc3);
  dc3.do({ type: 'apply', ...takeOver }, 'outdated');
  expect(dc3.data).toEqual([]);
});

test.each<[string, (answer: Answer) => Partial<Answer>]>([
  ['is for another pull', () => ({ number: 2 })],
  ['follows another claim', () => ({ claim: OTHER_CLAIM })],
  [
    'lacks a copied write',
    ({ line }) => ({ line: line.map((run) => ({ ...run, end: run.end - 1 })) }),
  ],
])('an answer that %s is refused', (_, fieldsOf) => {
  const [dc1, dc2] = members();
  dc1.set('a', '1');
  dc2.follow(dc1);
  const pull = dc2.pullFrom(CHANGES);
  const answer = dc1.answer(pull);
  expect(readAnswer(dc2.view, { pull, todo: [] }, { ...answer, ...fieldsOf(answer) }).type).toBe(
    'refused',
  );
});

describe('a source', () => {
  function answerType(site: Site, pull: Pull): string | undefined {
    const parts = partsOf(site);
    new PullHandler(parts).serve('dc3', 1, pull, 0);
    const [effect] = parts.takeEffects();
    return effect?.type === 'respond' ? effect.message?.type : 'waits';
  }

  test('sends changes only as the open primary of the same claim', () => {
    const [dc1, dc2, dc3] = members();
    const pull = dc3.pullFrom(CHANGES);
    expect([answerType(dc1, pull), answerType(dc2, pull)]).toEqual(['answer', undefined]);
    expect(answerType(dc1, { ...pull, claim: OTHER_CLAIM })).toBe('beat');
    dc1.do({ type: 'restore', record: dc1.state.record, revision: dc1.state.revision });
    expect(answerType(dc1, pull)).toBeUndefined();
  });

  test('of a merge must still have the versions that it has reported', () => {
    const [dc1, dc2, dc3] = members();
    const pull = dc3.pullFrom(CHANGES, { isRecovery: true, seen: [dc1.set('a', '1').version!] });
    expect(answerType(dc2, pull)).toBeUndefined();
    dc2.follow(dc1);
    expect(answerType(dc2, pull)).toBe('answer');
  });

  test('asks for a comparison where a list of changes could miss one', () => {
    const [dc1, dc2] = members();
    dc1.set('a', '1');
    const before = dc1.set('b', '1').version!;
    const position = dc1.delete('a', 'b').version!;
    dc1.do({ type: 'reap', keys: ['a', 'b'] });
    const typeOf = (fields: Partial<Pull>) =>
      dc1.answer(dc2.pullFrom(CHANGES, { position, ...fields })).content.type;
    expect(typeOf({})).toBe('changes');
    expect(typeOf({ position: before })).toBe('compare');
    expect(typeOf({ position: { ...position, key: 'a' } })).toBe('compare');
    expect(typeOf({ position: { ...position, index: 99 } })).toBe('compare');
    expect(typeOf({ by: 'earlier' })).toBe('compare');
    expect(typeOf({ isRecovery: true, revision: dc1.state.revision - 1 })).toBe('compare');
  });
});

test('a switch takes no writes, and needs the proof of its target for the last one', () => {
  const [dc1, dc2] = members();
  const early = proofOf(dc2, dc1)!;
  dc1.set('a', '1');
  dc1.do({ type: 'freeze', to: 'dc2', token: 't', epoch: 0 }, 'other-claim');
  dc1.do({ type: 'freeze', to: 'dc2', token: 't', epoch: 1 });
  dc1.do({ type: 'thaw', token: 'earlier' });
  expect(() => dc1.set('a', '2')).toThrow('frozen');
  dc2.follow(dc1);
  const proof = proofOf(dc2, dc1)!;
  for (const wrong of [early, { ...proof, token: 'earlier' }, { ...proof, claim: OTHER_CLAIM }])
    dc1.do({ type: 'hand-over', from: 'dc2', proof: wrong }, 'outdated');
  dc1.do({ type: 'hand-over', from: 'dc3', proof }, 'outdated');
  dc1.do({ type: 'hand-over', from: 'dc2', proof });
  expect(() => dc1.set('a', '2')).toThrow('not-primary');
});

test('a promotion asks all first, and skips only the silent ones', () => {
  const [dc1, dc2, dc3] = members();
  dc1.set('a', '1');
  dc3.follow(dc1);
  dc2.do({ type: 'promote', epoch: 1, without: 'silent' }, 'outdated');
  dc2.do({ type: 'promote', epoch: 1, without: 'nobody' });
  dc2.ask(dc3);
  dc2.do({ type: 'promote', epoch: 1, without: 'silent' });
  expect(dc2.state.closed).toBeDefined();
});

test('the losing side of a split lists each write that is undone', () => {
  const [dc1, dc2] = members();
  for (const key of ['changed', 'deleted']) dc1.set(key, '1');
  dc2.follow(dc1);
  promote(dc2);
  for (const key of ['changed', 'new']) dc1.set(key, '2');
  dc1.delete('deleted');
  dc1.hear(dc2);
  dc1.follow(dc2);
  expect(dc1.setAside.sort()).toEqual([
    'changed=2 replaced',
    'deleted=gone deleted-here',
    'new=2 missing',
  ]);
});

test('a record from before a removal does not bring the datacenter back', () => {
  const [dc1, dc2, dc3] = members();
  dc1.do({ type: 'remove', datacenter: 'dc3', epoch: 1, secret: draw() });
  expect(dc3.beat.record.secrets).not.toContain(dc1.beat.record.secrets[0]);
  dc3.hear(dc1);
  dc3.hear(dc2);
  dc3.do({ type: 'join', record: dc2.beat.record }, 'outdated');
  expect(dc3.state.record).toBeUndefined();
});

test("a voter's message leaves only after a check of the leader that began after it", () => {
  const parts = partsOf(voters()[0]);
  const transport = new GroupTransport(parts, 'group');
  for (const term of [1, 2]) {
    transport.send({ type: 'timeout-now', from: 'dc1/1', to: 'dc2/1', term });
    transport.go(0);
  }
  expect(parts.takeEffects()).toEqual([{ type: 'confirm-leadership', checkId: 1 }]);
  transport.onLeadershipChecked(1, true, 0);
  expect(parts.takeEffects()).toMatchObject([{ message: { messages: [{ term: 1 }] } }]);
  transport.go(0);
  transport.onLeadershipChecked(1, true, 0);
  expect(parts.takeEffects()).toMatchObject([{ type: 'confirm-leadership' }]);
});

test('a datacenter copies nothing while a future primary merges its data', () => {
  const [, dc2, dc3] = members();
  const leader = new Leader(dc3);
  leader.serve('dc2', dc2.pullFrom(CHANGES, { isRecovery: true }));
  expect(() => leader.pull).toThrow('does not pull');
});

test('the preview of a join shows no secret, and admits nobody', () => {
  const message = { type: 'join', isPreview: true } as const;
  const effects = new Leader(members()[0]).core.step(
    { type: 'request', requestId: 1, from: 'dc4', message },
    0,
  );
  expect(effects).toMatchObject([{ message: { record: { secrets: [] } } }]);
});

test.each([
  ['a pull', false, 1],
  ['a preview, which needs no secret,', true, 0],
])('%s counts as a copy only from a proven member', (_, isPreview, count) => {
  const [dc1, dc2] = members();
  const version = dc1.set('a', '1').version!;
  const { core } = new Leader(dc1);
  const message = dc2.pullFrom(CHANGES, { position: version, isPreview });
  core.step({ type: 'await-durable', waitId: 1, version, timeoutMs: 1_000 }, 0);
  core.step({ type: 'request', requestId: 1, from: 'dc2', message }, 0);
  expect(core.flush(0).filter(({ type }) => type === 'durable')).toHaveLength(count);
});
