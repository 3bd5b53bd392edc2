import { type Cancel, TurnQueue } from '@konsul/runtime/internal';
import type { CheckRegistration } from '../config/definitions.js';
import { agentTokenOf, defaultTokenOf } from '../config/own-tokens.js';
import { NODE_MAINTENANCE_CHECK_ID } from '../features/data/catalog/check-ids.js';
import { RecordMaker, type ServiceRecords } from '../features/data/catalog/local/record-maker.js';
import {
  type CheckRecord,
  maintenanceRecordOf,
  serviceMaintenanceCheckId,
} from '../features/data/catalog/local/records.js';
import { isStatus } from '../features/data/catalog/local/registration-rules.js';
import type {
  LocalCheck,
  MaintenanceRequest,
  ServiceRegistration,
  TtlReport,
} from '../features/data/catalog/local-services.js';
import { isRunning } from '../features/data/catalog/local-services.js';
import type { ServiceDefinition } from '../features/data/catalog/model.js';
import { unknownCheck, unknownService } from '../features/operations/agent/local-rights.js';
import { headOf } from '../outgoing/program-output.js';
import { RequestError } from '../request/request-error.js';
import type { ReadonlyAnyCaseMap } from '../store/any-case-map.js';
import { AntiEntropy } from './anti-entropy.js';
import type { ReportedCheck } from './check-files.js';
import { createSupervisor } from './create-supervisor.js';
import { type ConfiguredDefinitions, localNode, type ReloadedDefinitions } from './definitions.js';
import {
  checksWaitingFor,
  type LoadOptions,
  loadDefinitions,
  reloadDefinitions,
  resumeStoredChecks,
} from './load-definitions.js';
import { LocalRegistry } from './local-registry.js';
import type { LocalServicesOptions, LocalServicesRuntime } from './local-services-options.js';
import { LocalState } from './local-state.js';
import { dialHere, LoopbackListeners } from './loopback-listeners.js';
import { reasonOf } from './persisted-files.js';
import {
  createDiskStore,
  type DefinitionKey,
  type DefinitionStore,
  forgetfulStore,
} from './persistence.js';
import { sidecarIdsOf, sidecarPortProblem, withSidecar } from './sidecar.js';
import { createSyncTiming } from './sync-timing.js';
import { UnreadChecks } from './unread-checks.js';

/** Time between two searches for services that have been critical for too long. */
const SWEEP_INTERVAL_MS = 30_000;

/** Creates the services and checks of this machine. Nothing runs before `start`. */
export function createLocalServices(options: LocalServicesOptions): LocalServicesRuntime {
  return new LocalServicesOfAgent(options);
}

class LocalServicesOfAgent implements LocalServicesRuntime {
  readonly #options: LocalServicesOptions;
  readonly #state: LocalState;
  readonly #registry: LocalRegistry;
  readonly #maker: RecordMaker;
  readonly #store: DefinitionStore;
  readonly #antiEntropy: AntiEntropy;
  readonly #unread: UnreadChecks;
  readonly #loopback: LoopbackListeners;
  #configured: ConfiguredDefinitions;
  #cancelSweep: Cancel | undefined;

