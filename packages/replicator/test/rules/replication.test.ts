import { describe, expect, it } from 'vitest';
import type { Pull } from '../../src/core/index.js';
import { readAnswer } from '../../src/core/read-answer.js';
import { federate, promote, type Site } from './site.js';

const changes = { type: 'changes', nodes: undefined } as const;

/** Pulls and applies one answer that is limited to a single item. */
function takeOne(site: Site, source: Site): boolean {
  const pull = site.pullFrom(changes);
  return site.take(pull, source.answer(pull, 1));
}

const ask = (site: Site, parts: Partial<Pull> = {}): Pull => site.pullFrom(changes, parts);

describe('replication', () => {
  it('11. uses an answer only for the same pull, claim and state', () => {
    const [dc1, dc2] = federate('dc2');
    dc1.set('a', '1');
    const pull = ask(dc2);
    const answer = dc1.answer(pull);
    expect(() => dc2.take({ ...pull, number: 2 }, answer)).toThrow('refused');
    expect(() => dc2.take(pull, { ...answer, claim: { ...answer.claim, epoch: 9 } })).toThrow(
      'refused',
    );
    dc2.take(pull, answer);
    expect(dc2.data).toEqual(['a=1']);
  });

  it('11. does not believe a source that was reset to older data and has not noticed that', () => {
    const [dc1, dc2] = federate('dc2');
    const before = dc1.state;
    dc1.set('a', '1');
    dc2.follow(dc1);
    const pull = ask(dc2);
    dc1.state = before;
    expect(() => dc2.take(pull, dc1.answer(pull))).toThrow('refused');
  });

  it('12. sends the changes if the source still knows them; otherwise both sides compare all data', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    dc1.set('a', '1');
    dc2.follow(dc1);
    dc1.delete('a');
    expect(dc1.answer(ask(dc2)).content.type).toBe('changes');
    dc1.do({ type: 'reap', keys: ['a'] });
    expect(dc1.answer(ask(dc2)).content.type).toBe('compare');
    dc2.follow(dc1);
    expect(dc2.data).toEqual([]);
    expect(dc2.setAside).toEqual([]);
    promote(dc2);
    dc1.set('b', 'only here');
    dc1.hear(dc2);
    expect(dc2.answer(ask(dc1)).content.type).toBe('compare');
    dc3.hear(dc2);
  });

  it('13. a position inside an index names the key, and is too old at the horizon itself', () => {
    const [dc1, dc2] = federate('dc2');
    for (const key of ['a', 'b', 'c']) dc1.set(key, '1');
    dc2.follow(dc1);
    dc1.delete('a', 'b', 'c');
    expect(takeOne(dc2, dc1)).toBe(false);
    expect(dc2.state.catchUp?.position.key).toBe('a');
    expect(dc2.data).toEqual(['b=1', 'c=1']);
    dc1.do({ type: 'reap', keys: ['b'] });
    expect(dc1.answer(ask(dc2)).content.type).toBe('compare');
    dc2.follow(dc1);
    expect(dc2.data).toEqual([]);
  });

  it('14. the level changes only with the last part of an answer', () => {
    const [dc1, dc2] = federate('dc2');
    const synced = dc2.state.line.at(-1)?.end;
    dc1.set('a', '1');
    dc1.set('b', '2');
    expect(takeOne(dc2, dc1)).toBe(false);
    expect(dc2.data).toEqual(['a=1']);
    expect(dc2.state.line.at(-1)?.end).toBe(synced);
    expect(takeOne(dc2, dc1)).toBe(true);
    expect(dc2.state.line).toEqual(dc1.state.line);
  });

  it('15. parts of two runs are never combined', () => {
    const [dc1, dc2] = federate('dc2');
    dc1.set('a', '1');
    dc1.set('b', '2');
    takeOne(dc2, dc1);
    dc1.do({ type: 'cold-start' });
    expect(dc1.answer(ask(dc2)).content.type).toBe('compare');
    dc2.follow(dc1);
    expect(dc2.data).toEqual(dc1.data);
  });

  it('16. a comparison ends with the changes since its first bucket', () => {
    const [dc1, dc2] = federate();
    for (const key of ['a', 'b', 'c']) dc1.set(key, '1');
    const { reply } = dc1.do({ type: 'admit', datacenter: 'dc2' });
    if (reply?.type === 'joined') dc2.do({ type: 'join', record: reply.record });
    const first = dc2.pullFrom({ type: 'digests', nodes: dc2.index.nodeDigests() });
    const answer = dc1.answer(first);
    const reading = readAnswer(dc2.view, { pull: first, todo: [] }, answer);
    if (reading.type !== 'go-on') throw new Error('nothing differs');
    const { position, by, todo: buckets } = reading.progress;
    expect(buckets).toHaveLength(3);
    dc1.delete('a');
    dc1.set('d', 'new');
    const known = new Uint8Array();
    const query = { type: 'buckets', buckets, after: undefined, known, isLast: true } as const;
    const pull = dc2.pullFrom(query, { position, by });
    expect(dc2.take(pull, dc1.answer(pull))).toBe(true);
    expect(dc2.data).toEqual(['b=1', 'c=1', 'd=new']);
  });

  it('17. removes items that the source has seen, and sets items aside that the source never saw', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    dc1.set('old', '1');
    for (const site of [dc2, dc3]) site.follow(dc1);
    dc1.set('late', '2');
    dc3.follow(dc1);
    promote(dc2);
    dc2.delete('old');
    dc3.hear(dc2);
    dc3.follow(dc2);
    expect(dc3.data).toEqual([]);
    expect(dc3.setAside).toEqual(['late=2 missing']);
  });

  it('17. does not list items that the source itself replaced or deleted', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    for (const key of ['a', 'b', 'c']) dc1.set(key, '1');
    for (const site of [dc2, dc3]) site.follow(dc1);
    dc1.set('a', '2');
    dc1.delete('b');
    dc2.follow(dc1);
    promote(dc2);
    dc2.set('c', '3');
    dc3.hear(dc2);
    dc3.follow(dc2);
    expect(dc3.data).toEqual(['a=2', 'c=3']);
    expect([...dc2.setAside, ...dc3.setAside]).toEqual([]);
  });

  it('17. also reports a deletion that the source never saw', () => {
    const [dc1, dc2] = federate('dc2');
    dc1.set('a', '1');
    dc2.follow(dc1);
    dc1.delete('a');
    promote(dc2);
    dc1.hear(dc2);
    dc1.follow(dc2);
    expect(dc1.data).toEqual(['a=1']);
    expect(dc1.setAside).toEqual(['a=gone deleted-here']);
  });

  it('18. every member keeps the items that it gives up, not only the primary that lost', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    dc1.set('a', '1');
    dc3.follow(dc1);
    promote(dc2);
    for (const site of [dc1, dc3]) {
      site.hear(dc2);
      site.follow(dc2);
      expect(site.setAside).toEqual(['a=1 missing']);
    }
  });

  it('19. the horizon moves with removed tombstones, comparisons and incomplete states', () => {
    const [dc1, dc2] = federate('dc2');
    dc1.set('a', '1');
    const { version } = dc1.delete('a');
    dc1.do({ type: 'reap', keys: ['a'] });
    expect(dc1.state.horizon).toEqual(version);
    dc2.follow(dc1);
    expect(dc2.state.horizon).toEqual(version);
    dc1.set('b', '1');
    dc1.set('c', '1');
    takeOne(dc2, dc1);
    promote(dc2);
    const run = dc2.state.line.at(-1);
    expect(dc2.state.horizon).toEqual({ run: run?.run, index: run?.end });
  });

  it('20. equal items are not written again', () => {
    const [dc1, dc2] = federate('dc2');
    dc1.set('a', '1');
    dc2.follow(dc1);
    const before = dc2.state;
    dc2.compare(dc1);
    expect(dc2.state).toBe(before);
  });
});
