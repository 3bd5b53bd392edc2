import { expect, test } from 'vitest';
import { areLinked } from './linked-datacenters.js';

test('datacenters in one pool are linked, but not those of two different areas', () => {
  const places = { wan: ['dc1', 'dc2', 'dc3'], 'area-4': ['dc1', 'dc4'], 'area-5': ['dc1', 'dc5'] };
  const all = Object.entries(places).flatMap(([areaId, names]) =>
    names.map((datacenter) => ({ areaId, datacenter, servers: [] })),
  );
  const router = { datacenters: () => all };
  expect(areLinked(router, 'dc2', 'dc3')).toBe(true);
  expect(areLinked(router, 'dc4', 'dc5')).toBe(false);
  expect(areLinked(router, 'dc4', 'dc2')).toBe(false);
  expect(areLinked(router, 'dc4', 'dc4')).toBe(true);
  expect(areLinked(router, 'dc4', 'nowhere')).toBe(false);
});
