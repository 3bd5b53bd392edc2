import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { onTestFinished, vi } from 'vitest';

/**
 * Puts all members of a test into the control group `/pod/app` of cgroup v1. The test may change `files`,
 * by their paths below the controller's root, and `usedBytes`. A collection frees the `garbageBytes` of those.
 */
export function mockContainer(files, usedBytes) {
  const container = { files, usedBytes, garbageBytes: 0, collectionCount: 0 };
  vi.stubGlobal('gc', () => {
    container.usedBytes -= container.garbageBytes;
    container.garbageBytes = 0;
    container.collectionCount += 1;
  });
  const { readFileSync } = fs;
  const spies = [
    vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) => {
      if (path === '/proc/self/cgroup') return '4:memory:/pod/app\n';
      const name = /^\/sys\/fs\/cgroup\/memory\/(.*)/.exec(String(path))?.[1];
      if (name === undefined) return readFileSync(path, options);
      if (files[name] === undefined) throw new Error('ENOENT');
      return `${files[name]}\n`;
    }),
    // As Node does, this reads one group, and takes its reservation for a limit.
    vi
      .spyOn(process, 'constrainedMemory')
      .mockImplementation(
        () =>
          files['pod/app/memory.soft_limit_in_bytes'] ??
          files['pod/app/memory.limit_in_bytes'] ??
          0,
      ),
    vi.spyOn(process.memoryUsage, 'rss').mockImplementation(() => container.usedBytes),
  ];
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    vi.unstubAllGlobals();
    syncBuiltinESMExports();
  });
  return container;
}
