import { type Clock, createEventHub, type EventHub, type Logger } from '@konsul/runtime/internal';
import { serviceDnsWarning } from '../config/dns-name.js';
import { withShownUrls } from '../config/shown-url.js';
import type { CheckRecord, ServiceRecord } from '../features/data/catalog/local/records.js';
import type { TtlReport } from '../features/data/catalog/local-services.js';
import { CANNOT_RUN_OUTPUT, UNREAD_CHECK_TYPE } from '../features/data/catalog/reserved-names.js';
import { tableKey } from '../store/byte-string.js';
import type { Conditions } from '../telemetry/conditions.js';
import type { CheckSupervisor } from './check-supervisor.js';
import { FlappingChecks } from './flapping-checks.js';
import type { LocalState } from './local-state.js';
import { collides, renamed, renamedIdOf } from './shared-check-ids.js';

/**
 * The minimum time in critical status after which a service can be removed automatically, so that a
 * slow start does not remove it.
 */
const DEREGISTER_AFTER_MS_MIN = 60_000;

export interface LocalRegistryOptions {
  readonly state: LocalState;
  readonly supervisor: CheckSupervisor;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly conditions: Conditions;
  /** Whether to drop the outputs of checks, and only keep their status. */
  readonly discardsOutput: boolean;
  /** Called when a check has lost its id. It goes on under `id`, unless that is undefined. */
  readonly onRenamed: (former: CheckRecord, id: string | undefined) => void;
}

/**
 * The services and checks of this machine, with the runners of the checks. Tells listeners of every
 * change.
 */
export class LocalRegistry {
  readonly #options: LocalRegistryOptions;
  readonly #events: EventHub<{ change: [] }>;
  readonly #flapping: FlappingChecks;
  /** The ids of the checks by their keys in the catalogue, which ignores letter case. */
  readonly #idsByKey = new Map<string, string>();

  constructor(options: LocalRegistryOptions) {
    this.#options = options;
    this.#events = createEventHub(options.logger);
    this.#flapping = new FlappingChecks(options.conditions);
  }

  get state(): LocalState {
    return this.#options.state;
  }

  onChange(listener: () => void): () => void {
    // Wrap the listener, so that each registration can be removed separately even if the same
    // function is registered twice.
    const own = (): void => listener();
    this.#events.on('change', own);
    return () => this.#events.off('change', own);
  }

  /**
   * Adds or replaces a service with its checks. An existing check keeps its status. With
   * `replacesChecks`, existing checks of the service that this call does not list are removed.
   *
   * @returns the ids of the removed checks.
   */
  putService(
    record: ServiceRecord,
    checks: readonly CheckRecord[],
    options: { readonly replacesChecks: boolean },
  ): readonly string[] {
    const { state } = this.#options;
    const { id } = record.service;
    const named = new Set(checks.map(({ check }) => check.checkId));
    const gone = options.replacesChecks
      ? state.checkIdsOf(id).filter((checkId) => !named.has(checkId))
      : [];
    // The services of files get their warning when the configuration is read.
    if (record.origin === 'api') this.#warnOfDns(record);
    // This comes first, so that the catalogue gets a renamed check before it loses the former one.
    for (const check of checks) this.#freeIdOf(check);
    state.putService(record);
    for (const check of checks) this.#put(this.#withStatusSoFar(check));
    for (const checkId of gone) this.#remove(checkId);
    this.#events.emit('change');
    return gone;
  }

  /**
   * A check with the id under which to add it. One that was renamed stays so while the other
   * service has its id, so that repeated registrations do not swap the two.
   */
  placed(record: CheckRecord): CheckRecord {
    const isRenamed = this.#renamedTwinOf(record) !== undefined;
    return isRenamed && this.#rivalOf(record) !== undefined ? renamed(record) : record;
  }

  /**
   * Adds or replaces a check.
   * @param dueInMs - the time until its TTL expires, or within which its probe first runs; absent:
   * the whole TTL or interval.
   */
  putCheck(record: CheckRecord, dueInMs?: number): void {
    this.#put(record, dueInMs);
    this.#events.emit('change');
  }

