import { describe, expect, it } from 'vitest';
import type { Command } from '../../test/support/commands.js';
import { encodeCommand } from '../../test/support/commands.js';
import { serviceWith } from '../../test/support/definitions.js';
import type { AccessRule, AclDemand } from '../request/access-rule.js';
import { isMalformed } from '../store/codec.js';
import { allOf } from '../store/filtered.js';
import { emptyState, type State } from '../store/state.js';
import { ignoredWatches } from '../store/watch-set.js';
import type { RegisterCommand } from './data/catalog/commands.js';
import type { Coordinate } from './data/catalog/coordinates.js';
import {
  catalogDeregister,
  catalogListNodes,
  catalogNodeServices,
  catalogRegister,
  catalogServiceNodes,
} from './data/catalog/endpoints.js';
import { sortByDistance } from './data/catalog/node-order.js';
import { healthServiceNodes } from './data/health/endpoints.js';
import { kvApply, kvGet, kvKeys } from './data/kv/endpoints.js';
import { stateEndpoints } from './registry.js';
import { applyCommand, stateSchema } from './state-machine.js';

/** Builds a registration command. Fields of the node that `message` omits get defaults. */
function registration(message: Partial<RegisterCommand['node']>, service = ''): RegisterCommand {
  const address = { taggedAddresses: {}, meta: {} };
  const named = serviceWith({ id: service, service, tags: ['v1'], port: 1 });
  return {
    type: 'register',
    node: { node: '', id: '', address: '10.0.0.1', datacenter: 'dc1', ...address, ...message },
    skipNodeUpdate: false,
    ...(service === '' ? {} : { service: named }),
    checks: [],
  };
}

function coordinate(node: string, first: number, segment = ''): Coordinate {
  const vector = [first, 0, 0, 0, 0, 0, 0, 0];
  return { node, segment, position: { vector, error: 1, adjustment: 0, height: 0 } };
}

function stateOf(...commands: readonly Command[]): State {
  return commands.reduce(
    (state, command, at) => applyCommand(state, encodeCommand(command), at + 1).state,
    emptyState(stateSchema),
  );
}

const four = ['a', 'b', 'c', 'd'].map((node) =>
  registration({ node, meta: node < 'c' ? { env: 'prod' } : {} }, 'web'),
);

function trimmed<Request, Response>(
  rule: AccessRule<Request, Response>,
  response: Response,
  may: (demand: AclDemand) => boolean,
): Response {
  const { value, isTrimmed } = rule.show(response, may);
  expect(isTrimmed).toBe(JSON.stringify(value) !== JSON.stringify(response));
  return value;
}

/** The rights that a request needs. */
function demandsOf<Request, Response>(
  rule: AccessRule<Request, Response>,
  request: Request,
): readonly AclDemand[] {
  const demands: AclDemand[] = [];
  rule.authorise(request, emptyState(stateSchema), (demand) => {
    demands.push(demand);
    return true;
  });
  return demands;
}

describe('the registry of endpoints', () => {
  it('finds every endpoint by its name', () => {
    for (const [name, endpoint] of stateEndpoints) expect(endpoint.name).toBe(name);
    expect(stateEndpoints.size).toBeGreaterThanOrEqual(21);
  });
});

describe('reads', () => {
  const state = stateOf(...four);
  const all = { nodeMeta: {}, near: '' };

  it('return only nodes with the requested metadata', () => {
    const request = { nodeMeta: { env: 'prod' }, near: '' };
    const { value } = catalogListNodes.read(state, request, ignoredWatches);
    expect(allOf(value).map(({ node }) => node)).toEqual(['a', 'b']);
  });

  it('return only instances with all requested tags, in any letter case', () => {
    const ask = (tags: string[]): number => {
      const request = { ...all, service: 'web', tags, passingOnly: false };
      return allOf(catalogServiceNodes.read(state, request, ignoredWatches).value).length;
    };
    expect([ask([]), ask(['V1']), ask(['v1', 'v2'])]).toEqual([4, 4, 0]);
  });

  it('return an empty answer for an unknown node', () => {
    const { value } = catalogNodeServices.read(state, { name: 'none' }, ignoredWatches);
    expect(allOf(value)).toEqual([]);
  });

  it('return only items that the caller may see', () => {
    const request = { ...all, service: 'web', tags: [], passingOnly: false };
    const { value } = healthServiceNodes.read(state, request, ignoredWatches);
    const seen = trimmed(
      healthServiceNodes.rule,
      allOf(value),
      ({ resource, name }) => resource === 'service' || name === 'a',
    );
    expect(seen.map(({ node }) => node.node)).toEqual(['a']);
    expect(trimmed(kvKeys.rule, ['x', 'y'], ({ name }) => name === 'y')).toEqual(['y']);
    const found = allOf(catalogNodeServices.read(state, { name: 'a' }, ignoredWatches).value);
    const seenWith = (resource: string): readonly string[] =>
      trimmed(catalogNodeServices.rule, found, (demand) => demand.resource === resource).map(
        ({ type }) => type,
      );
    expect([seenWith('node'), seenWith('service')]).toEqual([['node'], []]);
  });

  it('of a single key need the right to read that key', () => {
    expect(kvGet.rule.authorise({ key: 'k' }, emptyState(stateSchema), () => false)).toBe(
      `Permission denied: token lacks permission 'key:read' on "k"`,
    );
    expect(demandsOf(kvGet.rule, { key: 'k' })).toEqual([
      { resource: 'key', name: 'k', access: 'read' },
    ]);
  });
});

