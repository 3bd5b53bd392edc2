import { expect, test } from 'vitest';
import { RequestError } from '../../../../request/request-error.js';
import type { ServiceHealth } from '../../../data/catalog/service-health.js';
import { listServices, type ServiceSource } from './service-list.js';

const MIRROR = 'konsul-mirror-dc1';
const instances = [
  ...Array.from({ length: 300 }, (_, at) => ({ name: `s${at}`, node: MIRROR, tags: ['ours'] })),
  { name: 'db', node: 'n1', tags: ['v1'] },
  { name: 's1', node: 'n1', tags: ['v1'] },
  { name: 's2', node: 'n1', tags: ['v1'] },
  { name: 's2', node: 'n2', tags: ['v2'] },
  { name: 's3', node: 'n1', tags: ['v1'] },
  { name: 's3', node: 'n2', tags: ['ours'] },
];

function consulThat(summaries: 'filters' | 'ignores the filter' | 'refuses') {
  const asked: string[] = [];
  const own = instances.filter(({ node }) => node !== MIRROR);
  const byName = (some: typeof instances) =>
    [...new Set(some.map(({ name }) => name))].map(
      (name) => [name, some.filter((one) => one.name === name)] as const,
    );
  const source: ServiceSource = {
    async get(path, parameters = []) {
      asked.push(path);
      if (path === 'catalog/services') {
        const some = instances.filter(({ node }) => parameters.length === 0 || node === MIRROR);
        return Object.fromEntries(
          byName(some).map(([name, all]) => [name, [...new Set(all.flatMap(({ tags }) => tags))]]),
        );
      }
      if (summaries === 'refuses') throw new RequestError('INTERNAL', '404');
      return byName(summaries === 'filters' ? own : instances).map(([Name, all]) => ({
        Name,
        Nodes: all.map(({ node }) => node),
        Tags: all.at(-1)?.tags,
      }));
    },
    async instancesOf(service) {
      asked.push(service);
      return own
        .filter(({ name }) => name === service)
        .map(({ tags }) => ({ service: { tags } }) as unknown as ServiceHealth);
    },
  };
  return { source, asked };
}

test.each([
  ['filters', 4],
  ['ignores the filter', 6],
  ['refuses', 303],
] as const)(
  'the list has no mirrored name or tag if Consul %s',
  async (summaries, requestCount) => {
    const { source, asked } = consulThat(summaries);
    const list = await listServices({}, source);
    expect(list.map(({ service, tags }) => `${service} ${[...tags].sort()}`)).toEqual([
      'db v1',
      's1 v1',
      's2 v1,v2',
      's3 ours,v1',
    ]);
    expect(asked).toHaveLength(requestCount);
  },
);
