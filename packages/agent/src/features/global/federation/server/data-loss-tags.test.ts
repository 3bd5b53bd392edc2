import type { Serf } from '@konsul/serf';
import { expect, test } from 'vitest';
import { DataLossTags } from './data-loss-tags.js';

const ALONE = { alone: '1' };

function followerOfA() {
  const leader = { status: 'alive', tags: {} };
  const tags = new DataLossTags({ members: () => [leader] } as unknown as Serf);
  return (status: string, own: object, leaderId: string | undefined): boolean | undefined => {
    leader.status = status;
    leader.tags = { role: 'consul', dc: 'dc1', port: '8300', id: 'a', ...own };
    tags.read(true, leaderId);
    return tags.heard.isAlone;
  };
}

test('a follower forgets "alone" when its leader withdraws the tag', () => {
  const isAlone = followerOfA();
  expect(isAlone('alive', ALONE, 'a')).toBe(true);
  expect(isAlone('alive', {}, 'a')).toBe(false);
});

test('a follower keeps "alone" while it has no live leader', () => {
  const isAlone = followerOfA();
  isAlone('alive', ALONE, 'a');
  expect(isAlone('failed', {}, 'a')).toBe(true);
  expect(isAlone('alive', {}, undefined)).toBe(true);
});
