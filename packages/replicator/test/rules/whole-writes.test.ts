import { describe, expect, it } from 'vitest';
import { syncedVersionOf } from '../../src/core/history.js';
import { defaultReplicatorConfig } from '../../src/core/index.js';
import { Leader } from './leader.js';
import { federate, joinBy, promote, Site } from './site.js';

const TWO_ITEMS = { wholeMax: { itemCount: 2, bytes: 1_000 } };
const NO_PINS = { hasPins: false };

/** Sets the keys, given as letters, in one write. */
function setAll(site: Site, keys: string, text: string): void {
  const value = new TextEncoder().encode(text);
  const operations = [...keys].map((key) => ({ type: 'set', key, kind: 0, value }) as const);
  site.do({ type: 'write', claim: undefined, id: undefined, operations });
}

/** Deletes keys without tombstones, so that a secondary must compare. */
function erase(site: Site, keys: string): void {
  site.delete(...keys);
  site.do({ type: 'reap', keys: [...keys] });
}

/** A site that stays in the present state of another, as its deposed leader does. */
function copyOf(site: Site): Site {
  const copy = new Site(site.datacenter);
  copy.state = site.state;
  for (const [key, item] of site.items) {
    copy.items.set(key, item);
    copy.index.refresh(key, item);
  }
  return copy;
}

/** Begins a promotion that must merge the data of `other`. */
function beginMerge(site: Site, other: Site): void {
  site.do({ type: 'promote', epoch: site.beat.record.epoch, without: 'nobody' });
  site.ask(other);
}

function endPromotion(site: Site): void {
  site.do({ type: 'promote', epoch: site.beat.record.epoch, without: 'silent' });
}

