import type { FederationRouter } from '@konsul/federation-router';
import type { ConnectionPool, TlsCredentials } from '@konsul/rpc';
import { randomUuid, turnsOf } from '@konsul/runtime/internal';
import type { AgentContext } from '../cluster/agent-context.js';
import { startBeat } from '../cluster/beat.js';
import { Client } from '../cluster/client.js';
import { openKeyrings } from '../cluster/gossip/keyrings.js';
import { cacheShareOf } from '../cluster/heap/heap-rule.js';
import { joinPools } from '../cluster/join-pools.js';
import { createRouter } from '../cluster/router.js';
import { Server } from '../cluster/server.js';
import { silentAddresses } from '../cluster/silent-addresses.js';
import type { AgentConfig } from '../config/agent-config.js';
import type { GivenTokens } from '../config/own-tokens.js';
import { dialsWithTls, loadServerCredentials } from '../config/tls-material.js';
import { PersistedTokens } from '../control/agent-tokens.js';
import { createLiveConfig } from '../control/live-config.js';
import { leaveInTime, stopInSteps } from '../control/stop-steps.js';
import { AgentError, isAgentError } from '../errors.js';
import { isolationServer } from '../features/links/isolation/server/isolation-server.js';
import { ServedLeaves } from '../features/mesh/authority/leaves/served-leaves.js';
import { Prober } from '../features/operations/explain/server/prober.js';
import { FarServers } from '../features/operations/operator/server/far-servers.js';
import { pingServer } from '../features/operations/operator/server/ping.js';
import { createLocalServices } from '../machine/local-services.js';
import type { LocalServicesRuntime } from '../machine/local-services-options.js';
import type { OwnProxies } from '../machine/proxies/own-proxies.js';
import { SidecarStates } from '../machine/proxies/sidecar-states.js';
import { RequestError } from '../request/request-error.js';
import { createDnsListeners, type DnsListeners } from '../surfaces/dns/dns-listeners.js';
import { createHttpListeners, type HttpListeners } from '../surfaces/http/http-listeners.js';
import type { XdsListeners } from '../surfaces/xds/xds-listeners.js';
import { raisingLimits } from '../telemetry/condition-metrics.js';
import { startTelemetry } from '../telemetry/start-telemetry.js';
import type { Watches } from '../watch/watches.js';
import { createAgentAuthorizer } from './agent-authorizers.js';
import { takeLastSnapshot, watchFaults } from './agent-faults.js';
import type { AgentRun, ReloadOptions, RunOptions } from './agent-options.js';
import { type ProxyParts, reportSidecars, startOwnProxies } from './agent-proxies.js';
import {
  compareClocks,
  createAgentConnections,
  createAgentWatches,
  createRequestPath,
  createServer,
  reportOwnHealth,
  sendCoordinates,
  sizeLearner,
} from './agent-wiring.js';
import { createXdsListeners } from './agent-xds.js';
import { type AgentInsides, createLocalAgent } from './local-agent-wiring.js';
import { reloadAgent } from './reload-agent.js';
import { syncAtEvents } from './sync-at-events.js';

/**
 * Builds an agent from its configuration and starts it.
 *
 * If a part cannot be started, stops the parts before it again, and rejects with an AgentError that
 * names the part.
 */
export async function runAgent(config: AgentConfig, options: RunOptions): Promise<AgentRun> {
  const { logger, host, dataDirectory } = options;
  const { clock, rng, network } = host;
  const disk = dataDirectory?.disk ?? host.disk;
  for (const warning of dataDirectory?.warnings ?? []) logger.warn(warning);
  const nodeId = dataDirectory?.nodeId ?? config.nodeId ?? randomUuid(rng);
  startBeat(clock, nodeId);
  const live = createLiveConfig(config);
  const given = (): GivenTokens | undefined => options.certificate?.tokens;
  const tokens = new PersistedTokens({ config: live, dataDirectory, logger, given });
  await tokens.load();
  const giveUp = async (error: unknown): Promise<never> => {
    await dataDirectory?.release();
    throw error;
  };
  const keyrings = await openKeyrings({ config, dataDirectory, logger }).catch(giveUp);
  const telemetry = await startTelemetry(config, { nodeId, logger, clock }).catch(giveUp);
  const context: AgentContext = {
    config: live.view,
    nodeId,
    keyrings,
    clock,
    rng,
    disk,
    network,
    probeNetwork: host.probeNetwork,
    logger,
    metrics: raisingLimits(telemetry.metrics, options.conditions),
    conditions: options.conditions,
    tracer: telemetry.tracer,
    turns: turnsOf(clock),
    offload: host.offload,
    heap: host.heap,
    hasAddress: host.hasAddress,
    heapLimitBytes: host.heap?.limitBytes ?? host.heapLimitBytes,
    cacheShare: config.isServer ? host.heap && cacheShareOf(host.heap.limitBytes) : undefined,
  };
  const running = new RunningAgent(context, { ...options, live, tokens, telemetry });
  try {
    await running.start(loadServerCredentials(config));
    return running;
  } catch (error) {
    await running.stop();
    if (isAgentError(error)) throw error;
    const reason = error instanceof Error ? error.message : String(error);
    throw new AgentError('START_FAILED', `the agent cannot start: ${reason}`, { cause: error });
  }
}

