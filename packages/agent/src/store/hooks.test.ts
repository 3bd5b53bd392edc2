import { expect, test } from 'vitest';
import { defineHook, Hooks } from './hooks.js';

const [lights, bells] = [defineHook<string>('lights'), defineHook<string>('bells')];

test('handlers come in the order of their places, whatever the order of the features', () => {
  const hooks = new Hooks([lights.handle('c', 10), lights.handle('a'), lights.handle('b', 2)]);
  expect(hooks.of(lights)).toEqual(['a', 'b', 'c']);
  expect(hooks.of(bells)).toEqual([]);
  expect(hooks.only(bells)).toBeUndefined();
});

test('two handlers of one hook cannot share a place', () => {
  expect(new Hooks([lights.handle('a'), bells.handle('b')]).only(bells)).toBe('b');
  expect(() => new Hooks([lights.handle('a'), lights.handle('b')])).toThrow(
    '"lights at place 0" is declared twice',
  );
});
