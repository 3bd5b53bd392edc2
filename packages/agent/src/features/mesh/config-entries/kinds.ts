import type * as api from '@konsul/client/api';
import type { AclDemand } from '../../../request/access-rule.js';
import * as gateways from './fields/gateways.js';
import * as services from './fields/services.js';
import type { ObjectShape } from './fields/shape.js';

interface EntryRights {
  readonly read: (name: string) => readonly AclDemand[];
  readonly write: (name: string) => readonly AclDemand[];
}

/** A kind of config entry. */
export interface EntryKind extends EntryRights {
  /** The fields of an entry besides kind and name. */
  readonly fields: ObjectShape;
  /** The only valid name of an entry; absent: any name is valid. */
  readonly onlyName?: string;
}

const mesh = (access: 'read' | 'write'): readonly AclDemand[] => [
  { resource: 'mesh', name: '', access },
];
const service =
  (access: 'read' | 'write') =>
  (name: string): readonly AclDemand[] => [
    { resource: 'service', name, access, ignoresRegions: true },
  ];

/**
 * The right needed to read or write the intentions of a destination service. Intentions for `*`
 * concern every service: reading them needs the read right on the intentions of any one service,
 * but changing them needs the write right for all services.
 */
export function intentionDemand(name: string, access: 'read' | 'write'): AclDemand {
  if (name !== '*') return { resource: 'intention', name, access };
  return access === 'read'
    ? { resource: 'intention', name, access, isAny: true }
    : { resource: 'intention', name: '', access, isPrefix: true };
}

const nothing = (): readonly AclDemand[] => [];

const ofService: EntryRights = { read: service('read'), write: service('write') };
const ofGateway: EntryRights = { read: service('read'), write: () => mesh('write') };
const ofMesh: EntryRights = { read: () => mesh('read'), write: () => mesh('write') };

const ofOperator: EntryRights = {
  read: () => [{ resource: 'operator', name: '', access: 'read' }],
  write: () => [{ resource: 'operator', name: '', access: 'write' }],
};

/** Every kind of config entry in Consul's free edition, and `region`. */
const entryKinds: Readonly<Record<string, EntryKind>> = {
  'api-gateway': { ...ofGateway, fields: gateways.apiGateway },
  'bound-api-gateway': { ...ofGateway, fields: gateways.boundApiGateway },
  'exported-services': { ...ofMesh, fields: services.exportedServices, onlyName: 'default' },
  'file-system-certificate': { ...ofMesh, fields: gateways.certificate },
  'http-route': { ...ofMesh, fields: gateways.httpRoute },
  'ingress-gateway': { ...ofGateway, fields: gateways.ingressGateway },
  'inline-certificate': { ...ofMesh, fields: gateways.certificate },
  'jwt-provider': { ...ofMesh, fields: gateways.jwtProvider },
  mesh: { read: nothing, write: () => mesh('write'), fields: services.mesh, onlyName: 'mesh' },
  'proxy-defaults': {
    read: nothing,
    write: () => mesh('write'),
    fields: services.proxyDefaults,
    onlyName: 'global',
  },
  region: { ...ofOperator, fields: services.region },
  'service-defaults': { ...ofService, fields: services.serviceDefaults },
  'service-intentions': {
    read: (name) => [intentionDemand(name, 'read')],
    write: (name) => [intentionDemand(name, 'write')],
    fields: services.serviceIntentions,
  },
  'service-resolver': { ...ofService, fields: services.serviceResolver },
  'service-router': { ...ofService, fields: services.serviceRouter },
  'service-splitter': { ...ofService, fields: services.serviceSplitter },
  'tcp-route': { ...ofMesh, fields: gateways.tcpRoute },
  'terminating-gateway': { ...ofGateway, fields: gateways.terminatingGateway },
} satisfies Record<api.ConfigEntry['Kind'], EntryKind>;

/**
 * Finds a kind by its name. Names that every JavaScript object has, such as `constructor`, are not
 * found.
 */
export function kindNamed(name: string): EntryKind | undefined {
  return Object.hasOwn(entryKinds, name) ? entryKinds[name] : undefined;
}

/** The names of all kinds. */
export function kindNames(): readonly string[] {
  return Object.keys(entryKinds);
}
