import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { changesText } from './render.js';

test('a hidden value does not look like that of a missing or deleted item', () => {
  const Changes: api.RolloutChange[] = [
    { Kind: 'key', Name: 'global/a', Action: 'change' },
    { Kind: 'key', Name: 'global/b', Action: 'delete', Before: btoa('old'), After: null },
  ];
  const text = changesText({ Changes } as unknown as api.Rollout);
  expect(text).toMatch(/global\/a +\(hidden\) +\(hidden\)$/m);
  expect(text).toMatch(/global\/b +old +-$/m);
});
