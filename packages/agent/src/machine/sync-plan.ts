import { isAgentlessNode } from '../features/data/catalog/agentless-nodes.js';
import type { CheckRecord, ServiceRecord } from '../features/data/catalog/local/records.js';
import type {
  CatalogNode,
  CheckDefinition,
  HealthCheck,
  NodeDefinition,
  NodeService,
  ServiceDefinition,
} from '../features/data/catalog/model.js';
import { SERF_CHECK_ID, SERVER_SERVICE } from '../features/data/catalog/reserved-names.js';
import { tableKey } from '../store/byte-string.js';
import { isSame } from '../store/structural-equality.js';
import type { UnreadDefinitions } from './persistence.js';

/** This machine's node, services and checks. */
export interface LocalCatalog {
  readonly node: NodeDefinition;
  readonly services: ReadonlyMap<string, ServiceRecord>;
  readonly checks: ReadonlyMap<string, CheckRecord>;
  /** Ids of checks whose new output is not sent yet. */
  readonly heldOutputs: Pick<ReadonlySet<string>, 'has'>;
  /** This machine's stored registrations that it cannot read. The catalogue must keep them. */
  readonly unread: Pick<UnreadDefinitions, 'has'>;
}

/** A local catalogue that can also list the checks of a service. */
export interface IndexedCatalog extends LocalCatalog {
  checkIdsOf(serviceId: string): readonly string[];
}

/** The catalogue's entries for this machine. */
export interface RemoteCatalog {
  /** The node's entry; undefined: the catalogue does not know the node. */
  readonly node: CatalogNode | undefined;
  readonly services: readonly NodeService[];
  readonly checks: readonly HealthCheck[];
}

/** A check that exists only in the catalogue. */
export interface GoneCheck {
  readonly token: string;
  /** Empty for a check of the node; undefined if the check's file was unreadable. */
  readonly serviceId: string | undefined;
}

/** Differences between this machine and the catalogue. */
export interface OutOfSync {
  readonly isNodeStale: boolean;
  /** Ids of services that are missing or different in the catalogue. */
  readonly services: ReadonlySet<string>;
  readonly checks: ReadonlySet<string>;
  /** Ids of services that exist only in the catalogue, each with the token to remove it with. */
  readonly goneServices: ReadonlyMap<string, string>;
  readonly goneChecks: ReadonlyMap<string, GoneCheck>;
}

/** The result of a comparison between this machine and the catalogue. */
export interface Comparison extends OutOfSync {
  /**
   * Tags to copy from the catalogue, by service id. Only services with `enableTagOverride` are
   * listed.
   */
  readonly adoptedTags: ReadonlyMap<string, readonly string[]>;
}

export type Removal =
  | { readonly type: 'deregister-service'; readonly id: string; readonly token: string }
  | ({ readonly type: 'deregister-check'; readonly id: string } & GoneCheck);

/**
 * One request to the catalogue. If its token is empty, `CatalogSender` chooses the agent's own
 * token or the default token.
 */
export type SyncOperation =
  | Removal
  | { readonly type: 'register-node'; readonly node: NodeDefinition }
  | {
      readonly type: 'register';
      /** The service; absent: the checks belong to the node. */
      readonly service?: ServiceRecord;
      readonly checks: readonly CheckRecord[];
      readonly token: string;
    };

/**
 * Compares this machine with its entries in the catalogue. This machine's data wins, except for the
 * tags of services that let the catalogue change them. The service `consul` and the check
 * `serfHealth` are ignored, since agents do not manage them.
 */