describe('a transfer of several answers', () => {
  it.each([true, false])('shows in one step under overlapping writes (pins: %s)', (hasPins) => {
    const [dc1, dc2] = federate('dc2');
    const [source, leader] = [new Leader(dc1, { hasPins }), new Leader(dc2)];
    setAll(dc1, 'abc', '1');
    leader.ask(source);
    setAll(dc1, 'ad', '2');
    leader.finish(source);
    expect(leader.shown).toEqual([hasPins ? 'a=1 b=1 c=1' : 'a=2 b=1 c=1 d=2']);
  });

  it('keeps its open pull and its pin when a heartbeat lists a new member', () => {
    const [dc1, dc2, dc3] = federate('dc2');
    const [source, leader] = [new Leader(dc1), new Leader(dc2, { waitMs: 20_000 })];
    const beat = () =>
      leader.step({ type: 'request', requestId: 2, from: 'dc1', message: dc1.beat });
    setAll(dc1, 'abc', '1');
    leader.ask(source);
    joinBy(dc1, dc3);
    const open = leader.pull;
    beat();
    expect(leader.pull).toBe(open);
    leader.finish(source);
    expect(leader.shown).toEqual(['a=1 b=1 c=1']);

    // Only a pull that can wait at the source is replaced.
    expect(leader.pull.waitMs).toBe(20_000);
    joinBy(dc1, new Site('dc4'));
    beat();
    expect(leader.pull.waitMs).toBe(0);
  });

  it('is merged in one step', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    setAll(dc1, 'abc', '1');
    dc3.follow(dc1);
    beginMerge(dc2, dc3);
    const leader = new Leader(dc2);
    leader.finish(new Leader(dc3));
    expect(leader.shown).toEqual(['a=1 b=1 c=1']);
  });

  it('comes in pieces above the limit, and is unfinished until the last one', () => {
    const [dc1, dc2] = federate('dc2');
    const [source, leader] = [new Leader(dc1), new Leader(dc2, TWO_ITEMS)];
    setAll(dc1, 'abcde', '1');
    for (let count = 0; count < 3; count += 1) leader.ask(source);
    expect(leader.shown).toEqual(['a=1', 'a=1 b=1', 'a=1 b=1 c=1']);
    expect(dc2.state.catchUp).toBeDefined();
    leader.finish(source);
    // The rest would fit one entry, but readers see a mixture already, so small entries cost less.
    expect(leader.shown.slice(3)).toEqual(['a=1 b=1 c=1 d=1', dc1.data.join(' ')]);
    expect(dc2.state.catchUp).toBeUndefined();
  });

  it('counts repeated items, so that a fast writer at a source without pins starves nobody', () => {
    const [dc1, dc2] = federate('dc2');
    const [source, leader] = [new Leader(dc1, NO_PINS), new Leader(dc2, TWO_ITEMS)];
    for (const text of '123') {
      setAll(dc1, 'ab', text);
      leader.ask(source);
    }
    expect(leader.shown).toEqual(['a=3']);
  });

  it('keeps a key that was absent in an early answer and is created again', () => {
    const [dc1, dc2] = federate('dc2');
    dc1.set('x', '0');
    dc2.follow(dc1);
    erase(dc1, 'x');
    setAll(dc1, 'abcdef', '1');
    const [source, leader] = [new Leader(dc1, NO_PINS), new Leader(dc2)];
    leader.ask(source);
    // This write keeps the transfer open after the last bucket.
    setAll(dc1, 'gh', '1');
    while (leader.pull.wish.type === 'buckets') leader.ask(source);
    dc1.set('x', '2');
    leader.finish(source);
    expect(leader.shown).toEqual([dc1.data.join(' ')]);
    // The last answer is a list of changes, but the comparison has brought no tombstones.
    expect(dc2.state.horizon).toEqual(syncedVersionOf(dc1.state.line));
  });

  it('lists the deletions without a tombstone that the source never received', () => {
    const [dc1, dc2] = federate('dc2');
    setAll(dc1, 'ab', '1');
    dc2.follow(dc1);
    erase(dc1, 'ab');
    promote(dc2);
    dc1.hear(dc2);
    const leader = new Leader(dc1);
    leader.finish(new Leader(dc2));
    expect(leader.shown).toEqual(['a=1 b=1']);
    expect(dc1.setAside.sort()).toEqual(['a=gone deleted-here', 'b=gone deleted-here']);
  });

  it('begins anew when a deposed leader answers from an older state', () => {
    const [dc1, dc2] = federate('dc2');
    setAll(dc1, 'ab', '1');
    const deposed = new Leader(copyOf(dc1));
    setAll(dc1, 'cd', '2');
    setAll(dc1, 'b', '3');
    const [source, leader] = [new Leader(dc1), new Leader(dc2)];
    leader.ask(source);
    leader.ask(deposed);
    expect(leader.shown).toEqual([]);
    expect(leader.pull.by).toBeUndefined();
    leader.finish(source);
    expect(leader.shown).toEqual(['a=1 b=3 c=2 d=2']);
  });

  it('begins anew when the source can only compare', () => {
    const [dc1, dc2] = federate('dc2');
    const [source, leader] = [new Leader(dc1, NO_PINS), new Leader(dc2)];
    setAll(dc1, 'abc', '1');
    leader.ask(source);
    erase(dc1, 'ab');
    expect(leader.ask(source).content.type).toBe('compare');
    leader.finish(source);
    expect(leader.shown).toEqual(['c=1']);
  });

  it('begins anew when the primary changes', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    const leader = new Leader(dc2);
    setAll(dc1, 'ab', '1');
    leader.ask(new Leader(dc1));
    promote(dc3);
    dc3.set('c', '2');
    dc2.hear(dc3);
    leader.finish(new Leader(dc3));
    expect(leader.shown).toEqual(['c=2']);
  });

  it('begins anew when the state for which it was gathered is replaced', () => {
    const [dc1, dc2] = federate('dc2');
    const [source, leader] = [new Leader(dc1), new Leader(dc2)];
    setAll(dc1, 'ab', '1');
    leader.ask(source);
    dc2.do({ type: 'restore', record: dc2.state.record, revision: dc2.state.revision });
    expect(leader.pull.position).toEqual(syncedVersionOf(dc2.state.line));
    leader.finish(source);
    expect(leader.shown).toEqual(['a=1 b=1']);
  });

  it('resumes at its first pull if the leader is lost between two pieces', () => {
    const [dc1, dc2] = federate('dc2');
    const [source, leader] = [new Leader(dc1), new Leader(dc2, TWO_ITEMS)];
    setAll(dc1, 'abcd', '1');
    leader.commitsLeft = 1;
    for (let count = 0; count < 3; count += 1) leader.ask(source);
    const successor = new Leader(dc2);
    successor.finish(source);
    expect([...leader.shown, ...successor.shown]).toEqual(['a=1', 'a=1 b=1 c=1 d=1']);
  });

  it('is committed although its last answer has no news', () => {
    const [dc1, dc2] = federate('dc2');
    setAll(dc1, 'abc', '1');
    dc2.follow(dc1);
    dc2.items.delete('a');
    dc2.index.refresh('a', undefined);
    const [source, leader] = [new Leader(dc1), new Leader(dc2)];
    leader.ask(source);
    leader.ask(source);
    // The source may cut an answer anywhere, here just before its end.
    const answer = source.serve('dc2', leader.pull);
    leader.ask({ serve: () => ({ ...answer, isDone: false, digest: undefined }) } as never);
    expect(leader.shown).toEqual([]);
    expect(leader.ask(source)).toMatchObject({ isDone: true, items: [] });
    expect(leader.shown).toEqual(['a=1 b=1 c=1']);
  });

  it('makes no write durable before it is committed', () => {
    const [dc1, dc2] = federate('dc2');
    const [source, leader] = [new Leader(dc1), new Leader(dc2)];
    const held = syncedVersionOf(dc2.state.line);
    dc1.set('x', '1');
    erase(dc1, 'x');
    setAll(dc1, 'abc', '1');
    // A comparison continues from the source's newest version, which is not held yet.
    while (!leader.ask(source).isDone) expect(source.core.status(0).unheld?.after).toEqual(held);
    expect(source.core.status(0).unheld?.after).toEqual(held);
    leader.ask(source);
    expect(source.core.status(0).unheld).toBeUndefined();
  });

  it('shows in one step after an abandoned merge, which marks a whole state as unfinished', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    dc1.set('a', '1');
    dc3.follow(dc1);
    beginMerge(dc2, dc3);
    dc2.follow(dc3);
    promote(dc3);
    setAll(dc3, 'abc', '2');
    dc2.hear(dc3);
    expect(dc2.state.catchUp).toBeDefined();
    const leader = new Leader(dc2);
    leader.finish(new Leader(dc3));
    expect(leader.shown).toEqual(['a=2 b=2 c=2']);
  });

  it('counts the lag from the time at which the source had the pinned state', () => {
    const [dc1, dc2] = federate('dc2');
    const [source, leader] = [new Leader(dc1), new Leader(dc2)];
    setAll(dc1, 'ab', '1');
    leader.ask(source);
    dc1.set('c', '2');
    leader.nowMs = 3_000;
    leader.ask(source);
    expect(leader.core.status(3_000)).toMatchObject({ lagMs: 3_000, proofAgeMs: 0 });
  });

  it('is proven once the index has taken it in', () => {
    const [dc1, dc2] = federate('dc2');
    const leader = new Leader(dc2);
    setAll(dc1, 'ab', '1');
    const commit = dc2.do.bind(dc2);
    dc2.do = (action) => {
      dc2.index.isComplete = false;
      return commit(action);
    };
    leader.finish(new Leader(dc1));
    expect(leader.core.status(0).proofAgeMs).toBeUndefined();
    dc2.index.isComplete = true;
    leader.step({ type: 'committed', keys: [] });
    expect(leader.core.status(0).proofAgeMs).toBe(0);
  });

  it.each([
    ['overwrites', false, 1],
    ['sets aside', true, 2],
  ])('counts large old values only if it reads them: it %s them', (_, isLost, entryCount) => {
    const [dc1, dc2] = federate('dc2');
    setAll(dc1, 'ab', 'x'.repeat(600));
    if (!isLost) dc2.follow(dc1);
    promote(dc2);
    setAll(dc2, 'ab', '1');
    dc1.hear(dc2);
    const leader = new Leader(dc1, TWO_ITEMS);
    leader.finish(new Leader(dc2));
    expect(leader.shown).toHaveLength(entryCount);
  });

  it('counts the old values that a merge compares', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    setAll(dc1, 'ab', 'x'.repeat(600));
    dc2.follow(dc1);
    setAll(dc1, 'ab', '1');
    dc3.follow(dc1);
    beginMerge(dc2, dc3);
    const leader = new Leader(dc2, TWO_ITEMS);
    leader.finish(new Leader(dc3));
    expect(leader.shown).toHaveLength(2);
  });
});

