import { type Rng, randomBelow } from '@konsul/runtime/internal';
import type { DnsInstance } from './backend.js';

/**
 * Yields the instances of the preferred datacenter first, then those of the other datacenters by
 * rank. Each datacenter's instances are in random order.
 */
export function* byRank(rng: Rng, instances: readonly DnsInstance[]): Generator<DnsInstance> {
  const groups = new Map<number, DnsInstance[]>();
  for (const instance of instances) {
    const { rank = 0 } = instance;
    const group = groups.get(rank);
    if (group === undefined) groups.set(rank, [instance]);
    else group.push(instance);
  }
  for (const [, group] of [...groups].sort(([left], [right]) => left - right)) {
    yield* drawn(rng, group);
  }
}

/**
 * Yields items in random order, like {@link shuffle}, but chooses them one by one: often only a few
 * of very many are needed.
 */
function* drawn<Item>(rng: Rng, items: readonly Item[]): Generator<Item> {
  const left = [...items];
  for (let count = left.length; count > 0; count -= 1) {
    const at = randomBelow(rng, count);
    const item = left[at] as Item;
    left[at] = left[count - 1] as Item;
    yield item;
  }
}
