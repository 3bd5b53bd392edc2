import { applyFaultPlan, formatFaultPlan, generateFaultPlan, World } from '@konsul/simulation';
import { pay } from './coins.js';

for (let seed = 1; seed <= 100; seed += 1) {
  const world = new World({ seed });
  const taken = pay(world);
  const nodes = ['ann', 'bob'];
  const types = ['partition', 'block', 'pause'];
  const plan = generateFaultPlan(world.rng('plan'), { nodes, types, durationMs: 1000 });
  applyFaultPlan(world, plan);
  world.run(5000);
  if (taken.length === 5) continue;
  console.log(`seed ${seed}: Bob has ${taken.length} coins after\n${formatFaultPlan(plan)}`);
  break;
}