describe('a pin', () => {
  /** dc2 has the first of three items, and dc1 has overwritten the others since. */
  function pinned(): { source: Leader; leader: Leader; nextValue(): string } {
    const [dc1, dc2] = federate('dc2');
    const [source, leader] = [new Leader(dc1), new Leader(dc2)];
    setAll(dc1, 'abc', '1');
    leader.ask(source);
    setAll(dc1, 'bc', '2');
    const nextValue = () =>
      new TextDecoder().decode(source.serve('dc2', leader.pull).items[0]?.value);
    return { source, leader, nextValue };
  }

  it('keeps a secondary whole under a writer that is faster than the link', () => {
    const [dc1, dc2] = federate('dc2');
    const [source, leader] = [new Leader(dc1), new Leader(dc2, TWO_ITEMS)];
    for (const text of '123456') {
      setAll(dc1, 'ab', text);
      leader.ask(source);
    }
    expect(leader.shown).toEqual(['a=1 b=1', 'a=3 b=3', 'a=5 b=5']);
  });

  it('serves only the position that it gave out last', () => {
    const { nextValue } = pinned();
    expect([nextValue(), nextValue()]).toEqual(['1', '2']);
  });

  it('ends at any other answer', () => {
    const { source, leader, nextValue } = pinned();
    source.serve('dc2', { ...leader.pull, wish: { type: 'digests', nodes: new Uint8Array(2048) } });
    expect(nextValue()).toBe('2');
  });

  it('ends with the revision', () => {
    const { source, nextValue } = pinned();
    source.site.state = { ...source.site.state, revision: source.site.state.revision + 1 };
    expect(nextValue()).toBe('2');
  });

  it('ends when the requester has stopped asking', () => {
    const { source, nextValue } = pinned();
    source.nowMs = defaultReplicatorConfig.callTimeoutMs;
    expect(nextValue()).toBe('2');
  });
});

