import type { Page, Tree } from '@konsul/runtime/tree';
import { expect, test } from 'vitest';
import { encodeCommand } from '../../test/support/commands.js';
import { checkWith, serviceWith } from '../../test/support/definitions.js';
import { ListParts } from '../request/long-answer.js';
import type { Filtered } from '../store/filtered.js';
import { emptyState, type State } from '../store/state.js';
import { ignoredWatches } from '../store/watch-set.js';
import { stateEndpoints } from './registry.js';
import { applyCommand, stateSchema } from './state-machine.js';

const NODE_COUNT = 300;
/**
 * The largest size of a part in these tests, and the largest number of entries that may be read for
 * one part, including those that do not match.
 */
const WEIGHT_MAX = 4096;
const ENTRIES_MAX = 200;

const bare = { id: '', address: '10.0.0.1', datacenter: 'dc1', taggedAddresses: {}, meta: {} };

/**
 * A state with `NODE_COUNT` nodes that have one instance of `web` each, and one more node with
 * `NODE_COUNT` services.
 */
function filledState(): State {
  let state = emptyState(stateSchema);
  const vector = [1, 0, 0, 0, 0, 0, 0, 0];
  for (let at = 0; at < NODE_COUNT; at += 1) {
    const node = `node-${at}`;
    const commands = [
      {
        type: 'register',
        node: { ...bare, node },
        skipNodeUpdate: false,
        service: serviceWith({ id: 'web', service: 'web', isConnectNative: true }),
        checks: [checkWith({ checkId: 'c', serviceId: 'web' }), checkWith({ checkId: 'n' })],
      },
      {
        type: 'register',
        node: { ...bare, node: 'crowded' },
        skipNodeUpdate: true,
        service: serviceWith({ id: `own-${at}`, service: 'own' }),
        checks: [checkWith({ checkId: `own-${at}`, serviceId: `own-${at}`, status: 'warning' })],
      },
      { type: 'kv-set', key: `app/${at}`, value: new Uint8Array(1), flags: 0n },
      {
        type: 'coordinates',
        coordinates: [
          {
            node,
            segment: '',
            position: { vector: [at, ...vector.slice(1)], error: 1, adjustment: 0, height: 0 },
          },
        ],
      },
    ] as const;
    for (const command of commands) {
      const applied = applyCommand(state, encodeCommand(command), at + 1);
      ({ state } = applied);
    }
  }
  return state;
}

let lookedAt = 0;

/** A copy of a subtree that counts the rows that are read from its leaves, each once. */
function countingPage(page: Page): Page {
  if (!page.isLeaf) return { ...page, items: (page.items as Page[]).map(countingPage) };
  const seen = new Set<string | symbol>(['length']);
  const get = (items: unknown[], name: string | symbol): unknown => {
    if (!seen.has(name)) lookedAt += 1;
    seen.add(name);
    return Reflect.get(items, name);
  };
  return { ...page, items: new Proxy(page.items, { get }) };
}

/** A copy of a tree that counts the entries that are read. */
function counting(tree: Tree<unknown>): Tree<unknown> {
  const count = function* (entries: ReturnType<typeof tree.entries>): typeof entries {
    for (const entry of entries) {
      lookedAt += 1;
      yield entry;
    }
  };
  const parts = { root: { get: () => countingPage(tree.root) }, shape: { value: tree.shape } };
  return Object.assign(Object.create(tree, parts), {
    get: (key: string) => tree.get(key),
    getWatched: (key: string) => tree.get(key),
    entries: (prefix?: string) => count(tree.entries(prefix)),
    entriesWatched: (prefix: string) => count(tree.entries(prefix)),
    count: (prefix: string) => tree.count(prefix),
    newestIndex: (prefix?: string) => tree.newestIndex(prefix),
  }) as Tree<unknown>;
}

const filled = filledState();
const state: State = {
  ...filled,
  trees: Object.fromEntries(
    Object.entries(filled.trees).map(([name, tree]) => [name, counting(tree)]),
  ),
};

const all = { nodeMeta: {}, near: '' };
const near = { nodeMeta: {}, near: 'node-7' };
const none = { nodeMeta: { rack: 'none' }, near: 'node-7' };
const web = { service: 'web', tags: [], passingOnly: false };

test.each([
  ['KVS.List', { prefix: '', separator: '' }, NODE_COUNT],
  ['KVS.ListKeys', { prefix: '', separator: '/' }, 1],
  ['Catalog.ListNodes', all, NODE_COUNT + 1],
  ['Catalog.ListNodes', near, NODE_COUNT + 1],
  ['Catalog.ListNodes', none, 0],
  ['Catalog.ListServices', all, 2],
  ['Catalog.NodeServices', { name: 'crowded' }, 1 + NODE_COUNT],
  ['Health.NodeChecks', { name: 'crowded' }, NODE_COUNT],
  ['Catalog.ListServices', none, 0],
  ['Catalog.ServiceNodes', { ...web, ...near }, NODE_COUNT],
  ['Catalog.ServiceNodes', { ...web, ...all, tags: ['none'] }, 0],
  ['Health.ServiceNodes', { ...web, ...all }, NODE_COUNT],
  ['Health.ServiceNodes', { ...web, ...near, passingOnly: true }, NODE_COUNT],
  ['Health.ServiceChecks', { ...near, name: 'web' }, NODE_COUNT],
  ['Health.ChecksInState', { ...near, name: 'any' }, 3 * NODE_COUNT],
  ['Health.ChecksInState', { ...none, name: 'passing' }, 0],
  // The node with many services is split into three parts, so it counts three times.
  ['Internal.NodeDump', near, NODE_COUNT + 3],
  ['Ui.Services', {}, 2],
  ['Ui.SummedServices', {}, 2],
  ['Coordinate.ListNodes', {}, NODE_COUNT],
])('%s %j looks at few entries in a turn of the event loop', (name, request, count) => {
  const { found, entriesMax } = goThrough(name, request);
  expect(found).toBe(count);
  expect(entriesMax).toBeLessThan(ENTRIES_MAX);
});

test('for instances in the mesh only the index of instances is read at once, not their checks', () => {
  const { found, entriesMax } = goThrough('Health.ConnectNodes', { ...web, ...near });
  expect(found).toBe(NODE_COUNT);
  expect(entriesMax).toBeLessThan(NODE_COUNT + 10);
});

/**
 * Reads an answer part by part. `entriesMax` is the largest number of entries that were read in one
 * turn of the event loop.
 */
function goThrough(
  name: string,
  request: object,
): { readonly found: number; readonly entriesMax: number } {
  const endpoint = stateEndpoints.get(name);
  if (endpoint?.kind !== 'read') throw new Error(`${name} is no read`);
  let entriesMax = 0;
  const during = <T>(work: () => T): T => {
    lookedAt = 0;
    const result = work();
    entriesMax = Math.max(entriesMax, lookedAt);
    return result;
  };
  const parts = during(() => {
    const { value } = endpoint.read(state, request as never, ignoredWatches);
    return new ListParts(value as Filtered<unknown>, WEIGHT_MAX);
  });
  let found = 0;
  while (!parts.isDone) found += during(() => parts.take()).length;
  return { found, entriesMax };
}
