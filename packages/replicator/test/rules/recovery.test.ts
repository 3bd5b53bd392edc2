import { describe, expect, it } from 'vitest';
import { prove as proofOf } from '../../src/core/role/switching.js';
import { draw, federate, promote, Site } from './site.js';

/** Restores a datacenter from a backup, but keeps its current federation record. */
function restore(site: Site, backup: Pick<Site, 'state' | 'items'>): void {
  const { record, revision } = site.state;
  site.state = backup.state;
  const keys = new Set([...site.items.keys(), ...backup.items.keys()]);
  site.items.clear();
  for (const [key, item] of backup.items) site.items.set(key, item);
  for (const key of keys) site.index.refresh(key, site.items.get(key));
  site.do({ type: 'restore', record, revision });
}

const backupOf = ({ state, items }: Site): Pick<Site, 'state' | 'items'> => ({
  state,
  items: new Map(items),
});

describe('a primary that lost its data or was reset to older data', () => {
  it('21. closes after a restore, and keeps the present record', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    const backup = backupOf(dc1);
    dc1.set('a', '1');
    dc2.follow(dc1);
    restore(dc1, backup);
    expect(dc1.state.closed?.reason).toBe('restored');
    dc1.do({ type: 'write', claim: undefined, id: undefined, operations: [] }, 'closed');
    dc1.ask(dc3);
    dc1.ask(dc2);
    dc1.follow(dc2);
    expect(dc1.state.closed).toBeUndefined();
    expect(dc1.data).toEqual(['a=1']);
  });

  it("21. continues to follow today's primary after a restore from the time when it was primary itself", () => {
    const [dc1, dc2] = federate('dc2', 'dc3');
    const backup = backupOf(dc1);
    promote(dc2);
    dc1.hear(dc2);
    restore(dc1, backup);
    expect(dc1.state.record).toMatchObject({ epoch: 2, primary: 'dc2' });
    expect(dc1.state.closed).toBeUndefined();
  });

  it('21. cannot act for any datacenter after a restore under a name that is not listed', () => {
    const [dc1] = federate('dc2');
    dc1.set('a', '1');
    const laboratory = new Site('laboratory');
    laboratory.items.set('a', dc1.items.get('a') as never);
    laboratory.state = dc1.state;
    laboratory.do({ type: 'restore', record: undefined, revision: 0 });
    expect(laboratory.state.record).toBeUndefined();
    expect(laboratory.data).toEqual(['a=1']);
  });

  it('22. closes if a member has seen more of its own writes', () => {
    for (const sign of ['beat', 'pull']) {
      const [dc1, dc2] = federate('dc2');
      const { state, items } = backupOf(dc1);
      dc1.set('a', '1');
      dc2.follow(dc1);
      dc1.state = state;
      dc1.items.clear();
      for (const [key, item] of items) dc1.items.set(key, item);
      const pull = dc2.pullFrom({ type: 'changes', nodes: undefined });
      if (sign === 'beat') dc1.hear(dc2);
      else dc1.do({ type: 'hear', from: 'dc2', message: pull });
      expect(dc1.state.closed?.reason).toBe('behind');
    }
  });

  it('23. asks all datacenters in the pool, counts only answers to this question, and cancels earlier work', () => {
    const [dc1, dc2, dc3] = federate('dc2');
    const backup = backupOf(dc1);
    dc1.set('a', '1');
    const pull = dc2.pullFrom({ type: 'changes', nodes: undefined });
    const answer = dc1.answer(pull);
    const { revision } = dc2.state;
    restore(dc1, backup);
    dc1.hear(dc2);
    expect(dc1.state.closed?.heard).toEqual([]);
    dc1.ask(dc2);
    expect(dc1.state.closed?.heard).toHaveLength(1);
    expect(dc2.state.revision).toBeGreaterThan(revision);
    const { claim, line, members, gone, items } = answer;
    const late = { claim, line, members, gone, items, absent: [], isCompared: false };
    dc2.do({ type: 'apply', revision, ...late, rest: undefined }, 'outdated');
    // dc1 must also hear from dc3, which is not a listed member but is in the gossip pool.
    dc1.ask(dc3);
    expect(dc1.state.closed).toBeUndefined();
  });

  it('24. merges with members that have seen more: the later version wins, and the other one is kept', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    dc1.set('both', 'first');
    dc1.set('gone', 'x');
    const backup = backupOf(dc1);
    dc1.set('both', 'second');
    dc1.delete('gone');
    dc2.follow(dc1);
    restore(dc1, backup);
    dc1.ask(dc3);
    dc1.ask(dc2);
    dc1.follow(dc2);
    expect(dc1.data).toEqual(['both=second']);
    expect(dc1.setAside).toEqual([]);
  });

  it('24. does not get back its own deletions from members that still have the items', () => {
    const [dc1, dc2] = federate('dc2');
    dc1.set('gone', 'x');
    dc2.follow(dc1);
    dc1.delete('gone');
    dc1.do({ type: 'reap', keys: ['gone'] });
    promote(dc2);
    dc2.set('new', 'y');
    dc1.hear(dc2);
    promote(dc1, dc2);
    expect(dc1.data).toEqual(['new=y']);
  });

  it('24. never merges data that a new member brought with it', () => {
    const [dc1, , dc3] = federate('dc2', 'dc3');
    dc1.set('a', '1');
    dc3.follow(dc1);
    const emptied = new Site('dc2');
    emptied.do({ type: 'found', secret: draw() });
    emptied.set('own', 'x');
    emptied.do({ type: 'join', record: dc1.beat.record });
    // dc3 has a record from a time when the emptied datacenter was the primary.
    const record = { ...dc3.beat.record, epoch: 2, primary: 'dc2' };
    emptied.hear(dc3, { ...dc3.beat, record });
    dc3.state = { ...dc3.state, record };
    for (const site of [dc1, dc3]) emptied.ask(site);
    emptied.follow(dc3);
    expect(emptied.data).toEqual(['a=1']);
    expect(emptied.setAside).toEqual(['own=x foreign']);
  });

  it('24. also merges with a member that was still catching up', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    for (const key of ['a', 'b']) dc1.set(key, '1');
    const pull = dc3.pullFrom({ type: 'changes', nodes: undefined });
    expect(dc3.take(pull, dc1.answer(pull, 1))).toBe(false);
    promote(dc2, dc3);
    expect(dc2.data).toEqual(['a=1']);
  });

  it('24. compares everything after it gave up a merge, because its data has several histories', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    dc1.set('a', '1');
    dc3.follow(dc1);
    dc2.do({ type: 'promote', epoch: 1, without: 'nobody' });
    dc2.ask(dc3);
    dc2.follow(dc3);
    expect(dc2.state.closed?.hasMerged).toBe(true);
    promote(dc3);
    dc2.hear(dc3);
    const pull = dc2.pullFrom({ type: 'changes', nodes: undefined });
    expect(dc3.answer(pull).content.type).toBe('compare');
  });

  it('24. counts both the merged data and its own earlier data as seen', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    dc1.set('a', 'only here');
    promote(dc2);
    dc2.set('b', '1');
    dc3.hear(dc2);
    dc3.follow(dc2);
    dc1.hear(dc2);
    dc1.do({ type: 'promote', epoch: 2, without: 'nobody' });
    dc1.ask(dc2);
    dc1.follow(dc2);
    expect(dc1.state.closed?.hasMerged).toBe(true);
    promote(dc3, dc1);
    expect(dc3.data).toEqual(['a=only here', 'b=1']);
  });

  it('24. repeats the merge with a member that has changed meanwhile', () => {
    const [, dc2, dc3] = federate('dc2', 'dc3');
    const contentFor = (revision: number): string => {
      const pull = dc2.pullFrom(
        { type: 'changes', nodes: undefined },
        { isRecovery: true, revision },
      );
      return dc3.answer(pull).content.type;
    };
    const { revision } = dc3.state;
    expect(contentFor(revision)).toBe('changes');
    dc2.do({ type: 'promote', epoch: 1, without: 'nobody' });
    dc2.ask(dc3);
    expect(contentFor(revision)).toBe('compare');
  });

  it('25. opens in a new epoch if it merged anything, otherwise in the same epoch', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    const backup = backupOf(dc1);
    restore(dc1, backup);
    for (const site of [dc2, dc3]) dc1.ask(site);
    expect(dc1.state.record?.epoch).toBe(1);
    dc1.set('a', '1');
    dc2.follow(dc1);
    restore(dc1, backup);
    for (const site of [dc3, dc2]) dc1.ask(site);
    dc1.follow(dc2);
    expect(dc1.state.record?.epoch).toBe(2);
  });

  it('26. waits for silent members until an operator decides otherwise', () => {
    const [dc1, dc2] = federate('dc2', 'dc3');
    restore(dc1, backupOf(dc1));
    dc1.ask(dc2);
    expect(dc1.state.closed).toBeDefined();
    dc1.do({ type: 'promote', epoch: 1, without: 'silent' });
    expect(dc1.state.closed).toBeUndefined();
  });

  it('26. does not wait for a removed member', () => {
    const [dc1, dc2] = federate('dc2', 'dc3');
    dc1.do({ type: 'remove', datacenter: 'dc3', epoch: 1, secret: draw() });
    dc2.hear(dc1);
    restore(dc1, backupOf(dc1));
    expect(dc1.state.closed).toBeDefined();
    dc1.ask(dc2);
    expect(dc1.state.closed).toBeUndefined();
  });
});

