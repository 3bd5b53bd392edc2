import { describe, expect, it } from 'vitest';
import { draw, federate, joinBy, promote, Site } from './site.js';

// These tests check the rules that keep global data safe, and are numbered by rule. The
// simulation's planted bugs use the same numbers.

describe('the choice of the primary', () => {
  it('1. the higher claim wins at once, and with equal epochs the name decides', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    promote(dc2);
    promote(dc3);
    expect([dc2, dc3].map(({ state }) => state.record?.epoch)).toEqual([2, 2]);
    dc2.hear(dc3);
    dc3.hear(dc2);
    dc1.hear(dc2);
    dc1.hear(dc3);
    expect([dc1, dc2, dc3].map(({ state }) => state.record?.primary)).toEqual([
      'dc3',
      'dc3',
      'dc3',
    ]);
  });

  it('2. a claim is valid through the id of the federation, even if the claimant is not listed', () => {
    const [dc1, dc2, dc3] = federate('dc2');
    joinBy(dc1, dc3);
    expect(dc2.state.record?.members).toEqual(['dc1', 'dc2']);
    promote(dc3);
    dc2.hear(dc3);
    expect(dc2.state.record?.primary).toBe('dc3');
  });

  it('3. a message of another federation, or of none, changes nothing', () => {
    const [dc1, dc2] = federate('dc2');
    const foreign = new Site('dc3');
    foreign.do({ type: 'found', secret: draw() });
    for (let count = 0; count < 3; count += 1) promote(foreign);
    const before = dc2.state;
    dc2.hear(foreign);
    expect(dc2.state).toBe(before);
    expect(new Site('dc4').hear(dc1).state.record).toBeUndefined();
  });

  it('4. the conditions of a write are checked when its log entry is applied', () => {
    const [dc1, dc2] = federate('dc2');
    const claim = { cuts: 0, epoch: 1, primary: 'dc1' };
    const operations = [{ type: 'set', key: 'a', kind: 0, value: new Uint8Array() }] as const;
    const write = { type: 'write', claim, id: 'w1', operations } as const;
    dc1.do(write);
    dc1.do(write, 'repeated');
    dc1.do({ ...write, id: 'w2', claim: { ...claim, epoch: 2 } }, 'other-claim');
    dc2.do({ ...write, id: 'w3' }, 'not-primary');
    dc1.do({ type: 'freeze', to: 'dc2', token: 't', epoch: 1 });
    dc1.do({ ...write, id: 'w4' }, 'frozen');
    dc1.do({ type: 'thaw', token: 'another' });
    dc1.do({ ...write, id: 'w4' }, 'frozen');
    dc1.do({ type: 'thaw', token: 't' });
    dc1.do({ ...write, id: 'w4' });
  });

  it('5. a datacenter that opens as primary begins a run, and keys of unknown runs get a version of it', () => {
    const dc1 = new Site('dc1');
    const item = { key: 'a', kind: 0, version: { run: '', index: 1 }, value: new Uint8Array() };
    dc1.items.set('a', item);
    dc1.do({ type: 'found', secret: draw() });
    const [run] = dc1.state.line;
    expect(dc1.items.get('a')?.version).toEqual({ run: run?.run, index: run?.end });
    const [, dc2] = federate('dc2');
    const before = dc2.state.line.length;
    promote(dc2);
    expect(dc2.state.line).toHaveLength(before + 1);
  });

  it('6. a cold start of the primary begins a run; of a secondary it changes nothing', () => {
    const [dc1, dc2] = federate('dc2');
    const lines = [dc1, dc2].map(({ state }) => state.line.length);
    for (const site of [dc1, dc2]) site.do({ type: 'cold-start' });
    expect([dc1, dc2].map(({ state }) => state.line.length)).toEqual([
      (lines[0] ?? 0) + 1,
      lines[1],
    ]);
  });
});

