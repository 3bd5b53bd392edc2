import { expect, test, vi } from 'vitest';
import { Watchdog } from './watchdog.js';

test('it expires at its deadline, also if that sum was rounded down', () => {
  const clock = { nowMs: vi.fn(() => 0.7), wallMs: vi.fn(), schedule: vi.fn(), defer: vi.fn() };
  const onExpire = vi.fn();
  const watchdog = new Watchdog({ clock, timeoutMs: 0.1, onExpire });
  const [atMs, fire] = clock.schedule.mock.lastCall ?? [];
  clock.nowMs.mockReturnValue(atMs);
  fire();
  watchdog.stop();
  expect(onExpire).toHaveBeenCalledOnce();
});
