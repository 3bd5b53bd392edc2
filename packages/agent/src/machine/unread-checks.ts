import { NODE_MAINTENANCE_CHECK_ID } from '../features/data/catalog/check-ids.js';
import type { RecordMaker } from '../features/data/catalog/local/record-maker.js';
import {
  type CheckRecord,
  placeholderOf,
  serviceMaintenanceCheckId,
  unreadRecordOf,
} from '../features/data/catalog/local/records.js';
import { UNREAD_CHECK_TYPE } from '../features/data/catalog/reserved-names.js';
import { isSame } from '../store/structural-equality.js';
import type { Conditions } from '../telemetry/conditions.js';
import type { LocalRegistry } from './local-registry.js';
import type { DefinitionStore, UnreadFile } from './persistence.js';
import type { RemoteCatalog } from './sync-plan.js';

/** Begins the id of the placeholder for an instance whose checks are unknown. */
const SERVICE_PREFIX = '_unread_registration:';
/** The endings of the default ids of a service's first checks. */
const DEFAULT_SUFFIXES = ['', ':1', ':2', ':3', ':4', ':5', ':6', ':7', ':8'];
/** Tells the files that an agent has written from stray ones, such as an editor's. */
const HASHED_NAME = /\/[0-9a-f]{32,}\.json$/;

export interface UnreadChecksOptions {
  readonly store: DefinitionStore;
  readonly registry: LocalRegistry;
  readonly maker: RecordMaker;
  readonly conditions: Conditions;
}

/**
 * Keeps a critical placeholder for each stored check that this agent cannot run, because its
 * instance would otherwise count as healthy. Placeholders are never saved, so the files stay as
 * they are for a release or a configuration that can use them.
 */
export class UnreadChecks {
  readonly #options: UnreadChecksOptions;
  #placedIds: readonly string[] = [];
  /** The names of this node's services in the catalogue, by id; undefined before a comparison. */
  #listed: ReadonlyMap<string, string> | undefined;

  constructor(options: UnreadChecksOptions) {
    this.#options = options;
  }

  /** Finds the owners of damaged files by the default ids of checks, once the files are loaded. */
  start(): void {
    const { store, registry } = this.#options;
    if (store.unread.files.length === 0) return;
    store.identify('check', { id: NODE_MAINTENANCE_CHECK_ID, serviceId: '' });
    for (const serviceId of registry.state.services.keys()) {
      const ids = DEFAULT_SUFFIXES.map((suffix) => `service:${serviceId}${suffix}`);
      ids.push(serviceMaintenanceCheckId(serviceId));
      for (const id of ids) store.identify('check', { id, serviceId });
    }
    this.refresh();
  }

  /** Finds the owners of damaged files among the catalogue's entries. */
  compare({ services, checks }: RemoteCatalog): void {
    const { store } = this.#options;
    if (store.unread.files.length === 0) return;
    this.#listed = new Map(services.map(({ id, service }) => [id, service]));
    for (const { id } of services) store.identify('service', { id });
    for (const { checkId: id, serviceId, name } of checks) {
      store.identify('check', { id, serviceId, name });
    }
    this.refresh();
  }

  /** Adds and removes placeholders and conditions after a change of the registrations. */
  refresh(): void {
    const { store, registry, maker, conditions } = this.#options;
    const { files } = store.unread;
    if (files.length === 0 && this.#placedIds.length === 0) return;
    const causes = files.filter(({ waiting }) => waiting === undefined);
    const wanted = this.#placeholders(files);
    const paths = causes.map(({ path }) => path);
    if (paths.length > 0) wanted.push(unreadRecordOf(paths, maker.context('', 'api')));
    const { checks } = registry.state;
    const ids = new Set(wanted.map(({ check }) => check.checkId));
    const outdated = this.#placedIds.filter((id) => !ids.has(id));
    this.#placedIds = [...ids];
    for (const record of wanted) {
      const known = checks.get(record.check.checkId);
      const isFree = known === undefined || known.check.type === UNREAD_CHECK_TYPE;
      if (isFree && !isSame(known, record)) registry.putCheck(record);
    }
    for (const id of outdated) {
      if (checks.get(id)?.check.type === UNREAD_CHECK_TYPE) registry.removeCheck(id);
    }
    conditions.replace(
      'registration-unusable',
      causes.map(({ kind, id, serviceId, path, reason }) => ({
        subject: id === undefined ? path : `${kind} ${id}`,
        service: this.#nameOf((kind === 'service' ? id : serviceId) ?? ''),
        evidence: `${reason} (${path})`,
      })),
    );
  }

  #placeholders(files: readonly UnreadFile[]): CheckRecord[] {
    const { state } = this.#options.registry;
    const records: CheckRecord[] = [];
    let ownerless: UnreadFile | undefined;
    for (const file of files.filter(({ kind }) => kind === 'check')) {
      const { id, serviceId } = file;
      if (id !== undefined && serviceId !== undefined) {
        records.push(...this.#placeholder({ ...file, id, serviceId }));
      } else if (HASHED_NAME.test(file.path)) ownerless = file;
    }
    const covered = new Set(records.map(({ check }) => check.serviceId));
    const cover = (serviceId: string, reason: string, token?: string): void => {
      if (covered.has(serviceId)) return;
      const id = SERVICE_PREFIX + serviceId;
      records.push(...this.#placeholder({ id, serviceId, reason, token }));
    };
    for (const { kind, id, reason, token } of files) {
      if (kind === 'service' && id !== undefined) cover(id, serviceReason(reason), token);
    }
    if (ownerless === undefined || this.#listed === undefined) return records;
    // The owner is unknown, so suspect the services that nothing else tests.
    for (const id of state.services.keys()) {
      if (state.checkIdsOf(id).some((checkId) => checkId !== SERVICE_PREFIX + id)) continue;
      cover(id, `the service has no other check, and the damaged ${ownerless.path} may be its own`);
    }
    return records;
  }

  /** Makes none for a service that the catalogue lacks, since it would refuse the check. */
  #placeholder(
    file: Pick<UnreadFile, 'name' | 'reason' | 'token'> & { id: string; serviceId: string },
  ): readonly CheckRecord[] {
    const { registry, store, maker } = this.#options;
    const { serviceId } = file;
    const service = registry.state.services.get(serviceId);
    const token = file.token ?? service?.token ?? '';
    // The agent's token may be unable to see a service that has a token of its own.
    const mayBeListed = token !== '' || this.#listed?.has(serviceId);
    const hasOwner =
      serviceId === '' || service || (mayBeListed && store.unread.has('service', serviceId));
    return hasOwner ? [placeholderOf(file, maker.context(token, 'api'))] : [];
  }

  #nameOf(serviceId: string): string | undefined {
    const own = this.#options.registry.state.services.get(serviceId);
    return own?.service.service ?? this.#listed?.get(serviceId);
  }
}

/** The reason why a check cannot run, given the reason why its service cannot be used. */
export function serviceReason(reason: string): string {
  return `the stored registration of its service cannot be used: ${reason}`;
}
