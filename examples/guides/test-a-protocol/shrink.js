import { applyFaultPlan, faultPlans, World } from '@konsul/simulation';
import * as fc from 'fast-check';
import { pay } from './coins.js';

const plans = faultPlans(fc, { nodes: ['ann', 'bob'], types: ['block'], durationMs: 500 });

const hasFive = fc.property(plans, (plan) => {
  const world = new World({ seed: 1 });
  const taken = pay(world);
  applyFaultPlan(world, plan);
  world.run(5000);
  return taken.length === 5;
});

await fc.assert(hasFive, { seed: 1 });
console.log('always five');