describe('an item that a primary has kept from the pieces of a copy', () => {
  /** dc2 opens with a, b and c of a larger write, and the others follow it. */
  function keeping(): readonly [Site, Site, Site] {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    const [source, leader] = [new Leader(dc1), new Leader(dc2, TWO_ITEMS)];
    setAll(dc1, 'abcde', '1');
    for (let count = 0; count < 3; count += 1) leader.ask(source);
    promote(dc2);
    for (const site of [dc1, dc3]) {
      site.hear(dc2);
      site.follow(dc2);
    }
    expect(dc3.data).toEqual(['a=1', 'b=1', 'c=1']);
    return [dc1, dc2, dc3];
  }

  it('stays deleted if the next primary has missed the deletion', () => {
    const [dc1, dc2, dc3] = keeping();
    dc2.delete('a');
    dc1.follow(dc2);
    beginMerge(dc3, dc1);
    const leader = new Leader(dc3);
    leader.finish(new Leader(dc1));
    endPromotion(dc3);
    expect(leader.shown).toEqual(['b=1 c=1']);
  });

  it('stays deleted if the next primary merges a datacenter that has missed the deletion', () => {
    const [dc1, dc2, dc3] = keeping();
    erase(dc2, 'a');
    dc3.follow(dc2);
    // dc1 has seen later writes than dc3, in an unfinished copy.
    dc2.set('z', '2');
    const top = syncedVersionOf(dc2.state.line) ?? { run: '', index: 0 };
    const catchUp = { position: top, by: top.run, top, todo: [], after: undefined };
    dc1.state = { ...dc1.state, catchUp };
    beginMerge(dc3, dc1);
    new Leader(dc3).finish(new Leader(dc1));
    endPromotion(dc3);
    expect(dc3.data).toEqual(['b=1', 'c=1']);
  });

  it('is not set aside when the primary changes or deletes it', () => {
    const [, dc2, dc3] = keeping();
    dc2.set('a', '2');
    erase(dc2, 'b');
    const leader = new Leader(dc3);
    leader.finish(new Leader(dc2));
    expect(leader.shown).toEqual(['a=2 c=1']);
    expect(dc3.setAside).toEqual([]);
  });
});
