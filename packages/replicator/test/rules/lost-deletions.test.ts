import { describe, expect, it } from 'vitest';
import { federate, promote, type Site } from './site.js';

/** A federation in which dc1 has deleted `a` without telling anybody, and has no tombstone. */
function afterDeletion(): readonly [Site, Site, Site] {
  const [dc1, dc2, dc3] = federate('dc2', 'dc3');
  dc1.set('a', '1');
  dc1.set('b', '1');
  for (const site of [dc2, dc3]) site.follow(dc1);
  dc1.delete('a');
  dc1.do({ type: 'reap', keys: ['a'] });
  return [dc1, dc2, dc3];
}

describe('a deletion without a tombstone that a promotion undoes', () => {
  it('is listed by the old primary, unlike the keys that the new primary created', () => {
    const [dc1, dc2] = afterDeletion();
    promote(dc2);
    dc2.set('new', '1');
    dc1.hear(dc2);
    dc1.follow(dc2);
    expect(dc1.data).toEqual(['a=1', 'b=1', 'new=1']);
    expect(dc1.setAside).toEqual(['a=gone deleted-here']);
  });

  it('is listed by a secondary that alone had received it', () => {
    const [dc1, dc2, dc3] = afterDeletion();
    dc3.follow(dc1);
    expect(dc3.items.has('a')).toBe(false);
    promote(dc2);
    dc3.hear(dc2);
    dc3.follow(dc2);
    expect(dc3.setAside).toEqual(['a=gone deleted-here']);
  });

  it('is not confused with a key that a secondary has lost by damage', () => {
    const [dc1, dc2] = federate('dc2');
    dc1.set('a', '1');
    dc2.follow(dc1);
    dc2.items.delete('a');
    dc2.index.refresh('a', undefined);
    dc2.compare(dc1);
    expect(dc2.data).toEqual(['a=1']);
    expect(dc2.setAside).toEqual([]);
  });
});
