import { World } from '@konsul/simulation';
import { pay } from './coins.js';

const world = new World({ seed: 1 });
const taken = pay(world);
world.run(5000);
console.log(`Bob has ${taken.length} coins after ${world.clock.nowMs()} ms`);
