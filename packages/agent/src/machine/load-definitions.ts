import type { Clock, Logger } from '@konsul/runtime';
import { AGENT_SERVICES } from '../config/agent-services.js';
import { AgentError } from '../errors.js';
import type { RecordMaker, ServiceRecords } from '../features/data/catalog/local/record-maker.js';
import { type CheckRecord, isProbed } from '../features/data/catalog/local/records.js';
import { isSame } from '../store/structural-equality.js';
import { type ConfiguredDefinitions, configuredChecks, configuredServices } from './definitions.js';
import type { LocalRegistry } from './local-registry.js';
import type { PersistedCheck } from './persisted-files.js';
import { type DefinitionStore, ignoreNoSpace, type PersistedDefinitions } from './persistence.js';
import { collides, renamed, renamedIdOf } from './shared-check-ids.js';
import { serviceReason } from './unread-checks.js';

/**
 * After a start, all probes run within this time, so that services are soon found healthy again.
 * Many checks get more time, so that their probes do not all run at once.
 */
const FIRST_RUN_MS_MIN = 1000;
const FIRST_RUN_MS_PER_CHECK = 10;

/** Data directories of releases up to 0.11 hold this check. Nothing reports to it, so it would turn critical. */
const RETIRED_CHECK_ID = 'konsul-certificates';