describe('sorting by distance', () => {
  const nodes = ['a', 'b', 'c', 'd'];
  const sorted = (near: string, ...coordinates: readonly Coordinate[]): readonly string[] => {
    const state = stateOf(...four, { type: 'coordinates', coordinates });
    return allOf(sortByDistance(state, nodes, { near, nodeOf: (node) => node }));
  };

  it('puts the nearest nodes first, and nodes without coordinates last in their former order', () => {
    const positions = [coordinate('a', 5), coordinate('c', 1), coordinate('d', 0)];
    expect(sorted('d', ...positions)).toEqual(['d', 'c', 'a', 'b']);
    expect(sorted('a', ...positions)).toEqual(['a', 'c', 'd', 'b']);
  });

  it('changes nothing if the node to measure from has no coordinate', () => {
    expect(sorted('b', coordinate('a', 5))).toEqual(nodes);
    expect(sorted('', coordinate('a', 5), coordinate('b', 1))).toEqual(nodes);
  });

  it('uses the segment in which both nodes have a coordinate', () => {
    const server = [coordinate('a', 9), coordinate('a', 0, 'edge')];
    const clients = [coordinate('c', 1, 'edge'), coordinate('b', 2)];
    expect(sorted('a', ...server, ...clients)).toEqual(['a', 'c', 'b', 'd']);
  });
});

describe('writes', () => {
  it('of a registration go to the datacenter that the body names', () => {
    expect(catalogRegister.datacenter?.(registration({ node: 'a', datacenter: 'dc2' }))).toBe(
      'dc2',
    );
  });

  it('that name no node are refused before they reach the log', () => {
    expect(catalogRegister.command(registration({}))).toMatchObject({
      type: 'failure',
      message: 'Must provide node',
    });
    const nothing = { node: '', serviceId: '', checkId: '', datacenter: '' };
    expect(catalogDeregister.command({ type: 'deregister', ...nothing })).toMatchObject({
      message: 'Must provide node',
    });
  });

  it("become a command, and the command's result becomes the answer", () => {
    const request = { type: 'kv-cas', key: 'k', value: new Uint8Array(1), flags: 0n } as const;
    const command = kvApply.command({ ...request, expectedIndex: 0 });
    if (!(command instanceof Uint8Array)) throw new Error(command.message);
    const first = applyCommand(emptyState(stateSchema), command, 1);
    const second = applyCommand(first.state, command, 2);
    expect([kvApply.answer(first.result), kvApply.answer(second.result)]).toEqual([true, false]);
    const failure = { type: 'failure', code: 'INVALID', message: 'no' } as const;
    expect(kvApply.answer(failure)).toBe(failure);
    expect(kvApply.answer({ type: 'ignored' })).toMatchObject({ type: 'failure' });
  });

  it('refuse a command that belongs to another endpoint', () => {
    const foreign = encodeCommand({ type: 'reap-tombstones', upToIndex: 2 });
    expect(isMalformed(kvApply.request.decode(foreign))).toBe(true);
  });

  it('need the right to the whole tree that they delete', () => {
    expect(demandsOf(kvApply.rule, { type: 'kv-delete-tree', prefix: 'p/' })).toEqual([
      { resource: 'key', name: 'p/', access: 'write', isPrefix: true },
    ]);
  });
});
