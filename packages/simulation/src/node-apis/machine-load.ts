// The simulated machine is idle, since code takes no time, and its use of memory never changes.

import os from 'node:os';
import process from 'node:process';
import v8 from 'node:v8';
import { type NodeProcess, pidOf } from './node-process.js';
import type { Patches } from './patches.js';

const MIB = 2 ** 20;
const CPU_COUNT = 2;
const TOTAL_BYTES = 8192 * MIB;
const FREE_BYTES = 6144 * MIB;
const MEMORY = {
  rss: 128 * MIB,
  heapTotal: 64 * MIB,
  heapUsed: 32 * MIB,
  external: 2 * MIB,
  arrayBuffers: MIB,
};
const HEAP = {
  total_heap_size: MEMORY.heapTotal,
  total_physical_size: MEMORY.heapTotal,
  total_available_size: 2048 * MIB - MEMORY.heapUsed,
  used_heap_size: MEMORY.heapUsed,
  heap_size_limit: 2048 * MIB,
  external_memory: MEMORY.external,
};
const OLD_SPACE = {
  space_size: MEMORY.heapTotal,
  space_used_size: MEMORY.heapUsed,
  space_available_size: MEMORY.heapTotal - MEMORY.heapUsed,
  physical_space_size: MEMORY.heapTotal,
};

/** Each gets the real result on demand, for the fields that this version of Node has. */
type Readings = Readonly<Record<string, (real: () => never, node: NodeProcess) => unknown>>;

const OF_OS: Readings = {
  availableParallelism: () => CPU_COUNT,
  cpus: (_, { host }) =>
    Array.from({ length: CPU_COUNT }, () => ({
      model: 'Simulated CPU',
      speed: 2000,
      times: { user: 0, nice: 0, sys: 0, idle: Math.floor(host.clock.nowMs()), irq: 0 },
    })),
  freemem: () => FREE_BYTES,
  getPriority: () => 0,
  loadavg: () => [0, 0, 0],
  totalmem: () => TOTAL_BYTES,
};
const OF_PROCESS: Readings = {
  _getActiveHandles: () => [],
  _getActiveRequests: () => [],
  availableMemory: () => FREE_BYTES,
  constrainedMemory: () => 0,
  cpuUsage: (real) => zeroed(real()),
  getActiveResourcesInfo: () => [],
  memoryUsage: () => ({ ...MEMORY }),
  resourceUsage: (real) => ({ ...zeroed(real()), maxRSS: MEMORY.rss / 1024 }),
  threadCpuUsage: (real) => zeroed(real()),
};
const OF_V8: Readings = {
  getHeapCodeStatistics: (real) => zeroed(real()),
  getHeapSpaceStatistics: (real) =>
    (real() as v8.HeapSpaceInfo[]).map((space) =>
      space.space_name === 'old_space' ? { ...space, ...OLD_SPACE } : zeroed(space),
    ),
  getHeapStatistics: (real) => ({ ...zeroed(real()), ...HEAP }),
};

/** Replaces the readings of processors and memory, and the ids of the process. */
export function patchMachineLoad(patches: Patches): void {
  const patch = (owner: object, readings: Readings): void => {
    for (const [name, read] of Object.entries(readings)) {
      patches.inNodes(owner, name, ({ node, real }, ...values) =>
        read(() => real(...values) as never, node),
      );
    }
  };
  patch(process.memoryUsage, { rss: () => MEMORY.rss });
  patch(os, OF_OS);
  patch(process, OF_PROCESS);
  patch(v8, OF_V8);
  patches.perNode(process, 'pid', (node) => ({ value: pidOf(node) }));
  patches.perNode(process, 'ppid', () => ({ value: 1 }));
}

function zeroed(reading: object): object {
  const entries = Object.entries(reading);
  return Object.fromEntries(
    entries.map(([name, value]) => [name, typeof value === 'number' ? 0 : value]),
  );
}
