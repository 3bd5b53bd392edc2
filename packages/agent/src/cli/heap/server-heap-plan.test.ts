import { expect, it } from 'vitest';
import { MIB } from './heap-decisions.js';
import { planServerHeap, type ServerMemory } from './server-heap-plan.js';

const machine: ServerMemory = {
  nodeOptions: '',
  execArgv: [],
  heapLimitBytes: 4144 * MIB,
  machineBytes: 32_768 * MIB,
  containerBytes: undefined,
};

it.each<[string, Partial<ServerMemory>, number, number | undefined]>([
  ['a large machine', {}, 4144, 16_384],
  ['a control group without a limit', { containerBytes: 2 ** 64 }, 4144, 16_384],
  ['a container', { containerBytes: 12_000 * MIB }, 4144, 6000],
  ['a container for which Node chose too much', { containerBytes: 1024 * MIB }, 512, undefined],
  ['a gain that is not worth a start', { machineBytes: 9000 * MIB }, 4144, undefined],
  ['NODE_OPTIONS', { nodeOptions: '--max-old-space-size=256' }, 256, undefined],
  [
    'a flag, which wins over NODE_OPTIONS and the memory',
    {
      nodeOptions: '--max-old-space-size=256',
      execArgv: ['--max_old_space_size=4096'],
      containerBytes: 1024 * MIB,
    },
    4096,
    undefined,
  ],
  ['a flag that asks for the default', { execArgv: ['--max-old-space-size=0'] }, 4144, undefined],
  ['a percentage', { nodeOptions: '--max-old-space-size-percentage=10' }, 4144, undefined],
])('sizes the heap for %s', (_, memory, limitMebibytes, wantedMebibytes) => {
  const plan = planServerHeap({ ...machine, ...memory });
  expect([plan.limitBytes / MIB, plan.wantedMebibytes]).toEqual([limitMebibytes, wantedMebibytes]);
});
