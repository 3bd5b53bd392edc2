import { expect, test } from 'vitest';
import { instancesOfService, withChecks } from '../src/features/data/catalog/services.js';
import { sessionTable } from '../src/features/data/sessions/table.js';
import { intentionMatch } from '../src/features/mesh/intentions/endpoints.js';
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
      expect(value.map(({ destination }) => destination)).toEqual([id, '*']);
    }
  });
  expect(visits).toBeLessThan(VISITS_MAX);
});