describe('the members of a federation', () => {
  it('7. are changed only by an open primary, and secondaries take them from its answers', () => {
    const [dc1, dc2, dc3] = federate('dc2');
    dc2.do({ type: 'admit', datacenter: 'dc3' }, 'not-primary');
    joinBy(dc1, dc3);
    dc1.do({ type: 'admit', datacenter: 'dc3' });
    expect(dc1.state.record?.members).toEqual(['dc1', 'dc2', 'dc3']);
    dc2.follow(dc1);
    expect(dc2.state.record?.members).toEqual(['dc1', 'dc2', 'dc3']);
  });

  it("8. include every datacenter that follows the primary's claim", () => {
    const [dc1, dc2, dc3] = federate('dc2');
    promote(dc2);
    const { reply } = dc1.do({ type: 'admit', datacenter: 'dc3' });
    if (reply?.type === 'joined') dc3.do({ type: 'join', record: reply.record });
    expect(dc2.state.record?.members).toEqual(['dc1', 'dc2']);
    dc3.hear(dc2);
    dc2.hear(dc3);
    expect(dc2.state.record?.members).toEqual(['dc1', 'dc2', 'dc3']);
  });

  it('9. a datacenter that joins keeps its keys until they are set aside, but not their history', () => {
    const [dc1, dc2] = federate('dc2');
    const dc3 = new Site('dc3');
    dc3.do({ type: 'found', secret: draw() });
    dc3.set('own', 'x');
    const { reply } = dc1.do({ type: 'admit', datacenter: 'dc3' });
    if (reply?.type !== 'joined') throw new Error('not admitted');
    dc3.do({ type: 'join', record: reply.record });
    expect(dc3.state.line).toEqual([]);
    expect(dc3.data).toEqual(['own=x']);
    dc3.follow(dc1);
    expect(dc3.data).toEqual([]);
    expect(dc3.setAside).toEqual(['own=x missing']);
    const other = new Site('dc4');
    other.do({ type: 'found', secret: draw() });
    dc2.do({ type: 'join', record: other.beat.record }, 'already-federated');
  });

  it('10. a removed datacenter keeps its data as ordinary keys and claims nothing', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    dc1.set('a', '1');
    dc3.follow(dc1);
    promote(dc3);
    promote(dc2);
    dc2.hear(dc3);
    dc3.do({ type: 'remove', datacenter: 'dc1', epoch: 1, secret: draw() }, 'other-claim');
    dc3.do({ type: 'remove', datacenter: 'dc1', epoch: 2, secret: draw() });
    dc1.hear(dc3);
    expect(dc1.state.record).toBeUndefined();
    expect(dc1.data).toEqual(['a=1']);
    dc1.hear(dc3);
    expect(dc1.state.record).toBeUndefined();
  });

  it('10. a removal wins against any number of promotions of the removed datacenter', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    promote(dc2);
    promote(dc3);
    dc2.hear(dc3);
    promote(dc2);
    expect(dc2.state.record?.epoch).toBe(3);
    dc1.do({ type: 'remove', datacenter: 'dc2', epoch: 1, secret: draw() });
    expect(dc1.hear(dc2).state.record?.primary).toBe('dc1');
    expect(dc3.hear(dc1).state.record?.primary).toBe('dc1');
    expect(dc2.hear(dc1).state.record).toBeUndefined();
  });

  it('10. a removed datacenter is not readmitted by a member that has not heard of the removal', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    const old = dc3.beat;
    promote(dc2);
    dc2.do({ type: 'remove', datacenter: 'dc1', epoch: 2, secret: draw() });
    dc1.hear(dc2);
    expect(dc1.data).toEqual([]);
    expect(dc1.hear(dc3, old).state.record).toBeUndefined();
    dc1.do({ type: 'join', record: { ...old.record, primary: 'dc3' } }, 'outdated');
    joinBy(dc2, dc1);
    expect(dc1.state.record).toMatchObject({ members: ['dc1', 'dc2'], gone: [] });
  });

  it('10. a readmitted datacenter stays, even if the next primary only knows of the removal', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    dc1.do({ type: 'remove', datacenter: 'dc2', epoch: 1, secret: draw() });
    for (const site of [dc2, dc3]) site.hear(dc1);
    expect(dc2.state.record).toBeUndefined();
    joinBy(dc1, dc2);
    promote(dc3);
    expect(dc3.state.record?.gone).toEqual(['dc2']);
    dc2.hear(dc3);
    dc3.hear(dc2);
    expect(dc2.state.record?.primary).toBe('dc3');
    expect(dc3.state.record).toMatchObject({ members: ['dc1', 'dc2', 'dc3'], gone: [] });
  });
});

describe('the secret of a federation', () => {
  const untold = (site: Site): Site['beat'] => ({
    ...site.beat,
    record: { ...site.beat.record, secrets: [] },
  });

  it('10. changes after a removal, and members that missed the removal get the new one', () => {
    const [dc1, dc2, dc3] = federate('dc2', 'dc3');
    const before = dc3.state;
    dc1.do({ type: 'remove', datacenter: 'dc2', epoch: 1, secret: 'next' });
    expect(dc1.state.record?.secrets).toEqual(['next', ...(before.record?.secrets ?? [])]);
    dc3.hear(dc1, untold(dc1));
    expect(dc3.state).toBe(before);
    dc3.hear(dc1);
    expect(dc3.state.record).toEqual(dc1.state.record);
    dc2.hear(dc1, untold(dc1));
    expect(dc2.state.record).toBeUndefined();
  });

  it('10. is not sent to a datacenter that only the removed one had accepted', () => {
    const [dc1, dc2, dc3] = federate('dc2');
    joinBy(dc1, dc3);
    promote(dc2);
    dc2.do({ type: 'remove', datacenter: 'dc1', epoch: 2, secret: 'next' });
    dc3.hear(dc2, untold(dc2));
    expect(dc3.state.record).toBeUndefined();
  });

  it('10. splits the federation if both sides of a cut remove a member, until one side joins again', () => {
    const [dc1, dc2] = federate('dc2', 'dc3');
    dc2.follow(dc1);
    promote(dc2);
    dc1.do({ type: 'remove', datacenter: 'dc3', epoch: 1, secret: 'one' });
    dc2.do({ type: 'remove', datacenter: 'dc3', epoch: 2, secret: 'other' });
    const record = dc2.state.record;
    if (record === undefined) throw new Error('it has one');
    const before = dc2.state;
    dc2.do({ type: 'join', record });
    expect(dc2.state).toBe(before);
    dc1.do({ type: 'join', record });
    expect(dc1.state.record).toEqual(record);
  });
});

describe('a write', () => {
  it.each([
    ['half a character', '\ud800', 1],
    ['more than 16 MiB', 'a', 16_777_217],
  ])('that no other datacenter could take over is refused: %s', (_, key, bytes) => {
    const [dc1] = federate();
    const operations = [{ type: 'set', key, kind: 0, value: new Uint8Array(bytes) }] as const;
    dc1.do({ type: 'write', claim: undefined, id: undefined, operations }, 'unfit');
  });
});
