import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import { CatalogRequester } from '../../test/local/catalog-requester.js';
import { plainPart } from '../config/plain-fields.js';
import { serviceFields } from '../config/service-fields.js';
import { catalogDeregister, catalogRegister } from '../features/data/catalog/endpoints.js';
import {
  type CheckRecord,
  checkRecordOf,
  type ServiceRecord,
} from '../features/data/catalog/local/records.js';
import type {
  CheckDefinition,
  NodeDefinition,
  ServiceDefinition,
} from '../features/data/catalog/model.js';
import { RequestError } from '../request/request-error.js';
import { compareCatalogs, type IndexedCatalog, planSync, type RemoteCatalog } from './sync-plan.js';

const node: NodeDefinition = {
  node: 'n1',
  id: 'id-1',
  address: '10.0.0.1',
  datacenter: 'dc1',
  taggedAddresses: { lan: '10.0.0.1' },
  meta: {},
};

const gossipCheck: CheckDefinition = {
  ...checkRecordOf(
    { id: 'serfHealth', name: 'Serf Health Status', status: 'passing' },
    { nodeName: 'n1', token: '', origin: 'api' },
  ).check,
  type: '',
};

const serviceOf = (id: string, tags: readonly string[], override: boolean): ServiceDefinition => ({
  id,
  service: id.toLowerCase(),
  kind: '',
  tags,
  address: '',
  taggedAddresses: { wan: { address: '192.0.2.1', port: 1 } },
  meta: { a: 'b' },
  port: 80,
  weights: { passing: 1, warning: 1 },
  ...plainPart(serviceFields, {}),
  enableTagOverride: override,
});

const serverService = serviceOf('consul', [], false);

const ids = fc.constantFrom('web', 'Web', 'db', 'cache');
const tags = fc.subarray(['a', 'b', 'c']);
const token = fc.constantFrom('', 't1', 't2');
const status = fc.constantFrom('passing' as const, 'warning' as const, 'critical' as const);

const services = fc.uniqueArray(fc.record({ id: ids, tags, override: fc.boolean(), token }), {
  selector: ({ id }) => id.toLowerCase(),
});
const checks = fc.uniqueArray(
  fc.record({ id: fc.constantFrom('c1', 'C1', 'c2', 'c3', 'c4'), of: fc.nat(4), status, token }),
  { selector: ({ id }) => id.toLowerCase() },
);

interface Sketch {
  readonly services: readonly { id: string; tags: string[]; override: boolean; token: string }[];
  readonly checks: readonly {
    id: string;
    of: number;
    status: CheckDefinition['status'];
    token: string;
  }[];
}
const sketch: fc.Arbitrary<Sketch> = fc.record({ services, checks });

/** A machine with these services, and checks that belong to one of them or to the node. */
function localOf({ services: drawn, checks: drawnChecks }: Sketch): IndexedCatalog {
  const records = new Map<string, ServiceRecord>();
  for (const { id, tags: own, override, token: secret } of drawn) {
    records.set(id, { service: serviceOf(id, own, override), token: secret, origin: 'api' });
  }
  const checkRecords = new Map<string, CheckRecord>();
  for (const { id, of, status: now, token: secret } of drawnChecks) {
    const serviceId = drawn[of]?.id ?? '';
    const context = { nodeName: 'n1', token: secret, origin: 'api' as const };
    checkRecords.set(
      id,
      checkRecordOf(
        { id, name: id, status: now, ttlMs: 1500, ...(serviceId === '' ? {} : { serviceId }) },
        context,
      ),
    );
  }
  return {
    node,
    services: records,
    checks: checkRecords,
    checkIdsOf: (id) =>
      [...checkRecords].flatMap(([checkId, { check }]) => (check.serviceId === id ? checkId : [])),
    heldOutputs: new Map(),
    unread: { has: () => false },
  };
}

