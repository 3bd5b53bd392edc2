import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { serviceWith } from '../../../../test/support/definitions.js';
import { StateLog } from '../../../../test/support/state-log.js';
import type { AclPermissions } from '../../../request/access-rule.js';
import { ListParts } from '../../../request/long-answer.js';
import { PART_WEIGHT_MAX } from '../../../request/weight.js';
import { entryCodec } from '../../../store/command-set.js';
import { allOf, filteredOut } from '../../../store/filtered.js';
import { encodeSnapshot } from '../../../store/snapshot.js';
import { SnapshotReader } from '../../../store/snapshot-reader.js';
import { type State, treeOf } from '../../../store/state.js';
import { DIGEST_COUNT_MAX } from '../../../store/subtree-digests.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { permissionsFrom } from '../../access/acl/bearer-permissions.js';
import { rulesOfTexts } from '../../access/acl/caller-rules.js';
import { importCommand } from '../../operations/snapshots/import/command.js';
import { residencyOf } from '../../residency.js';
import { applyCommand, stateSchema } from '../../state-machine.js';
import { catalogListServices } from './endpoints.js';
import { listServices, type ServiceTags } from './service-tags.js';
import { nodeTable, serviceTable } from './table.js';

const NODE_COUNT = 12;
const bare = { address: '10.0.0.1', datacenter: '', taggedAddresses: {} };

/** Nodes of one number have one id, so another spelling renames the node. */
const nodes = fc
  .record({ at: fc.nat(NODE_COUNT - 1), spelling: fc.constantFrom('n', 'n', 'n', 'n', 'N', 'm') })
  .map(({ at, spelling }) => nodeAt(at, spelling));
const names = fc.constantFrom('web', 'Web', 'WEB', 'web-1', 'we', 'pay', 'Pay', 'köln', 'KÖLN');
const services = fc
  .record({
    id: fc.nat(40).map((at) => `i${at}`),
    service: names,
    tags: fc.subarray(['a', 'A', 'b', 'c', 'd', 'e', '']),
  })
  .map(serviceWith);

function nodeAt(at: number, spelling = 'n') {
  const id = `00000000-0000-4000-8000-${String(at).padStart(12, '0')}`;
  return { ...bare, id, node: `${spelling}${at}`, meta: { rack: `r${at % 2}` } };
}

function register(
  log: StateLog,
  node: ReturnType<typeof nodeAt>,
  service: ReturnType<typeof serviceWith>,
): void {
  const result = log.apply({ type: 'register', node, skipNodeUpdate: false, service, checks: [] });
  expect(result.type).not.toBe('failure');
}

/** A log with instances of `web` and `pay`, and a region for `pay`. */
function filled(count: number, nodeCount = NODE_COUNT): StateLog {
  const log = new StateLog();
  for (let at = 0; at < count; at += 1) {
    const id = `i${Math.floor(at / nodeCount)}`;
    const service = serviceWith({
      id,
      service: at % 5 === 0 ? 'pay' : 'web',
      tags: [`t${at % 99}`],
    });
    register(log, nodeAt(at % nodeCount), service);
  }
  const entry = { kind: 'region', name: 'eu', content: { Datacenters: ['eu'], Services: ['pay'] } };
  log.apply({ type: 'config-set', entry, isConditional: false, expectedIndex: 0 });
  return log;
}

function restored(state: State): State {
  const reader = new SnapshotReader(stateSchema);
  for (const chunk of encodeSnapshot(stateSchema, state)) reader.push(chunk);
  const read = reader.finish();
  if ('message' in read) throw new Error(read.message);
  return read;
}

/** A change of the log. `earlier` has all states so far. */
type Step = (log: StateLog, earlier: readonly State[]) => void;

const steps = fc.oneof<fc.WeightedArbitrary<Step>[]>(
  {
    weight: 8,
    arbitrary: fc.tuple(nodes, services).map((given) => (log) => register(log, ...given)),
  },
  {
    weight: 4,
    arbitrary: fc.tuple(nodes, fc.option(services)).map(([{ node }, service]) => (log) => {
      const serviceId = service?.id ?? '';
      log.apply({ type: 'deregister', node, serviceId, checkId: '', datacenter: '' });
    }),
  },
  {
    weight: 1,
    arbitrary: fc.tuple(fc.nat(), fc.boolean()).map(([at, isCopied]) => (log, earlier) => {
      const state = earlier[at % earlier.length]!;
      log.state = isCopied ? restored(state) : state;
    }),
  },
  {
    weight: 2,
    arbitrary: fc.array(fc.tuple(nodes, services), { maxLength: 4 }).map((given) => (log) => {
      const rows = given.map(([{ node }, service], at) => ({
        position: at + 1,
        table: serviceTable.number,
        bytes: serviceTable.record.encode({ ...service, node, createIndex: 3, modifyIndex: 3 }),
        nodeId: '',
        isEphemeral: false,
      }));
      const bytes = entryCodec(importCommand).encode({
        ...{ type: 'snapshot-import', id: 'one', datacenter: 'eu', indexFloor: 0, nowMs: 0 },
        ...{ waitMs: 0, replacesAuthority: false, isRestart: true, isLast: true, rows },
      });
      log.index += 1;
      const { state, result } = applyCommand(log.state, bytes, log.index);
      expect(result.type).toBe('value');
      log.state = state;
    }),
  },
);