class RunningAgent implements AgentRun {
  readonly nodeId: string;
  readonly isGossipEncrypted: boolean;
  readonly keyring: AgentRun['keyring'];
  readonly config: AgentConfig;
  readonly stopped: Promise<number>;
  readonly #context: AgentContext;
  readonly #options: AgentInsides;
  readonly #reloadListeners: (() => void)[] = [];
  readonly #onReloaded = (listener: () => void): void => void this.#reloadListeners.push(listener);
  readonly #cancellations: (() => void)[] = [];
  /** Functions that end the drain time after a leave early. */
  readonly #drainEnds: (() => void)[] = [];
  #parts: Partial<Parts> = {};
  #tls: TlsCredentials | undefined;
  requester: AgentRun['requester'];
  #isReady = false;
  #reloading: Promise<void> = Promise.resolve();
  #stopping: Promise<void> | undefined;
  #finish: (exitCode: number) => void = () => undefined;

  constructor(context: AgentContext, options: AgentInsides) {
    this.#context = context;
    this.#options = options;
    this.config = context.config;
    this.nodeId = context.nodeId;
    this.keyring = context.keyrings.lan.keyring;
    this.isGossipEncrypted = this.keyring !== undefined;
    this.stopped = new Promise((resolve) => {
      this.#finish = resolve;
    });
  }