/** Executes a plan as anti-entropy does. */
function carryOut(requester: CatalogRequester, local: IndexedCatalog): void {
  const comparison = compareCatalogs(local, remoteOf(requester));
  for (const operation of planSync(local, comparison)) {
    switch (operation.type) {
      case 'register-node':
        requester.apply(catalogRegister, {
          type: 'register',
          node,
          skipNodeUpdate: false,
          checks: [],
        });
        break;
      case 'register':
        requester.apply(catalogRegister, {
          type: 'register',
          node,
          skipNodeUpdate: true,
          checks: operation.checks.map(({ check }) => check),
          ...(operation.service === undefined ? {} : { service: operation.service.service }),
        });
        break;
      default:
        requester.apply(catalogDeregister, {
          type: 'deregister',
          node: 'n1',
          serviceId: operation.type === 'deregister-service' ? operation.id : '',
          checkId: operation.type === 'deregister-check' ? operation.id : '',
          datacenter: 'dc1',
        });
    }
  }
}

function remoteOf(requester: CatalogRequester): RemoteCatalog {
  const dump = requester.node('n1');
  return { node: dump?.node, services: dump?.services ?? [], checks: dump?.checks ?? [] };
}

/**
 * The local catalogue after it has adopted the tags that were changed in the servers' catalogue.
 */
function adopted(local: IndexedCatalog, requester: CatalogRequester): IndexedCatalog {
  const { adoptedTags } = compareCatalogs(local, remoteOf(requester));
  const taken = new Map(local.services);
  for (const [id, own] of adoptedTags) {
    const record = taken.get(id);
    if (record !== undefined) {
      taken.set(id, { ...record, service: { ...record.service, tags: own } });
    }
  }
  return { ...local, services: taken };
}

describe("the plan that makes the catalogue equal to the machine's state", () => {
  test.prop([sketch, sketch, fc.boolean()], { numRuns: 100 })(
    'reaches that state, and does not change the data of gossip and of the server',
    (before, after, isServer) => {
      const requester = new CatalogRequester();
      requester.apply(catalogRegister, {
        type: 'register',
        node,
        skipNodeUpdate: false,
        checks: [gossipCheck],
        ...(isServer ? { service: serverService } : {}),
      });
      carryOut(requester, localOf(before));
      const local = adopted(localOf(after), requester);
      carryOut(requester, local);

      const comparison = compareCatalogs(local, remoteOf(requester));
      expect(planSync(local, comparison)).toEqual([]);
      const found = remoteOf(requester);
      const own = new Set([...local.services.keys(), ...(isServer ? ['consul'] : [])]);
      expect(new Set(found.services.map(({ id }) => id))).toEqual(own);
      expect(new Set(found.checks.map(({ checkId }) => checkId))).toEqual(
        new Set([...local.checks.keys(), 'serfHealth']),
      );
    },
  );

  test.prop([sketch])('has no calls if there is no difference', (drawn) => {
    const requester = new CatalogRequester();
    const local = localOf(drawn);
    carryOut(requester, local);
    expect(planSync(local, compareCatalogs(local, remoteOf(requester)))).toEqual([]);
  });

  test.prop([sketch])(
    'sends each check with its own token, and no service without all its checks',
    (drawn) => {
      const local = localOf(drawn);
      const empty: RemoteCatalog = { node: undefined, services: [], checks: [] };
      const operations = planSync(local, compareCatalogs(local, empty));
      const registrations = operations.filter((operation) => operation.type === 'register');
      for (const record of local.checks.values()) {
        const own = registrations.filter(
          ({ checks, token }) => token === record.token && checks.includes(record),
        );
        expect(own).toHaveLength(1);
      }
      for (const { service, checks } of registrations) {
        if (service === undefined) continue;
        expect(checks.map(({ check }) => check.checkId)).toEqual(
          local.checkIdsOf(service.service.id),
        );
      }
      expect(operations[0]).toEqual({ type: 'register-node', node });
    },
  );
});

test('does not remove the data of another node that has the same name', () => {
  const requester = new CatalogRequester();
  requester.apply(catalogRegister, {
    type: 'register',
    node: { ...node, id: 'id-2' },
    skipNodeUpdate: false,
    service: serviceOf('other', [], false),
    checks: [gossipCheck],
  });
  const local = localOf({ services: [], checks: [] });
  expect(() => carryOut(requester, local)).toThrow(RequestError);
  expect(requester.services('n1').map(({ id }) => id)).toEqual(['other']);
});
