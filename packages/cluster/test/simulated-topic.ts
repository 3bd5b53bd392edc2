import { z } from 'zod';
import { simulatedCluster } from './simulated-cluster.js';

/** Each process subscribes at its start, and notes messages and gaps in `heard`. */
export function withTopic(count = 3, seed = 1) {
  const onStart = (process) => {
    process.heard = [];
    process.topic = process.cluster.topic('news', z.union([z.number(), z.string()]));
    process.topic.subscribe((value) => process.heard.push(value), {
      onGap: () => process.heard.push('gap'),
    });
  };
  return simulatedCluster({ seed, count, expect: 0, onStart }).settle();
}

export const numbers = (from, to) => Array.from({ length: to - from }, (_, at) => from + at);

export async function publishFor(sim, name, values, pauseMs) {
  for (const value of values) {
    sim.at(name).topic.publish(value);
    await sim.sleep(pauseMs);
  }
}
