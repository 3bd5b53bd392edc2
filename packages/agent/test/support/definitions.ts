import { plainPart } from '../../src/config/plain-fields.js';
import { serviceFields } from '../../src/config/service-fields.js';
import { emptyCheckProbe } from '../../src/features/data/catalog/check-probe.js';
import type { CheckDefinition, ServiceDefinition } from '../../src/features/data/catalog/model.js';
import type { QueryDefinition } from '../../src/features/data/queries/table.js';

/** A service. Missing fields get default values. */
export function serviceWith(
  parts: Partial<ServiceDefinition> & { readonly service: string },
): ServiceDefinition {
  return {
    id: '',
    kind: '',
    tags: [],
    address: '',
    taggedAddresses: {},
    meta: {},
    port: 80,
    weights: { passing: 1, warning: 1 },
    ...plainPart(serviceFields, {}),
    ...parts,
  };
}

/** A check of a node. Missing fields get default values. */
export function checkWith(
  parts: Partial<CheckDefinition> & { readonly checkId: string },
): CheckDefinition {
  return {
    node: '',
    name: parts.checkId,
    status: 'passing',
    notes: '',
    output: '',
    serviceId: '',
    type: '',
    interval: '',
    timeout: '',
    exposedPort: 0,
    probe: emptyCheckProbe,
    ...parts,
  };
}

/** A prepared query. Missing fields get default values. */
export function queryWith(
  parts: Partial<QueryDefinition> & { readonly id: string },
): QueryDefinition {
  return {
    name: '',
    session: '',
    token: '',
    template: { type: '', pattern: '', removesEmptyTags: false },
    service: {
      service: 'postgres',
      failover: { nearestCount: 0, datacenters: [], targets: [] },
      onlyPassing: false,
      ignoredCheckIds: [],
      near: '',
      tags: [],
      nodeMeta: {},
      serviceMeta: {},
      isOfMesh: false,
    },
    dnsTtl: '',
    isGlobal: false,
    ...parts,
  };
}
