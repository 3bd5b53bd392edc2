import { describe, expect, test } from 'vitest';
import { isReconciled, viewFederation, wordsOf } from './federation-view.js';
import type { Member } from './member.js';

const dc1: Member = {
  name: 'dc1',
  error: '',
  federation: 'f',
  primary: 'dc1',
  listed: ['dc1', 'dc2'],
  epoch: 1,
  removals: 0,
  state: 'open',
  heard: [],
  proofAge: '',
  setAsideCount: 0,
  itemCount: 0,
};
const dc2: Member = { ...dc1, name: 'dc2', state: 'level', proofAge: '1s' };

describe('a federation', () => {
  test('is reconciled if all members follow one open primary and have proven equal data', () => {
    expect(isReconciled(viewFederation(dc1, [dc1, dc2]))).toBe(true);
    expect(isReconciled(viewFederation(dc1, [dc1, { ...dc2, proofAge: '' }]))).toBe(false);
    expect(isReconciled(viewFederation(dc1, [dc1, { ...dc2, state: 'catching-up' }]))).toBe(false);
    expect(isReconciled(viewFederation(dc1, [{ ...dc1, state: 'closed' }, dc2]))).toBe(false);
  });

  test('with two primaries follows the one with the higher epoch, and names the one that steps back', () => {
    const promoted: Member = { ...dc2, primary: 'dc2', epoch: 2, state: 'open' };
    const view = viewFederation(dc1, [dc1, promoted]);
    expect(view.leading.primary).toBe('dc2');
    expect(isReconciled(view)).toBe(false);
    expect(wordsOf(view).join('\n')).toMatch(
      /^dc1 follows dc1, epoch 1, and will follow dc2 instead\. Its writes that dc2 never received move to its set-aside list/m,
    );
  });

  test('follows the side that removed a member before the side with the higher epoch, as the datacenters do', () => {
    const removing: Member = { ...dc2, primary: 'dc2', epoch: 2, removals: 1, state: 'open' };
    expect(viewFederation(dc1, [{ ...dc1, epoch: 9 }, removing]).leading.primary).toBe('dc2');
  });

  test('names the datacenters for which the successor of a lost primary waits', () => {
    const next: Member = { ...dc2, state: 'closed', heard: [] };
    const lost: Member = { ...dc1, error: 'no path' };
    const words = wordsOf(viewFederation(next, [next, lost])).join('\n');
    expect(words).toMatch(/^dc2 takes no global writes: it waits for dc1\. Add -force/m);
  });

  test('names the datacenters for which a closed primary waits, and those with another primary', () => {
    const closed: Member = { ...dc1, state: 'closed', heard: ['dc2'] };
    const silent: Member = { ...dc2, name: 'dc3', error: 'no path' };
    const foreign: Member = {
      ...dc1,
      name: 'dc4',
      primary: 'dc4',
      listed: ['dc4'],
      federation: 'g',
    };
    const words = wordsOf(viewFederation(closed, [closed, dc2, silent, foreign])).join('\n');
    expect(words).toMatch(/it waits for dc3\. Add -force/);
    expect(words).toMatch(/^Do not use -force on a test copy/m);
    expect(words).toMatch(
      /^dc4 belongs to another federation, of dc4.*\n.*federate -primary=dc1" at dc4\.$/m,
    );
    expect(words).toMatch(/dc3 cannot be asked.*no path/);
  });
});
