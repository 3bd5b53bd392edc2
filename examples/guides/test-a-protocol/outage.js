import { applyFaultPlan, parseFaultPlan, World } from '@konsul/simulation';
import { pay } from './coins.js';

const world = new World({ seed: 1 });
const taken = pay(world);

const [europe, asia] = [['ann'], ['bob']];
const latency = { type: 'uniform', minMs: 80, maxMs: 90 };
world.degrade({ latency }, { from: europe, to: asia });
world.degrade({ latency }, { from: asia, to: europe });

const outage = parseFaultPlan(`
at 300ms for 30s crash ann power
at 300ms for 30s crash bob power
`);
applyFaultPlan(world, outage);
world.runUntil(() => taken.length === 5, 60_000);
console.log(`Bob has ${taken.length} coins after ${Math.round(world.clock.nowMs() / 1000)} s`);
