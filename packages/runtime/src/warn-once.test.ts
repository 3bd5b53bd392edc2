import { expect, onTestFinished, test, vi } from 'vitest';
import { warnOnce } from './warn-once.js';

test('each text is emitted once', () => {
  const emit = vi.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  onTestFinished(() => emit.mockRestore());
  for (const text of ['first', 'second', 'first']) warnOnce(text);
  expect(emit.mock.calls.map(([text]) => text)).toEqual(['first', 'second']);
});