  async start(tls: TlsCredentials | undefined): Promise<void> {
    this.#tls = tls;
    const { config, clock, logger } = this.#context;
    const { dataDirectory, certificate } = this.#options;
    const connections = createAgentConnections(this.#context, tls, () => this.#parts.member);
    const usesTls = dialsWithTls(config);
    const pings = { usesTls, onSize: sizeLearner(config, () => this.#parts.member) };
    const router = createRouter(this.#context, (server) => pingServer(connections, server, pings));
    this.#parts = { connections, router };
    const member = config.isServer
      ? createServer({ context: this.#context, connections, router, tls, dataDirectory })
      : new Client(this.#context, router, new FarServers({ ...this.#context, router }));
    this.#parts = { ...this.#parts, member };
    const admission = certificate?.admission;
    const transport = { connections, router, member, usesTls, admission };
    const requests = createRequestPath(this.#context, transport);
    this.#cancellations.push(() => requests.stop());
    const cluster = { context: this.#context, router, lan: member.lan };
    const requester = certificate?.connect(cluster, requests) ?? requests;
    this.requester = requester;
    const authorizer = createAgentAuthorizer(this.#context, { member, requester });
    const local = createLocalServices({
      ...this.#context,
      nodeId: this.nodeId,
      requester,
      authorizer,
      machineToken: () => certificate?.tokens?.machine ?? '',
      probeNetwork: this.#options.host.probeNetwork,
      clusterSize: () => member.datacenterSize,
      ...(dataDirectory === undefined ? {} : { dataDirectory }),
    });
    const servedLeaves = new ServedLeaves();
    const sidecars = new SidecarStates({ local, clock, logger, dataDirectory });
    const wan = member instanceof Server ? member.wan : undefined;
    const shown = createLocalAgent(this.#context, this.#options, {
      member,
      router,
      local,
      requester,
      authorizer,
      servedLeaves,
      sidecars,
      prober: new Prober({ ...transport, context: this.#context, lan: member.lan, wan }),
      enrolmentRefusal: () => certificate?.refusal,
      leave: () => this.#leaveOnRequest(member),
      reload: (options) => this.#reloadAnew(options),
    });
    const http = createHttpListeners({ config, requester, local: shown, context: this.#context });
    this.#parts = { ...this.#parts, http };
    // A server that was already part of a cluster may need seconds to load its state. Start HTTP
    // early in that case, to tell callers that the agent is starting.
    const loading = member instanceof Server && dataDirectory?.clusterId ? member.group : undefined;
    if (loading !== undefined)
      await http.start(() => `the agent is starting: ${loading.progress()}`);
    await member.start(requests);
    this.#parts = { ...this.#parts, local, sidecars };
    await local.start();
    await sidecars.start();
    const health = { member, requester, local, servedLeaves, dataDirectory, certificate };
    this.#cancellations.push(
      ...reportOwnHealth(this.#context, { ...health, onReloaded: this.#onReloaded }),
      sendCoordinates(this.#context, { member, requester, local }),
      compareClocks(this.#context, transport),
      reportSidecars(this.#context, { member, requester, sidecars }),
    );
    syncAtEvents(member.lan, local);
    certificate?.onRightsChanged?.(() => local.doubtSync());
    if (member instanceof Server) await member.group.replayed();
    await http.start();
    await this.#startServing({ requester, shown, local }, sidecars);
    this.#joinPools(member);
    watchFaults(member, dataDirectory, (event, error) => this.#onFault(event, error));
    dataDirectory?.writes?.started();
  }

  /** Starts the parts that serve the programs of this machine, besides HTTP. */
  async #startServing(
    { requester, shown, local }: ProxyParts,
    sidecars: SidecarStates,
  ): Promise<void> {
    const { config } = this.#context;
    const { dataDirectory, certificate } = this.#options;
    const isRefused = (): boolean => certificate?.refusal !== undefined;
    const context = this.#context;
    const dns = createDnsListeners({ config, requester, dataDirectory, isRefused, context });
    this.#onReloaded(() => dns.reloaded());
    this.#parts = { ...this.#parts, dns };
    await dns.start();
    const watches = createAgentWatches(this.#context, { requester, local: shown });
    const proxies = startOwnProxies(this.#context, { requester, shown, local });
    this.#parts = { ...this.#parts, watches, proxies };
    watches.run(config.watches);
    const xds = await createXdsListeners(this.#context, { requester, shown }, sidecars);
    this.#parts = { ...this.#parts, xds };
    await xds?.start();
  }

  async leave(): Promise<void> {
    const { member } = this.#parts;
    if (member === undefined) return await this.stop();
    await this.#leaveCluster(member);
    await this.stop();
  }

  /**
   * Leaves the gossip pools because of a request over HTTP, and then stops the agent with exit code
   * 0.
   */
  async #leaveOnRequest(member: Server | Client): Promise<void> {
    await this.#leaveCluster(member);
    // Defer the stop, so that the HTTP caller gets its answer before the port closes.
    this.#context.clock.defer(() => void this.#end(0));
  }

  /**
   * Leaves the gossip pools. A server then keeps answering for `leave_drain_time`, because other
   * agents call it until they hear that it has left. Stopping the agent ends this wait.
   */
  async #leaveCluster(member: Server | Client): Promise<void> {
    for (const cancel of this.#cancellations) cancel();
    this.#parts.local?.stopSyncing();
    // The leave of a clone would be taken for that of the original, and remove its node.
    if (this.#parts.local?.isNodeTaken() || this.#options.certificate?.isNameRefused) return;
    await leaveInTime(() => member.leave(), this.#context);
    if (!(member instanceof Server) || this.#stopping !== undefined) return;
    const { clock, config, logger } = this.#context;
    const drainMs = config.performance.leaveDrainTimeMs;
    logger.info('draining requests before stopping', { drainMs });
    await new Promise<void>((resolve) => {
      this.#drainEnds.push(clock.schedule(clock.nowMs() + drainMs, resolve), resolve);
    });
  }

  /** Runs reloads one after the other, so that the configuration of the last request wins. */
  reload(config: AgentConfig): Promise<void> {
    const reloading = this.#reloading.then(() => this.#takeOver(config));
    this.#reloading = reloading.catch(() => undefined);
    return reloading;
  }

  async #takeOver(config: AgentConfig): Promise<void> {
    const { live, tokens, logger, onPhase = () => undefined } = this.#options;
    const { local, http, xds, watches } = this.#parts;
    // Do not call `onPhase` until the agent has been ready once. Otherwise the end of a reload
    // would report `ready` before the agent has joined its pool.
    const report = this.#isReady ? onPhase : () => undefined;
    report('reloading');
    try {
      const { keyring } = this;
      const parts = { config: live, logger, local, http, xds, watches, keyring, tls: this.#tls };
      await reloadAgent(parts, tokens.over(config));
      this.#parts.proxies?.changed();
      if (this.#parts.member instanceof Server) this.#parts.member.reloaded();
      for (const listener of this.#reloadListeners) listener();
    } finally {
      report('ready');
    }
  }

  /**
   * Runs a reload that was requested over HTTP. Rejects if it fails, so that the caller gets the
   * error.
   */
  async #reloadAnew(options: ReloadOptions): Promise<readonly string[]> {
    try {
      return await this.#options.reloadAnew(options);
    } catch (error) {
      if (!isAgentError(error)) throw error;
      throw new RequestError('INTERNAL', error.detail, { cause: error });
    }
  }

  stop(): Promise<void> {
    if (this.#stopping === undefined) this.#options.onPhase?.('stopping');
    this.#stopping ??= this.#stopAll();
    return this.#stopping;
  }

  /**
   * Stops the parts in the opposite order of starting: first those that send requests, then those that
   * answer them.
   */
  async #stopAll(): Promise<void> {
    const { connections, router, member, local, http, dns, watches } = this.#parts;
    for (const cancel of [...this.#cancellations, ...this.#drainEnds]) cancel();
    // Drain the proxies first, since they need the other parts while they drain. They have their
    // own time limit.
    await this.#parts.proxies?.stop();
    const unfinished = await stopInSteps(
      [
        // Take the final Raft snapshot first, while the server still answers, so that it adds no
        // downtime.
        { name: 'snapshot', stop: () => takeLastSnapshot(member) },
        { name: 'sidecars', stop: () => this.#parts.sidecars?.stop() },
        { name: 'xDS', stop: () => this.#parts.xds?.stop() },
        { name: 'watches', stop: () => watches?.stop() },
        { name: 'DNS', stop: () => dns?.stop() },
        { name: 'HTTP API', stop: () => http?.stop() },
        { name: 'services and checks', stop: () => local?.stop() },
        { name: 'gossip and Raft', stop: () => member?.stop() },
        { name: 'router', stop: () => router?.stop() },
        { name: 'connections', stop: () => connections?.close() },
        { name: 'metrics and traces', stop: () => this.#options.telemetry.stop() },
      ],
      this.#context,
    );
    // Unlock the data directory only if all parts have stopped. Otherwise one may still write to
    // it, so the lock stays until the process ends.
    if (unfinished.length === 0) await this.#options.dataDirectory?.release();
  }

  /**
   * Joins the gossip pools. The agent is ready once it has joined the pool of its own datacenter,
   * since other datacenters may be unreachable for long.
   */
  #joinPools(member: Server | Client): void {
    const isolation = member instanceof Server ? member.use(isolationServer) : undefined;
    const joins = joinPools(this.#context, {
      lan: member.lan,
      wan: member instanceof Server ? member.wan : undefined,
      silentAddresses: member instanceof Server ? member.use(silentAddresses) : undefined,
      wanSignal: isolation?.signal,
      isWanHeld: () => isolation?.isUndecided(!this.#isReady) === true,
      onReady: () => {
        this.#isReady = true;
        if (this.#stopping === undefined) this.#options.onPhase?.('ready');
      },
      onExhausted: () => void this.#end(1),
    });
    this.#cancellations.push(...joins);
  }

  #onFault(event: string, error: unknown): void {
    this.#context.logger.error(`${event}; exiting`, { error });
    void this.#end(1);
  }

  async #end(exitCode: number): Promise<void> {
    await this.stop();
    this.#finish(exitCode);
  }
}

/** The parts of an agent in the order in which they were started. */
export interface Parts {
  readonly connections: ConnectionPool;
  readonly router: FederationRouter;
  readonly member: Server | Client;
  readonly local: LocalServicesRuntime;
  readonly http: HttpListeners;
  readonly dns: DnsListeners;
  readonly watches: Watches;
  readonly proxies: OwnProxies;
  readonly sidecars: SidecarStates;
  readonly xds: XdsListeners | undefined;
}
