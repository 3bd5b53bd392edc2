import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import type { CliHost } from '../../command.js';
import { tour } from './models/tour.js';
import { runDemo } from './run-demo.js';
import { Screen } from './screen.js';

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllEnvs();
});

test('a demo that cannot create its directory leaves no timer and no signal handler', async () => {
  const missing = join(tmpdir(), 'konsul-missing', 'folder');
  vi.stubEnv('TMPDIR', missing);
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const handlers = new Set<unknown>();
  const host: Pick<CliHost, 'processId' | 'onSignal'> = {
    processId: process.pid,
    onSignal(handler) {
      handlers.add(handler);
      return () => void handlers.delete(handler);
    },
  };
  const demo = runDemo({
    host: host as CliHost,
    runCommandLine: () => Promise.resolve(0),
    screen: new Screen({ write: () => undefined, isTerminal: false }),
    model: { ...tour, topology: { ...tour.topology, nodes: [] } },
    program: 'konsul',
    isOnce: true,
  });
  await expect(demo).rejects.toThrow(missing);
  expect([vi.getTimerCount(), handlers.size]).toEqual([0, 0]);
});
