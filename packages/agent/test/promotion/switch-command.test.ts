import { test } from 'vitest';
import { type } from '../cures/operator.js';
import { inFederation } from '../federation/simulated-calls.js';

const SEEDS = Array.from({ length: Number(process.env['SIM_SEEDS'] ?? 1) }, (_, at) => at + 1);
/** The old primary learns of the switch one delay before the others. */
const latency = { type: 'uniform', minMs: 100, maxMs: 400 } as const;

test.each(SEEDS.flatMap((seed) => ['dc2', 'dc3'].map((at) => ({ seed, at }))))(
  '`datacenter remove` at $at works right after `switch` (seed $seed)',
  ({ seed, at }) =>
    inFederation({ seed, datacenters: ['dc1', 'dc2', 'dc3'], latency }, async (scenario) => {
      await type(scenario, {
        command: 'konsul datacenter switch -yes dc2',
        at: at === 'dc2' ? 'dc1' : at,
      });
      await type(scenario, { command: 'konsul datacenter remove -yes dc1', at });
    }),
);