  constructor(options: LocalServicesOptions) {
    const { config, clock, rng, logger, clusterSize, dataDirectory } = options;
    this.#options = options;
    this.#configured = config;
    this.#maker = new RecordMaker(config);
    this.#store =
      dataDirectory === undefined ? forgetfulStore : createDiskStore(dataDirectory, rng);
    const outputIntervalMs = config.checkUpdateIntervalMs;
    const timing = createSyncTiming({ rng, clusterSize, outputIntervalMs });
    this.#state = new LocalState({
      node: localNode(config, options.nodeId),
      outputDelayMs: timing.outputDelayMs,
      unread: this.#store.unread,
    });
    this.#registry = new LocalRegistry({
      state: this.#state,
      supervisor: createSupervisor(options, this.#state, {
        onChange: (listener) => this.#registry.onChange(listener),
        report: (id, result) => this.#registry.report(id, result),
      }),
      clock,
      logger,
      conditions: options.conditions,
      discardsOutput: config.discardCheckOutput,
      onRenamed: (former, id) => this.#moveFile(former, id),
    });
    this.#unread = new UnreadChecks({ ...options, ...this.#parts });
    this.#loopback = new LoopbackListeners({
      state: this.#state,
      conditions: options.conditions,
      // The loopback of a simulated machine is not that of the real one.
      dial: options.probeNetwork ? async () => 'unknown' : dialHere,
    });
    this.#antiEntropy = new AntiEntropy({
      ...options,
      onCatalog: (remote) => this.#unread.compare(remote),
      state: this.#state,
      timing,
      turns: options.turns ?? new TurnQueue(),
      agentToken: () => agentTokenOf(config),
      defaultToken: () => defaultTokenOf(config),
    });
    this.#registry.onChange(() => this.#antiEntropy.changed());
  }

  get #parts(): LoadOptions {
    return { ...this.#options, maker: this.#maker, registry: this.#registry, store: this.#store };
  }

  async start(): Promise<void> {
    await loadDefinitions(this.#parts);
    this.#unread.start();
    this.#antiEntropy.start();
    this.#armSweep();
  }

  async reload(config: ReloadedDefinitions): Promise<void> {
    // A change of `ports` takes effect at the next start.
    const { ports } = this.#options.config;
    await reloadDefinitions({ ...this.#parts, config: { ...config, ports } });
    this.#unread.refresh();
    this.#configured = config;
    const settings = { ...this.#options.config, nodeMeta: config.nodeMeta };
    this.#state.setNode(localNode(settings, this.#options.nodeId));
    this.#antiEntropy.changed();
  }

  async stop(): Promise<void> {
    this.#cancelSweep?.();
    this.#loopback.stop();
    this.#registry.stop();
    await this.#antiEntropy.stop();
    await this.#store.retry();
    await this.#store.close();
  }

  stopSyncing(): void {
    void this.#antiEntropy.stop();
  }

  isNodeTaken(): boolean {
    return this.#antiEntropy.isNodeTaken;
  }

  serverAppeared(): void {
    this.#antiEntropy.serverAppeared();
  }

  doubtSync(): void {
    this.#antiEntropy.doubtSync();
  }

  catalogRestored(): void {
    this.#antiEntropy.catalogRestored();
  }

  tokensChanged(): void {
    this.#antiEntropy.tokensChanged();
  }

  synced(): Promise<void> {
    return this.#antiEntropy.synced();
  }

  isCheckSynced(id: string): boolean {
    return this.#state.isCompared && !this.#state.outOfSync.checks.has(id);
  }

  tokenOf(serviceId: string): string | undefined {
    return this.#state.services.get(serviceId)?.token;
  }

  services(): ReadonlyAnyCaseMap<ServiceDefinition> {
    return this.#state.serviceViews;
  }

  checks(): ReadonlyAnyCaseMap<LocalCheck> {
    return this.#state.checkViews;
  }

  checksOf(serviceId: string): readonly LocalCheck[] {
    return this.#state.checkIdsOf(serviceId).flatMap((id) => this.checks().get(id) ?? []);
  }

  onChange(listener: () => void): () => void {
    return this.#registry.onChange(listener);
  }

  async registerService(registration: ServiceRegistration): Promise<void> {
    const { ports, advertiseAddress: nodeAddress } = this.#options.config;
    const wanted = withSidecar(registration, this.services(), { nodeAddress, ranges: [ports] });
    // Check all registrations before adding the first one, so that an invalid one does not leave a
    // half-finished change.
    const records = wanted.map((one) => this.#maker.ofService(one, 'api'));
    const problem =
      sidecarPortProblem(wanted[1]?.service, ports) ??
      records.find((record) => typeof record === 'string');
    if (problem !== undefined) throw new RequestError('INVALID', problem);
    const writes = records.flatMap((record) =>
      typeof record === 'string' ? [] : this.#put(record, registration.replaceExistingChecks),
    );
    await this.#kept(writes);
  }

  #put(records: ServiceRecords, replacesChecks: boolean): readonly Promise<void>[] {
    const { service } = records;
    const { id } = service.service;
    const checks = records.checks.map((check) => this.#registry.placed(check));
    const resumed = resumeStoredChecks(id, this.#parts);
    const gone = this.#registry.putService(service, checks, { replacesChecks });
    const waiting = checksWaitingFor(id, this.#configured, this.#maker);
    for (const check of waiting) this.#registry.refreshCheck(this.#registry.placed(check));
    const kept = this.#state.checkIdsOf(id).map((checkId): DefinitionKey => ['check', checkId]);
    return [
      ...resumed,
      ...checks.map(({ check }) => this.#saveCheck(check.checkId)),
      this.#store.saveService(service, kept),
      ...gone.map((checkId) => this.#store.removeCheck(checkId, kept)),
    ];
  }

  async deregisterService(id: string): Promise<void> {
    if (this.#store.unread.has('service', id)) this.#state.forgetUnread('service', id);
    else this.#demandService(id);
    await this.#removeService(id);
  }

  async setServiceMaintenance(id: string, request: MaintenanceRequest): Promise<void> {
    this.#demandService(id);
    await this.#setMaintenance(serviceMaintenanceCheckId(id), id, request);
  }

  async setNodeMaintenance(request: MaintenanceRequest): Promise<void> {
    await this.#setMaintenance(NODE_MAINTENANCE_CHECK_ID, '', request);
  }

  async registerCheck(check: CheckRegistration, token: string): Promise<void> {
    const record = this.#maker.ofCheck(check, token, 'api');
    if (typeof record === 'string') throw new RequestError('INVALID', record);
    const { serviceId } = record.check;
    if (serviceId !== '' && !this.#state.services.has(serviceId)) {
      throw new RequestError('NOT_FOUND', `ServiceID "${serviceId}" does not exist`);
    }
    const placed = this.#registry.placed(record);
    this.#registry.refreshCheck(placed);
    await this.#kept([this.#saveCheck(placed.check.checkId)]);
  }

  async deregisterCheck(id: string): Promise<void> {
    if (this.#store.unread.has('check', id)) this.#state.forgetUnread('check', id);
    else this.#demandCheck(id);
    this.#registry.removeCheck(id);
    await this.#kept([this.#store.removeCheck(id)]);
  }

  async updateTtl(id: string, { status, output, isNews }: TtlReport): Promise<void> {
    const { config } = this.#options;
    const { registration, check } = this.#demandCheck(id);
    // Clients answer this error by registering again, which is the cure.
    if (!isRunning(check)) throw unknownCheck(id);
    if (!isStatus(status)) throw new RequestError('INVALID', `Invalid check status: '${status}'`);
    const ttlMs = this.#registry.renewTtl(id);
    if (ttlMs === undefined) {
      throw new RequestError('INVALID', `CheckID "${id}" does not have associated TTL`);
    }
    const bytesMax = registration.outputBytesMax ?? config.checkOutputBytesMax;
    this.#registry.report(id, { status, output: headOf(output, bytesMax), isNews });
    await this.#kept([this.#store.renewCheck(this.#reported(id, ttlMs))]);
  }

  async #setMaintenance(
    checkId: string,
    serviceId: string,
    { isEnabled, reason, token }: MaintenanceRequest,
  ): Promise<void> {
    const holder = this.#state.checks.get(checkId)?.check;
    const known = holder?.serviceId === serviceId ? holder : undefined;
    if (isEnabled ? isRunning(known) : known === undefined) return;
    if (!isEnabled) {
      this.#registry.removeCheck(checkId);
      await this.#kept([this.#store.removeCheck(checkId)]);
      return;
    }
    const context = this.#maker.context(token, 'api');
    const record = maintenanceRecordOf({ serviceId, reason }, context);
    this.#registry.putCheck(record);
    await this.#kept([this.#saveCheck(checkId)]);
  }

  async #removeService(id: string): Promise<void> {
    const ids = [id, ...sidecarIdsOf(id, this.services())];
    const checkIds = ids.flatMap((each) => this.#registry.removeService(each));
    for (const { kind, id: checkId, serviceId } of this.#store.unread.files) {
      if (kind === 'check' && checkId !== undefined && serviceId === id) checkIds.push(checkId);
    }
    const services = ids.map((each): DefinitionKey => ['service', each]);
    await this.#kept([
      ...ids.map((each) => this.#store.removeService(each)),
      ...checkIds.map((checkId) => this.#store.removeCheck(checkId, services)),
    ]);
  }

  async #kept(writes: readonly Promise<void>[]): Promise<void> {
    // An unusable registration may just have been overwritten or removed.
    this.#unread.refresh();
    try {
      await Promise.all(writes);
    } catch (error) {
      this.#reportUnsaved();
      const detail = `in force, but will be lost at a restart: ${reasonOf(error)}`;
      throw new RequestError('INTERNAL', detail, { cause: error });
    }
  }

  #reportUnsaved(): void {
    const evidence = this.#store.failure();
    this.#options.conditions.replace('registration-unsaved', evidence ? [{ evidence }] : []);
  }

  /** Saves a check that was just registered, which restarts its TTL, if it has one. */
  #saveCheck(id: string): Promise<void> {
    const { registration, token, origin } = this.#demandCheck(id);
    const { ttlMs } = registration;
    return this.#store.saveCheck(
      ttlMs === undefined ? { registration, token, origin } : this.#reported(id, ttlMs),
    );
  }

  /** A TTL check whose TTL has just been restarted. */
  #reported(id: string, ttlMs: number): ReportedCheck {
    const { registration, token, origin, check } = this.#demandCheck(id);
    const expiresAtWallMs = this.#options.clock.wallMs() + ttlMs;
    const ttlState = { status: check.status, output: check.output, expiresAtWallMs };
    return { registration, token, origin, ttlState };
  }

  /** The store repeats a failed write. The checks of the configuration need no file. */
  #moveFile({ check, origin }: CheckRecord, id: string | undefined): void {
    if (origin === 'file') return;
    const saved = id === undefined ? undefined : this.#saveCheck(id);
    void Promise.allSettled([saved, this.#store.removeCheck(check.checkId)]);
  }

  #demandService(id: string): void {
    if (!this.#state.services.has(id)) throw unknownService(id);
  }

  #demandCheck(id: string): CheckRecord {
    const record = this.#state.checks.get(id);
    if (record === undefined) throw unknownCheck(id);
    return record;
  }

  #armSweep(): void {
    const { clock } = this.#options;
    this.#cancelSweep = clock.schedule(clock.nowMs() + SWEEP_INTERVAL_MS, () => {
      this.#sweep();
      void this.#loopback.look();
      void this.#store.retry().then(() => this.#reportUnsaved());
      this.#armSweep();
    });
  }

  #sweep(): void {
    const { logger, conditions } = this.#options;
    for (const { service } of this.services().values())
      conditions.clear('service-removed', service);
    for (const { serviceId, checkId } of this.#registry.overdueServices()) {
      const service = this.services().get(serviceId)?.service;
      const evidence = `${checkId} was critical for longer than deregister_critical_service_after`;
      if (service) conditions.raise('service-removed', { subject: service, service, evidence });
      logger.info('deregistering a service that has been critical for too long', {
        service: serviceId,
        check: checkId,
      });
      this.#removeService(serviceId).catch((error: unknown) => {
        logger.error('failed to forget a service', { service: serviceId, error });
      });
    }
  }
}