  /** Adds or replaces a check. An existing check keeps its status. */
  refreshCheck(record: CheckRecord): void {
    this.putCheck(this.#withStatusSoFar(record));
  }

  /** Removes a service with its checks. @returns the ids of those checks. */
  removeService(id: string): readonly string[] {
    const { state } = this.#options;
    const checkIds = state.removeService(id);
    for (const checkId of checkIds) this.#end(checkId);
    this.#events.emit('change');
    return checkIds;
  }

  removeCheck(id: string): void {
    this.#remove(id);
    this.#events.emit('change');
  }

  /** Records the result of a check. */
  report(id: string, { status, output, isNews = false }: TtlReport): void {
    const { state, clock, logger, discardsOutput } = this.#options;
    const { status: before, serviceId = '' } = state.checks.get(id)?.check ?? {};
    // The servers hide the same, and a comparison must not find a difference.
    const result = { status, output: discardsOutput ? '' : withShownUrls(output), isNews };
    if (!state.updateCheck(id, result, clock.nowMs())) return;
    if (before !== status) logger.info('check changed', { check: id, from: before, to: status });
    if (before !== status && status === 'critical')
      this.#flapping.failed(id, state.services.get(serviceId)?.service.service, clock.nowMs());
    this.#events.emit('change');
  }

  /**
   * Restarts the timer of a TTL check, because its owner has reported.
   * @returns the TTL; undefined for other checks.
   */
  renewTtl(id: string): number | undefined {
    return this.#options.supervisor.renewTtl(id);
  }

  /**
   * Services to remove, because one of their checks has been critical for longer than its
   * `DeregisterCriticalServiceAfter`, and for at least a minute.
   */
  overdueServices(): readonly { readonly serviceId: string; readonly checkId: string }[] {
    const { state, clock } = this.#options;
    const overdue = new Map<string, string>();
    for (const [checkId, sinceMs] of state.criticalSinceMs) {
      const record = state.checks.get(checkId);
      if (record === undefined) continue;
      const { check, registration } = record;
      const afterMs = registration.deregisterCriticalServiceAfterMs ?? 0;
      if (afterMs <= 0 || check.serviceId === '') continue;
      // An alias is as critical as the placeholder that it copies, which proves nothing.
      if (check.type === 'alias' && check.output.includes(CANNOT_RUN_OUTPUT)) continue;
      const criticalMs = clock.nowMs() - sinceMs;
      if (criticalMs > Math.max(afterMs, DEREGISTER_AFTER_MS_MIN)) {
        overdue.set(check.serviceId, checkId);
      }
    }
    return Array.from(overdue, ([serviceId, checkId]) => ({ serviceId, checkId }));
  }

  /** Stops the runners of all checks. */
  stop(): void {
    this.#options.supervisor.endAll();
  }

  /** Warns only once, because programs repeat their registrations. */
  #warnOfDns({ service: { id, service, tags } }: ServiceRecord): void {
    const { state, logger } = this.#options;
    const reason = serviceDnsWarning(service, tags);
    const before = state.services.get(id)?.service;
    if (!reason || reason === (before && serviceDnsWarning(before.service, before.tags))) return;
    logger.warn('a service has a name or tag that DNS cannot look up', { service, reason });
  }

  #put(record: CheckRecord, dueInMs?: number): void {
    const { state, supervisor, clock, onRenamed } = this.#options;
    this.#freeIdOf(record);
    const twin = this.#renamedTwinOf(record);
    state.putCheck(record, clock.nowMs());
    this.#idsByKey.set(tableKey(record.check.checkId), record.check.checkId);
    supervisor.begin(record, dueInMs);
    if (twin === undefined) return;
    this.#remove(twin.check.checkId);
    onRenamed(twin, undefined);
  }

  /** Renames the check of another service that has the id of `record`. */
  #freeIdOf(record: CheckRecord): void {
    const { state, logger, onRenamed } = this.#options;
    const rival = this.#rivalOf(record);
    if (rival === undefined) return;
    const { checkId, serviceId } = rival.check;
    const id = renamedIdOf(rival);
    logger.warn('two services use the same check id, so one check is renamed; give each its own', {
      check: checkId,
      service: serviceId,
      renamed: id,
      taken_by: record.check.serviceId,
    });
    this.#remove(checkId);
    // The new check overwrites the entry. An earlier removal would leave the service without checks.
    state.settle({ type: 'deregister-check', id: checkId, token: rival.token, serviceId });
    this.#put(renamed(rival));
    if (serviceId !== '') state.markStale('service', serviceId);
    onRenamed(rival, id);
  }

  #rivalOf(record: CheckRecord): CheckRecord | undefined {
    const id = this.#idsByKey.get(tableKey(record.check.checkId));
    const holder = id === undefined ? undefined : this.#options.state.checks.get(id);
    return holder !== undefined && collides(record, holder) ? holder : undefined;
  }

  /** The former version of a check, if that was renamed. */
  #renamedTwinOf(record: CheckRecord): CheckRecord | undefined {
    const twin = this.#options.state.checks.get(renamedIdOf(record));
    return twin?.check.serviceId === record.check.serviceId ? twin : undefined;
  }

  #remove(id: string): void {
    this.#options.state.removeCheck(id);
    this.#end(id);
  }

  #end(id: string): void {
    this.#options.supervisor.end(id);
    this.#flapping.forget(id);
    if (this.#idsByKey.get(tableKey(id)) === id) this.#idsByKey.delete(tableKey(id));
  }

  #withStatusSoFar(record: CheckRecord): CheckRecord {
    const holder = this.#options.state.checks.get(record.check.checkId);
    const isOwn = holder !== undefined && !collides(record, holder);
    const before = (isOwn ? holder : this.#renamedTwinOf(record))?.check;
    if (before === undefined || before.type === UNREAD_CHECK_TYPE) return record;
    return { ...record, check: { ...record.check, status: before.status, output: before.output } };
  }
}
