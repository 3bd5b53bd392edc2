import { expect, it, vi } from 'vitest';
import { cgroupLimitBytes, containerLimitBytes } from './cgroup-limit.js';

const V1 = '5:cpu,cpuacct:/other\n4:memory:/docker/a\n0::/\n';
const V2 = '0::/system.slice/konsul.service\n';
const UNIT = 'system.slice/konsul.service';

it.each<[string, string, Record<string, number | string>, number | undefined]>([
  [
    'a soft limit of v1 is no limit',
    V1,
    {
      'memory/docker/a/memory.soft_limit_in_bytes': 256,
      'memory/docker/a/memory.limit_in_bytes': 4096,
    },
    4096,
  ],
  ['a container of v1 is its own root', V1, { 'memory/memory.limit_in_bytes': 512 }, 512],
  ['a container of v2 is its own root', '0::/\n', { 'memory.max': 512, 'memory.high': 'max' }, 512],
  [
    'memory.high is a limit',
    V2,
    { [`${UNIT}/memory.max`]: 900, [`${UNIT}/memory.high`]: 700 },
    700,
  ],
  [
    'memory.low and memory.min are no limits',
    V2,
    { [`${UNIT}/memory.max`]: 'max', [`${UNIT}/memory.low`]: 64, [`${UNIT}/memory.min`]: 32 },
    Number.POSITIVE_INFINITY,
  ],
  [
    'the limit of a group above counts',
    V2,
    { [`${UNIT}/memory.max`]: 'max', 'system.slice/memory.max': 300 },
    300,
  ],
  ['groups that cannot be read give no answer', V2, {}, undefined],
  ['a system without groups gives no answer', '', { 'memory.max': 1 }, undefined],
])('%s', (_, groups, files, wanted) => {
  const read = (path: string) => {
    if (path === '/proc/self/cgroup') return groups;
    const value = files[path.replace('/sys/fs/cgroup/', '')];
    return value === undefined ? undefined : `${value}\n`;
  };
  expect(cgroupLimitBytes(read)).toBe(wanted);
});

// The suite hides this machine's groups.
it.each([
  [512, 512],
  [0, Number.POSITIVE_INFINITY],
  [2 ** 64, Number.POSITIVE_INFINITY],
])("without groups, Node's limit of %d gives %d", (constrained, wanted) => {
  const spy = vi.spyOn(process, 'constrainedMemory').mockReturnValue(constrained);
  const bytes = containerLimitBytes();
  spy.mockRestore();
  expect(bytes).toBe(wanted);
});
