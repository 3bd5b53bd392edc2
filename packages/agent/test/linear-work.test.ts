import { expect, test } from 'vitest';
import { instancesOfService, withChecks } from '../src/features/data/catalog/services.js';
import { sessionTable } from '../src/features/data/sessions/table.js';
import { SummaryLog } from '../src/features/data/summary/summary-log.js';
import { entriesIn, removalProblem } from '../src/features/mesh/config-entries/routing-problem.js';
import { intentionList, intentionMatch } from '../src/features/mesh/intentions/endpoints.js';
import { inOrder } from '../src/features/mesh/intentions/model.js';
import { explainService } from '../src/features/operations/explain/explain-service.js';
import { showCauses, singleCauses } from '../src/features/operations/ui/causes.js';
import { countServices } from '../src/features/operations/ui/counted-services.js';
import { uiNode } from '../src/features/operations/ui/nodes.js';
import { shortInstances } from '../src/features/operations/ui/short-instances.js';
import { allOf } from '../src/store/filtered.js';
import { treeOf } from '../src/store/state.js';
import { ignoredWatches } from '../src/store/watch-set.js';
import type { Command } from './support/commands.js';
import { checkWith, serviceWith } from './support/definitions.js';
import { StateLog } from './support/state-log.js';
import { countVisitedRows } from './support/visited-rows.js';

const COUNT = 200;
/** Linear work visits each row a few times. Quadratic work visits it `COUNT / 2` times or more. */
const VISITS_MAX = 10 * COUNT;
const ids = Array.from({ length: COUNT }, (_, at) => `web-${at}`);
const node = {
  node: 'a',
  id: '',
  address: '10.0.0.1',
  datacenter: '',
  taggedAddresses: {},
  meta: {},
};
const register = { type: 'register', node, skipNodeUpdate: false, checks: [] } as const;

/** One node with many instances of one service. Each has a check, and a session on that check. */
function crowdedNode(): StateLog {
  const log = new StateLog();
  for (const id of ids) {
    const checks = [checkWith({ checkId: id, serviceId: id })];
    log.apply({ ...register, service: serviceWith({ id, service: 'web' }), checks });
    log.apply({
      ...{ type: 'session-create', id, name: '', node: 'a', ttl: '', lockDelayNs: 0 },
      ...{ nodeChecks: [id], serviceChecks: [{ id, namespace: '' }], olderChecks: [] },
      isDeletingKeys: false,
    });
  }
  expect(treeOf(log.state, sessionTable).size).toBe(COUNT);
  return log;
}

test('the health of many instances on one node takes linear work', () => {
  const { state } = crowdedNode();
  const visits = countVisitedRows(() => {
    const { value } = instancesOfService(state, { service: 'web' }, ignoredWatches);
    const found = allOf(withChecks(state, value));
    expect(found.map(({ checks }) => checks.map(({ checkId }) => checkId))).toEqual(
      [...ids].sort().map((id) => [id]),
    );
    expect(explainService(state, 'web', () => true)?.isWorking).toBe(true);
  });
  expect(visits).toBeLessThan(VISITS_MAX);
});

test('counting the instances on a node with many failing checks takes linear work', () => {
  const log = crowdedNode();
  const checks = ids.map((id) => checkWith({ checkId: `disk-${id}`, status: 'warning' }));
  log.apply({ ...register, checks });
  const visits = countVisitedRows(() => {
    expect(allOf(countServices(log.state, ignoredWatches).value)).toMatchObject([
      { warning: COUNT },
    ]);
  });
  expect(visits).toBeLessThan(VISITS_MAX);
});

test('the causes of a node with many failing checks take linear work', () => {
  const log = crowdedNode();
  const checks = ids.map((id) => checkWith({ checkId: `disk-${id}`, status: 'critical' }));
  log.apply({ ...register, checks });
  const visits = countVisitedRows(() => {
    const { value } = singleCauses(log.state, ignoredWatches);
    expect(value.causes.flatMap(({ services }) => services).length).toBeLessThan(VISITS_MAX);
    const { causes } = showCauses(value, () => true).value;
    expect(causes[0]).toMatchObject({ services: ['web'], instanceCount: COUNT });
  });
  expect(visits).toBeLessThan(VISITS_MAX);
});

test('the page of a node with many checks of its own takes linear work', () => {
  const log = crowdedNode();
  const checks = ids.map((id) => checkWith({ checkId: `disk-${id}`, name: id, status: 'warning' }));
  log.apply({ ...register, checks });
  const visits = countVisitedRows(() => {
    const ofNode = uiNode.read(log.state, { name: 'a' }, ignoredWatches).value?.instances;
    const ofService = allOf(shortInstances(log.state, 'web', ignoredWatches).value);
    const expected = Array(COUNT).fill({ status: 'warning', checkName: 'web-0', isOfNode: true });
    expect([ofNode, ofService]).toMatchObject([expected, expected]);
  });
  expect(visits).toBeLessThan(VISITS_MAX);
});