const callers = fc.record({
  rules: fc.subarray([
    'service_prefix "" { policy = "read" }',
    'service "Web" { policy = "deny" }',
    'node_prefix "" { policy = "read" }',
    'node_prefix "n1" { policy = "deny" }',
    'node "n2" { policy = "read" }',
  ]),
  defaultPolicy: fc.constantFrom('allow', 'deny'),
  route: fc.constantFrom<string[][]>([], ['us']),
  rack: fc.constantFrom('', '', '', 'r1'),
});

function permissionsOf(rules: readonly string[], defaultPolicy: 'allow' | 'deny'): AclPermissions {
  const bearer = { accessorId: 'a', isAnonymous: false };
  return permissionsFrom({ rules: rulesOfTexts(rules), defaultPolicy, bearer });
}

/** The list by its definition: from the primary key of the instances, and without any cache. */
function plainList(state: State, may: AclPermissions, rack: string): Map<string, string[]> {
  const list = new Map<string, string[]>();
  for (const { key, value: node } of treeOf(state, nodeTable).entries()) {
    if (rack !== '' && node.meta['rack'] !== rack) continue;
    for (const { value } of treeOf(state, serviceTable).entries(key)) {
      if (!may({ resource: 'service', name: value.service, access: 'read' })) continue;
      const tags = may({ resource: 'node', name: value.node, access: 'read' }) ? value.tags : [];
      list.set(value.service, [...new Set([...(list.get(value.service) ?? []), ...tags])].sort());
    }
  }
  return list;
}

test('the list of services equals the plain computation after every change', async () => {
  const start = filled(3 * DIGEST_COUNT_MAX);
  await fc.assert(
    fc.property(fc.array(fc.tuple(steps, callers), { minLength: 8, maxLength: 25 }), (all) => {
      const log = Object.assign(new StateLog(), start);
      const earlier = [log.state];
      for (const [step, { rules, defaultPolicy, route, rack }] of all) {
        // A read in parts may be overtaken by a write, and must still show its own state.
        const { state } = log;
        const request = { nodeMeta: rack === '' ? {} : { rack }, near: '' };
        const { value } = catalogListServices.read(state, request, ignoredWatches);
        const parts = new ListParts(value, 4096);
        const found = [...parts.take()] as ServiceTags[];
        step(log, earlier);
        earlier.push(log.state);
        while (!parts.isDone) found.push(...(parts.take() as ServiceTags[]));
        const may = residencyOf(state, 'eu')!.restrict(permissionsOf(rules, defaultPolicy), route);
        const shown = catalogListServices.rule.show(found, may).value;
        const expected = plainList(state, may, rack);
        expect(new Map(shown.map(({ service, tags }) => [service, tags]))).toEqual(expected);
        expect(shown).toHaveLength(expected.size);
      }
    }),
    { numRuns: 40 },
  );
});

test('a read after a write takes few steps, also if one service has most instances', () => {
  const count = 16 * DIGEST_COUNT_MAX;
  const log = filled(count);
  const countSteps = (): number =>
    [...listServices(log.state, ignoredWatches).value].filter((one) => one === filteredOut).length;
  expect(countSteps()).toBeGreaterThan(count);
  register(log, nodeAt(3), serviceWith({ id: 'new', service: 'web', tags: ['new'] }));
  expect(countSteps()).toBeLessThan(count / 4);
  expect(allOf(listServices(log.state, ignoredWatches).value)[1]?.tags).toContain('new');
});

test('the rights on the nodes of a cached list are checked in turns', () => {
  const log = new StateLog();
  for (let at = 0; at < 1000; at += 1) {
    register(log, nodeAt(at), serviceWith({ service: `s${at % 20}`, tags: ['a'] }));
  }
  allOf(listServices(log.state, ignoredWatches).value);
  const parts = new ListParts(listServices(log.state, ignoredWatches).value, PART_WEIGHT_MAX / 64);
  const counts: number[] = [];
  while (!parts.isDone) {
    let count = 0;
    catalogListServices.rule.show(parts.take() as ServiceTags[], ({ resource, name, isAny }) => {
      if (resource === 'node' && name !== '') count += 1;
      return resource === 'service' || isAny === true;
    });
    counts.push(count);
  }
  expect(counts.reduce((sum, count) => sum + count)).toBe(1000);
  expect(Math.max(...counts)).toBeLessThanOrEqual(200);
});
