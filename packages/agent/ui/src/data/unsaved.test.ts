import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { guardEdits, leaveSaved, mayLeave } from './unsaved';

const confirm = vi.fn(() => false);
let page: EventTarget;
const mayReload = (): boolean =>
  page.dispatchEvent(new Event('beforeunload', { cancelable: true }));

beforeEach(() => {
  page = new EventTarget();
  confirm.mockClear();
  vi.stubGlobal('confirm', confirm);
  vi.stubGlobal('location', { hash: '' });
  vi.stubGlobal('addEventListener', page.addEventListener.bind(page));
  vi.stubGlobal('removeEventListener', page.removeEventListener.bind(page));
});

afterEach(() => vi.unstubAllGlobals());

test('the user decides about leaving until the last editor has no unsaved edits', () => {
  const [endFirst, endSecond] = [guardEdits(), guardEdits()];
  endFirst();
  expect([mayLeave(), mayReload()]).toEqual([false, false]);
  confirm.mockReturnValueOnce(true);
  expect(mayLeave()).toBe(true);
  endSecond();
  expect([mayLeave(), mayReload()]).toEqual([true, true]);
  expect(confirm).toHaveBeenCalledTimes(2);
});

test('an editor that has saved leaves without a question', () => {
  guardEdits();
  leaveSaved('#/rollouts/7');
  expect([location.hash, mayLeave(), mayReload()]).toEqual(['#/rollouts/7', true, true]);
  expect(confirm).not.toHaveBeenCalled();
});
