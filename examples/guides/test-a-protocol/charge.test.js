import { applyFaultPlan, faultPlans, runWorld } from '@konsul/simulation';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

const plans = faultPlans(fc, {
  nodes: ['server', 'client'],
  types: ['reset', 'partition', 'pause'],
  durationMs: 1000,
});

async function chargesOnce(plan) {
  await runWorld({ seed: 1, interceptsNodeApis: true }, async (world) => {
    const server = world.addProgram('server', 'server.js');
    const client = world.addProgram('client', 'client.js', { args: ['server'] });
    applyFaultPlan(world, plan);
    await world.runForAsync(10_000);
    expect(server.stdout).toBe('charged order-1\n');
    expect(client.exitCode).toBe(0);
  });
}

test('an order is charged once', { timeout: 120_000 }, async () => {
  await fc.assert(fc.property(plans, chargesOnce), { seed: 1, numRuns: 30 });
});