test.each<[string, number, (id: string) => Command]>([
  [
    'gets a tag',
    COUNT,
    (id) => ({ ...register, service: serviceWith({ id, service: 'web', tags: ['new'] }) }),
  ],
  [
    'turns critical',
    0,
    (id) => ({
      ...register,
      checks: [checkWith({ checkId: id, serviceId: id, status: 'critical' })],
    }),
  ],
  [
    'is removed',
    0,
    (id) => ({ type: 'deregister', node: 'a', serviceId: id, checkId: '', datacenter: '' }),
  ],
])('the work is linear when each instance on a node %s', (_name, sessionCount, commandOf) => {
  const log = crowdedNode();
  const visits = countVisitedRows(() => {
    for (const id of ids) log.apply(commandOf(id));
  });
  expect(visits).toBeLessThan(VISITS_MAX);
  expect(treeOf(log.state, sessionTable).size).toBe(sessionCount);
});

test('the work is linear when the proxy of each service reads its intentions', () => {
  const log = new StateLog();
  for (const name of [...ids, '*']) {
    const content = { Sources: [{ Name: 'shop', Action: 'allow' }] };
    const entry = { kind: 'service-intentions', name, content };
    log.apply({ type: 'config-set', entry, isConditional: false, expectedIndex: 0 });
  }
  const visits = countVisitedRows(() => {
    for (const id of ids) {
      const query = { by: 'destination', names: [id.toUpperCase()] };
      const { value } = intentionMatch.read(log.state, query, ignoredWatches);
      expect(allOf(value).map(({ destination }) => destination)).toEqual([id, '*']);
    }
  });
  expect(visits).toBeLessThan(VISITS_MAX);
});

function setEntry(
  log: StateLog,
  kind: string,
  name: string,
  content: Record<string, unknown>,
): void {
  const entry = { kind, name, content };
  log.apply({ type: 'config-set', entry, isConditional: false, expectedIndex: 0 });
}

test.each(['id', 'destination'])('the work is linear when each intention is read by %s', (by) => {
  const log = new StateLog();
  for (const id of ids) {
    const Sources = [{ Name: 'shop', Action: 'allow', LegacyID: id.toUpperCase() }];
    setEntry(log, 'service-intentions', id, { Sources });
  }
  const visits = countVisitedRows(() => {
    for (const id of ids) {
      const { value } = intentionList.read(log.state, { by, names: [id] }, ignoredWatches);
      expect(allOf(value)).toMatchObject([{ destination: id }]);
    }
  });
  expect(visits).toBeLessThan(VISITS_MAX);
});

test('the work is linear when the intentions of each source are matched', () => {
  const log = new StateLog();
  for (const Name of [...ids, '*']) {
    setEntry(log, 'service-intentions', `to-${Name}`, { Sources: [{ Name, Action: 'deny' }] });
  }
  const visits = countVisitedRows(() => {
    for (const id of ids) {
      const query = { by: 'source', names: [id.toUpperCase()] };
      const { value } = intentionMatch.read(log.state, query, ignoredWatches);
      expect(allOf(value).map(({ source }) => source)).toEqual([id, '*']);
    }
  });
  expect(visits).toBeLessThan(VISITS_MAX);
});

test('the list of intentions is sorted in steps, and in the order of a single sort', () => {
  const log = new StateLog();
  const names = ['web', 'Web', 'web-1', 'we', '*', 'köln', '\u{1f600}', '\uffee', 'Z'];
  for (const name of names) {
    const Sources = names.map((Name, at) => ({ Name, Action: at % 2 === 0 ? 'allow' : 'deny' }));
    setEntry(log, 'service-intentions', name, { Sources });
  }
  const steps = [...intentionList.read(log.state, { by: '', names: [] }, ignoredWatches).value];
  const listed = allOf(steps);
  expect(listed).toHaveLength(8 * names.length);
  expect(steps.length).toBeGreaterThanOrEqual(2 * listed.length);
  expect(listed).toEqual(inOrder([...listed].reverse()));
});

test('the work is linear when each resolver with subsets is deleted', () => {
  const log = new StateLog();
  for (const id of ids) setEntry(log, 'service-resolver', id, { Subsets: { v1: {} } });
  // An earlier release stored fields as they were spelled.
  setEntry(log, 'service-splitter', 'shop', {
    splits: [{ service: 'WEB-7', service_subset: 'v1' }],
  });
  setEntry(log, 'service-splitter', 'web-8', { Splits: [{ ServiceSubset: 'v1' }] });
  const Targets = [{ Service: 'web-9', ServiceSubset: 'v1' }];
  setEntry(log, 'service-resolver', 'shop', { Failover: { '*': { Targets } } });
  const visits = countVisitedRows(() => {
    const used = ids.filter((id) => removalProblem('service-resolver', id, entriesIn(log.state)));
    expect(used).toEqual(['web-7', 'web-8', 'web-9']);
  });
  expect(visits).toBeLessThan(VISITS_MAX);
});

test('the work is linear when another datacenter reads the summary page by page', () => {
  const summary = new SummaryLog(1, 1);
  let visits = 0;
  for (const [at, key] of ids.entries()) {
    const get = (): number => {
      visits += 1;
      return at + 1;
    };
    const entry = { key, index: 0, body: Uint8Array.of(1) };
    summary.put(Object.defineProperty(entry, 'index', { get }));
  }
  const keys: string[] = [];
  let page = { upTo: { index: 0, key: '', goneUpTo: 0 }, isLast: false };
  while (!page.isLast) {
    const next = summary.pageAfter(page.upTo, COUNT);
    keys.push(...next.entries.map(({ key }) => key));
    page = next;
  }
  expect(keys).toEqual(ids);
  expect(visits).toBeLessThan(2 * VISITS_MAX);
});
