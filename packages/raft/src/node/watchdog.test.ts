import { expect, test, vi } from 'vitest';
import { Watchdog } from './watchdog.js';

test('it expires at its deadline, also if that sum was rounded down', () => {
  const clock = { nowMs: vi.fn(() => 0.7), schedule: vi.fn() };
  const onExpire = vi.fn();
  const watchdog = new Watchdog({ clock, timeoutMs: 0.1, onExpire });
  const [[atMs, fire]] = clock.schedule.mock.calls;
  clock.nowMs.mockReturnValue(atMs);
  fire();
  watchdog.stop();
  expect(onExpire).toHaveBeenCalledOnce();
});