export interface LoadOptions {
  readonly config: ConfiguredDefinitions;
  readonly maker: RecordMaker;
  readonly registry: LocalRegistry;
  readonly store: DefinitionStore;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Registers the configured services and checks, and those that the API had registered before a
 * restart. If both exist, the configured one wins. A TTL check keeps its last status if that has
 * not expired.
 *
 * @throws AgentError `INVALID_CONFIG` for a configured service or check that cannot be registered.
 */
export async function loadDefinitions(options: LoadOptions): Promise<void> {
  const { config, maker, registry, clock } = options;
  const persisted = await options.store.load();
  const configured = configuredRecords(config, maker);
  for (const { service } of configured.services) {
    registry.putService(service, [], { replacesChecks: false });
  }
  await Promise.allSettled(removeSuperseded(configured, options.store));
  await loadPersistedServices(options, persisted);
  const saved = new Map(persisted.checks.map((check) => [check.registration.id ?? '', check]));
  const checks = checksWithService(configured, options);
  const checkCount = checks.length + persisted.checks.length;
  const firstRunMs = Math.max(FIRST_RUN_MS_MIN, checkCount * FIRST_RUN_MS_PER_CHECK);
  const restore = (check: CheckRecord): void => {
    const last = [check.check.checkId, renamedIdOf(check)]
      .map((id) => saved.get(id))
      .find((one) => one && (one.registration.serviceId ?? '') === check.check.serviceId);
    const { record, remainingMs } = restoreTtl(check, last, clock);
    registry.putCheck(record, isProbed(record) ? firstRunMs : remainingMs);
  };
  for (const check of checks) restore(check);
  await loadPersistedChecks(options, persisted, restore);
}

/**
 * Applies the present content of the configuration files to the registered services and checks.
 * Unchanged ones keep their status.
 *
 * @throws AgentError `INVALID_CONFIG` for a service or check that cannot be registered; nothing was
 * changed.
 */
export async function reloadDefinitions(options: LoadOptions): Promise<void> {
  const { config, maker, registry, store } = options;
  const configured = configuredRecords(config, maker);
  const serviceIds = new Set(configured.services.map(({ service }) => service.service.id));
  const checks = checksWithService(configured, options);
  const checkKeys = new Set(checks.flatMap((one) => [keyOf(one), keyOf(renamed(one))]));
  const removals = removeSuperseded(configured, store);
  for (const [id, record] of [...registry.state.checks]) {
    if (record.origin !== 'file' || checkKeys.has(keyOf(record))) continue;
    registry.removeCheck(id);
    removals.push(store.removeCheck(id));
  }
  for (const [id, { origin }] of [...registry.state.services]) {
    if (origin !== 'file' || serviceIds.has(id)) continue;
    for (const checkId of registry.removeService(id)) removals.push(store.removeCheck(checkId));
    removals.push(store.removeService(id));
  }
  for (const { service } of configured.services) {
    registry.putService(service, [], { replacesChecks: false });
  }
  for (const given of checks) {
    const check = registry.placed(given);
    const known = registry.state.checks.get(check.check.checkId);
    // A reload is no report, so it must not restart the TTL of an unchanged check.
    if (!isSame(known, { ...check, check: known?.check })) registry.refreshCheck(check);
  }
  const resumed = [...serviceIds].flatMap((id) => resumeStoredChecks(id, options));
  // The changes are in force even after a disk error, and the store repeats them.
  await Promise.allSettled([...removals, ...resumed]);
}

function keyOf({ check }: CheckRecord): string {
  return `${check.serviceId}\0${check.checkId}`;
}

/** Removes the unusable files of the services and checks that the configuration defines. */
function removeSuperseded(configured: ConfiguredRecords, store: DefinitionStore): Promise<void>[] {
  const serviceIds = configured.services.map(({ service }) => service.service.id);
  const checkIds = configuredChecksOf(configured).map(({ check }) => check.checkId);
  return [
    ...serviceIds
      .filter((id) => store.unread.has('service', id))
      .map((id) => store.removeService(id)),
    ...checkIds.filter((id) => store.unread.has('check', id)).map((id) => store.removeCheck(id)),
  ];
}

/** Starts the stored checks of a service that was unusable and is registered again. */
export function resumeStoredChecks(
  serviceId: string,
  { maker, registry, store, clock }: LoadOptions,
): Promise<void>[] {
  return store.unread.files.flatMap(({ waiting }) => {
    if (waiting?.registration.serviceId !== serviceId) return [];
    const made = maker.ofStoredCheck(waiting);
    if (typeof made === 'string') return [];
    const { record, remainingMs } = restoreTtl(made, waiting, clock);
    registry.putCheck(record, remainingMs ?? FIRST_RUN_MS_MIN);
    return store.saveCheck(waiting);
  });
}

interface ConfiguredRecords {
  readonly services: readonly ServiceRecords[];
  readonly checks: readonly CheckRecord[];
}

function configuredRecords(config: ConfiguredDefinitions, maker: RecordMaker): ConfiguredRecords {
  const services = configuredServices(config).map((registration) => {
    const records = maker.ofService(registration, 'file');
    if (typeof records !== 'string') return records;
    throw invalid(`service "${registration.service.service}"`, records);
  });
  const checks = configuredChecks(config).map(({ check, token }) => {
    const record = maker.ofCheck(check, token, 'file');
    if (typeof record !== 'string') return record;
    throw invalid(`check "${check.name ?? check.id ?? ''}"`, record);
  });
  return { services: lastDefinitions(services), checks };
}

/** As in Consul, the last definition of a service counts, and keeps the earlier checks with other ids. */
function lastDefinitions(all: readonly ServiceRecords[]): readonly ServiceRecords[] {
  const byId = new Map<string, ServiceRecords>();
  for (const { service, checks } of all) {
    const keys = new Set(checks.map(keyOf));
    const kept = byId.get(service.service.id)?.checks.filter((one) => !keys.has(keyOf(one))) ?? [];
    byId.set(service.service.id, { service, checks: [...kept, ...checks] });
  }
  return [...byId.values()];
}

function configuredChecksOf({ services, checks }: ConfiguredRecords): readonly CheckRecord[] {
  return [...services.flatMap((records) => records.checks), ...checks];
}

/**
 * Selects the configured checks whose service is registered. The other checks wait until their
 * service is registered over the API. A missing service is not an error: it may have been removed
 * over the API, and that must not keep the agent from starting.
 */
function checksWithService(
  configured: ConfiguredRecords,
  { registry, store, logger }: Pick<LoadOptions, 'registry' | 'store' | 'logger'>,
): readonly CheckRecord[] {
  const serviceIds = new Set(configured.services.map(({ service }) => service.service.id));
  return configuredChecksOf(configured).filter(({ check: { serviceId, name } }) => {
    if (serviceId === '' || serviceIds.has(serviceId)) return true;
    if (registry.state.services.get(serviceId)?.origin === 'api') return true;
    if (store.unread.has('service', serviceId)) return true;
    logger.warn('a check waits until its service is registered', {
      check: name,
      service: serviceId,
    });
    return false;
  });
}

/**
 * Returns the configured checks of a service that the API has just registered. They could not be
 * registered earlier, because the service was missing.
 */
export function checksWaitingFor(
  serviceId: string,
  config: ConfiguredDefinitions,
  maker: RecordMaker,
): readonly CheckRecord[] {
  const checks = config.checks.filter((check) => check.serviceId === serviceId);
  return configuredRecords({ ...config, services: [], checks }, maker).checks;
}

async function loadPersistedServices(
  { maker, registry, store, logger }: LoadOptions,
  persisted: PersistedDefinitions,
): Promise<void> {
  for (const { service, token } of persisted.services) {
    if (registry.state.services.has(service.id)) {
      logger.debug('a configured service replaces a registered one', {
        service: service.id,
      });
      await store.removeService(service.id).catch(ignoreNoSpace);
      continue;
    }
    const records = maker.ofStoredService({ service, token });
    if (typeof records === 'string') {
      store.setAside({ kind: 'service', id: service.id, token, reason: records });
    } else {
      registry.putService(records.service, [], { replacesChecks: false });
    }
  }
}

async function loadPersistedChecks(
  options: LoadOptions,
  persisted: PersistedDefinitions,
  restore: (check: CheckRecord) => void,
): Promise<void> {
  const { maker, registry, store, logger } = options;
  for (const found of persisted.checks) {
    const id = found.registration.id ?? '';
    const serviceId = found.registration.serviceId ?? '';
    const known = registry.state.checks.get(id);
    if (known !== undefined && found.origin === 'file') continue;
    const unreadService = store.unread.get('service', serviceId);
    const isOrphan = serviceId !== '' && !registry.state.services.has(serviceId) && !unreadService;
    const record = maker.ofStoredCheck(found);
    const isReplaced = known && (typeof record === 'string' || !collides(record, known));
    if (isReplaced || found.origin === 'file' || isOrphan || id === RETIRED_CHECK_ID) {
      logger.debug('removing a registered check that no longer applies', { check: id });
      await store.removeCheck(id).catch(ignoreNoSpace);
      continue;
    }
    const { name } = found.registration;
    const facts = { kind: 'check', id, serviceId, name, token: found.token } as const;
    if (typeof record === 'string') store.setAside({ ...facts, reason: record });
    else if (unreadService === undefined) restore(record);
    else store.setAside({ ...facts, reason: serviceReason(unreadService.reason), waiting: found });
  }
}

/**
 * Restores the last status of a TTL check after a restart. If that has expired, the check is
 * critical whatever its first status was, unless the agent itself is the one that reports.
 */
function restoreTtl(
  record: CheckRecord,
  persisted: PersistedCheck | undefined,
  clock: Clock,
): { readonly record: CheckRecord; readonly remainingMs?: number } {
  const { ttlMs } = record.registration;
  const ttlState = persisted?.ttlState;
  if (ttlMs === undefined || ttlState === undefined) return { record };
  const { status, output, expiresAtWallMs } = ttlState;
  const remainingMs = expiresAtWallMs - clock.wallMs();
  if (remainingMs <= 0) {
    if (AGENT_SERVICES.includes(record.check.serviceId)) return { record };
    return { record: { ...record, check: { ...record.check, status: 'critical' } } };
  }
  return {
    record: { ...record, check: { ...record.check, status, output } },
    // Limit the remaining time: if the wall clock was set back meanwhile, it would be too long.
    remainingMs: Math.min(remainingMs, ttlMs),
  };
}

function invalid(subject: string, problem: string): AgentError {
  return new AgentError('INVALID_CONFIG', `${subject}: ${problem}`);
}
