import { describe, expect, test } from 'vitest';
import { numberOf } from './datacenter.js';
import { type Operation, operate } from './operations.js';
import { soundParts, World } from './world.js';

const HOUR_MS = 3_600_000;
const HOURS = 168;
const AWAY = 2;

const operation = (type: string, datacenter: number, key = 0, detail = 0): Operation => ({
  type,
  datacenter,
  key,
  detail,
});

describe('a datacenter that is cut off for a week', () => {
  test.each([1, 2, 3, 4, 5, 6])(
    'keeps its data, and is up to date soon after its return (seed %i)',
    (seed) => {
      const world = new World(seed, soundParts);
      const away = world.datacenters[AWAY];
      const primary = world.datacenters[0];
      if (away === undefined || primary === undefined) throw new Error('no such datacenter');
      operate(world, operation('found', 0));
      world.calm(10);
      for (const joiner of [1, AWAY]) operate(world, operation('join', joiner));
      world.calm(60);
      for (const key of [0, 1, 2]) operate(world, operation('set', 0, key));
      world.calm(80);
      const valuesOf = ({ data }: typeof away): unknown[] =>
        [...data.items.values()]
          .filter(({ value }) => value !== undefined)
          .map((item) => [item.key, numberOf(item)])
          .sort();
      const before = valuesOf(away);
      expect(before).toHaveLength(3);

      for (const other of [0, 1]) operate(world, operation('cut', AWAY, 0, other));
      for (let hour = 0; hour < HOURS; hour += 1) {
        operate(world, operation(hour % 3 === 2 ? 'delete' : 'set', hour % 2, hour % 3));
        world.calm(20);
        world.pass(HOUR_MS);
        // Remove the primary's tombstones, so that the absent datacenter cannot learn of deletions
        // from them.
        operate(world, operation('reap', 0));
        if (hour === 50 || hour === 100) operate(world, operation('restart', AWAY));
        expect(valuesOf(away)).toEqual(before);
      }
      for (const other of [0, 1]) operate(world, operation('heal', AWAY, 0, other));
      world.calm(150);
      expect(valuesOf(away)).toEqual(valuesOf(primary));
      expect(valuesOf(away)).not.toEqual(before);
      world.settle();
      expect(away.setAside).toEqual([]);
    },
  );
});
