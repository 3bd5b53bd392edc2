import { expect, test } from 'vitest';
import { readText } from '../support/checkout.js';
import { operationOf, ROWS, UNMEASURED } from '../support/load/routes/rows.mjs';

const { paths } = JSON.parse(readText('docs/openapi.json')) as { paths: Record<string, object> };
const operations = Object.entries(paths).flatMap(([path, item]) =>
  Object.keys(item)
    .filter((key) => key !== 'parameters')
    .map((method) => `${method.toUpperCase()} ${path}`),
);

test('each operation of the API has either a row in the bench of routes or a reason', () => {
  const measured = new Set(Object.keys(ROWS).map(operationOf));
  const routes = [...measured].filter((name) => !name.startsWith('konsul '));
  expect([...routes, ...Object.values(UNMEASURED).flat()].sort()).toEqual(operations.toSorted());
});

test('a row is compared with a row that Consul runs', () => {
  const likes = Object.values(ROWS).flatMap(({ like }) => like ?? []);
  const ofConsul = Object.keys(ROWS).filter((name) => ROWS[name]?.like === undefined);
  expect(likes.filter((like) => !ofConsul.includes(like))).toEqual([]);
});