export function compareCatalogs(local: LocalCatalog, remote: RemoteCatalog): Comparison {
  const steps = compareInSteps(local, remote);
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

/**
 * Like {@link compareCatalogs}, in steps of one service or check, because there may be thousands.
 * The local data must not change meanwhile.
 */
export function* compareInSteps(
  local: LocalCatalog,
  found: RemoteCatalog,
): Generator<void, Comparison> {
  // This machine must remove nothing from a node that only has its name.
  const remote = isAgentlessNode(found.node) ? { ...found, services: [], checks: [] } : found;
  const services = yield* compareServices(local, remote);
  const { checks, goneChecks } = yield* compareChecks(local, remote, services.goneServices);
  return { isNodeStale: isNodeStale(local.node, remote.node), ...services, checks, goneChecks };
}

/** This machine's ids by their lower-case form, since the catalogue ignores letter case. */
function* idsByKey(ids: Iterable<string>): Generator<void, ReadonlyMap<string, string>> {
  const byKey = new Map<string, string>();
  for (const id of ids) {
    byKey.set(tableKey(id), id);
    yield;
  }
  return byKey;
}

/**
 * The removals that must be dropped before a plan is made, because a new check overwrites the entry.
 * The catalogue ignores letter case, so the removal of `C1` would remove a new `c1`.
 */
export function overwrittenRemovals({ checks, goneChecks }: OutOfSync): readonly Removal[] {
  const writtenKeys = new Set(Array.from(checks, (id) => tableKey(id)));
  return [...goneChecks]
    .filter(([id]) => writtenKeys.has(tableKey(id)))
    .map(([id, gone]) => ({ type: 'deregister-check', id, ...gone }));
}

/**
 * Plans the requests that bring the catalogue in sync, in the order in which to send them. The node
 * comes first, because nothing else may be sent if its name belongs to another machine.
 *
 * A service without checks counts as healthy, so no step shows a service without them: the node's
 * checks precede the services, and old checks are removed after the new ones are written.
 */
export function planSync(local: IndexedCatalog, outOfSync: OutOfSync): SyncOperation[] {
  const before: SyncOperation[] = [];
  const after: SyncOperation[] = [];
  if (outOfSync.isNodeStale) before.push({ type: 'register-node', node: local.node });
  for (const [id, token] of outOfSync.goneServices) {
    before.push({ type: 'deregister-service', id, token });
  }
  for (const [id, gone] of outOfSync.goneChecks) {
    after.push({ type: 'deregister-check', id, ...gone });
  }
  return [
    ...before,
    ...nodeCheckRegistrations(local, outOfSync),
    ...serviceRegistrations(local, outOfSync),
    ...after,
  ];
}

/** One request for each token among the node's own changed checks. */
function nodeCheckRegistrations(local: LocalCatalog, outOfSync: OutOfSync): SyncOperation[] {
  const byToken = new Map<string, CheckRecord[]>();
  for (const id of outOfSync.checks) {
    const record = local.checks.get(id);
    if (record?.check.serviceId !== '') continue;
    const checks = byToken.get(record.token) ?? [];
    byToken.set(record.token, checks);
    checks.push(record);
  }
  return Array.from(byToken, ([token, checks]) => ({ type: 'register', checks, token }));
}

/**
 * One request for each service and each token among its changed parts. A request for a check names
 * the service too, because the catalogue would otherwise demand rights on the whole node. Every
 * request carries all checks of its service, since it creates the service if the catalogue has lost
 * it.
 */
function serviceRegistrations(local: IndexedCatalog, outOfSync: OutOfSync): SyncOperation[] {
  const tokensByService = new Map<string, Set<string>>();
  const add = (serviceId: string, token: string): void => {
    tokensByService.set(
      serviceId,
      (tokensByService.get(serviceId) ?? new Set<string>()).add(token),
    );
  };
  for (const id of outOfSync.services) {
    const record = local.services.get(id);
    if (record !== undefined) add(id, record.token);
  }
  for (const id of outOfSync.checks) {
    const record = local.checks.get(id);
    if (record !== undefined && record.check.serviceId !== '') {
      add(record.check.serviceId, record.token);
    }
  }
  return [...tokensByService].flatMap(([id, tokens]) => {
    const service = local.services.get(id);
    const checks = local.checkIdsOf(id).flatMap((checkId) => local.checks.get(checkId) ?? []);
    // The service is absent if its file is unreadable; the catalogue still has it.
    const named = service === undefined ? {} : { service };
    return Array.from(tokens, (token) => ({ type: 'register' as const, checks, token, ...named }));
  });
}

function isNodeStale(local: NodeDefinition, remote: CatalogNode | undefined): boolean {
  return (
    remote === undefined ||
    local.id !== remote.id ||
    local.address !== remote.address ||
    !isSame(local.taggedAddresses, remote.taggedAddresses) ||
    !isSame(local.meta, remote.meta)
  );
}

function* compareServices(
  local: LocalCatalog,
  remote: RemoteCatalog,
): Generator<void, Pick<Comparison, 'services' | 'goneServices' | 'adoptedTags'>> {
  const stale = new Set(local.services.keys());
  const goneServices = new Map<string, string>();
  const adoptedTags = new Map<string, readonly string[]>();
  const ids = yield* idsByKey(local.services.keys());
  for (const found of remote.services) {
    yield;
    const id = ids.get(tableKey(found.id));
    const own = id === undefined ? undefined : local.services.get(id);
    if (id === undefined || own === undefined) {
      const isOthers = tableKey(found.id) === tableKey(SERVER_SERVICE);
      if (!isOthers && !local.unread.has('service', found.id)) goneServices.set(found.id, '');
      continue;
    }
    const isOverridden = own.service.enableTagOverride && !isSame(own.service.tags, found.tags);
    if (isOverridden) adoptedTags.set(id, found.tags);
    const expected = isOverridden ? { ...own.service, tags: found.tags } : own.service;
    if (isSame(expected, definitionOfService(found))) stale.delete(id);
  }
  return { services: stale, goneServices, adoptedTags };
}

function* compareChecks(
  local: LocalCatalog,
  remote: RemoteCatalog,
  goneServices: ReadonlyMap<string, string>,
): Generator<void, Pick<Comparison, 'checks' | 'goneChecks'>> {
  const stale = new Set(local.checks.keys());
  const goneChecks = new Map<string, GoneCheck>();
  const ids = yield* idsByKey(local.checks.keys());
  const goneKeys = new Set([...goneServices.keys()].map((id) => tableKey(id)));
  for (const found of remote.checks) {
    yield;
    const id = ids.get(tableKey(found.checkId));
    const own = id === undefined ? undefined : local.checks.get(id);
    if (id === undefined || own === undefined) {
      const isGossip = tableKey(found.checkId) === tableKey(SERF_CHECK_ID);
      const goesWithService = goneKeys.has(tableKey(found.serviceId));
      const isUnread =
        local.unread.has('check', found.checkId) || local.unread.has('service', found.serviceId);
      if (!isGossip && !goesWithService && !isUnread) {
        goneChecks.set(found.checkId, { token: '', serviceId: found.serviceId });
      }
      continue;
    }
    const isHeld = local.heldOutputs.has(id);
    const expected = isHeld ? { ...own.check, output: found.output } : own.check;
    if (isSame(expected, definitionOfCheck(found))) stale.delete(id);
  }
  return { checks: stale, goneChecks };
}

function definitionOfService(found: NodeService): ServiceDefinition {
  const { node: _node, createIndex: _create, modifyIndex: _modify, ...definition } = found;
  return definition;
}

function definitionOfCheck(found: HealthCheck): CheckDefinition {
  const {
    serviceName: _name,
    serviceTags: _tags,
    createIndex: _create,
    modifyIndex: _modify,
    ...definition
  } = found;
  return definition;
}