describe('a command of the operator', () => {
  it('27. promotes a datacenter without losing data that any reachable member holds', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    dc1.set('a', '1');
    dc3.follow(dc1);
    promote(dc2, dc3);
    expect(dc2.state.record).toMatchObject({ epoch: 2, primary: 'dc2' });
    expect(dc2.data).toEqual(['a=1']);
  });

  it('27. cannot promote a datacenter that was never up to date, nor skip members before all were asked', () => {
    const [dc1, dc2, dc3] = federate('dc2');
    const { reply } = dc1.do({ type: 'admit', datacenter: 'dc3' });
    if (reply?.type === 'joined') dc3.do({ type: 'join', record: reply.record });
    dc3.do({ type: 'promote', epoch: 1, without: 'nobody' }, 'never-level');
    dc2.do({ type: 'promote', epoch: 1, without: 'silent' }, 'outdated');
  });

  it('28. can be repeated without harm', () => {
    const [, dc2] = federate('dc2');
    promote(dc2);
    const before = dc2.state;
    dc2.do({ type: 'promote', epoch: 1, without: 'nobody' }, 'other-claim');
    expect(dc2.state).toBe(before);
  });

  it('29. hands over only after a proof that includes the last write of this freeze', () => {
    const [dc1, dc2] = federate('dc2');
    const claim = { cuts: 0, epoch: 1, primary: 'dc1' };
    const proof = (token: string) => {
      const { run, end } = dc2.state.line.at(-1) ?? { run: '', end: 0 };
      return { type: 'proof', claim, token, level: { run, index: end } } as const;
    };
    dc1.set('a', '1');
    const token = draw();
    dc1.do({ type: 'freeze', to: 'dc2', token, epoch: 1 });
    dc1.do({ type: 'hand-over', from: 'dc2', proof: proof(token) }, 'outdated');
    dc2.follow(dc1);
    dc1.do({ type: 'hand-over', from: 'dc2', proof: proof(draw()) }, 'outdated');
    dc1.do({ type: 'hand-over', from: 'dc3', proof: proof(token) }, 'outdated');
    dc1.do({ type: 'hand-over', from: 'dc2', proof: proof(token) });
    expect(dc1.state.record).toMatchObject({ epoch: 2, primary: 'dc2' });
  });

  it('29. gets no proof from a datacenter that is catching up', () => {
    const [dc1, dc2] = federate('dc2');
    const { id: federation } = dc1.beat.record;
    const prove = { type: 'prove', federation, claim: dc1.beat.record, token: draw() } as const;
    expect(proofOf(dc2.state, prove)).toBeDefined();
    for (const key of ['a', 'b']) dc1.set(key, '1');
    const pull = dc2.pullFrom({ type: 'changes', nodes: undefined });
    expect(dc2.take(pull, dc1.answer(pull, 1))).toBe(false);
    expect(proofOf(dc2.state, prove)).toBeUndefined();
  });

  it('30. opens the successor if it holds everything that the sender has seen, otherwise closes it', () => {
    for (const isSetBack of [false, true]) {
      const [dc1, dc2] = federate('dc2');
      const backup = dc2.state;
      dc1.set('a', '1');
      dc2.follow(dc1);
      const token = draw();
      dc1.do({ type: 'freeze', to: 'dc2', token, epoch: 1 });
      const { run, end } = dc2.state.line.at(-1) ?? { run: '', end: 0 };
      const claim = { cuts: 0, epoch: 1, primary: 'dc1' };
      const proof = { type: 'proof', claim, token, level: { run, index: end } } as const;
      dc1.do({ type: 'hand-over', from: 'dc2', proof });
      if (isSetBack) dc2.state = backup;
      dc2.hear(dc1);
      expect(dc2.state.record?.primary).toBe('dc2');
      expect(dc2.state.closed !== undefined).toBe(isSetBack);
    }
  });
});
