import { planOfRegistration, type RegisteredProxy } from '@konsul/mesh/core/internal';
import type { Clock, Logger } from '@konsul/runtime';
import type { AgentConfig } from '../../config/agent-config.js';
import { isRunning } from '../../features/data/catalog/local-services.js';
import { CONNECT_PROXY } from '../../features/data/catalog/mesh.js';
import type { ServiceDefinition } from '../../features/data/catalog/model.js';
import { agentServiceView } from '../../features/data/catalog/service-view.js';
import { isSame } from '../../store/structural-equality.js';
import type { Conditions } from '../../telemetry/conditions.js';
import type { LocalServicesRuntime } from '../local-services-options.js';
import { OwnProxy, type ProxyOutcome, type Sidecar } from './own-proxy.js';

/**
 * The prefix for the id of the health check that reports why a proxy is not running. The proxy's id
 * follows it.
 */
const CHECK_PREFIX = '_proxy:';
/**
 * The TTL of the check that reports a proxy's problem. It must never expire; the check is removed
 * instead once the proxy runs.
 */
const CHECK_TTL_MS = 365 * 24 * 3_600_000;

export interface OwnProxiesOptions {
  /** The agent's configuration. It is read at each use, since a reload can change it. */
  readonly config: Pick<AgentConfig, 'connect' | 'datacenter'>;
  readonly local: Pick<
    LocalServicesRuntime,
    | 'services'
    | 'checks'
    | 'onChange'
    | 'tokenOf'
    | 'registerCheck'
    | 'deregisterCheck'
    | 'updateTtl'
  >;
  /**
   * Creates the proxy of a service. The proxy calls the agent with the token that `token` returns.
   */
  readonly createSidecar: (service: string, token: () => string, proxyId: string) => Sidecar;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly conditions?: Conditions;
}

interface Supervised {
  readonly definition: ServiceDefinition;
  /**
   * The supervised proxy. Undefined if the registration is invalid, so that no proxy was created.
   */
  readonly proxy: OwnProxy | undefined;
}

/** Runs the proxies that are registered with this agent, while `connect.run_proxies` is on. */
export class OwnProxies {
  readonly #options: OwnProxiesOptions;
  readonly #supervised = new Map<string, Supervised>();
  readonly #draining = new Set<Promise<void>>();
  /** The last problem that was logged, by the id of the proxy. */
  readonly #problems = new Map<string, string>();
  #stopListening = (): void => undefined;
  #isDue = false;
  #isStopped = false;

  constructor(options: OwnProxiesOptions) {
    this.#options = options;
  }

  start(): void {
    const { local } = this.#options;
    // Remove the checks that reported proxy problems before the restart. If a proxy still fails,
    // its check is added again at once.
    for (const { checkId, serviceId } of [...local.checks().values()])
      if (checkId === CHECK_PREFIX + serviceId) this.#showProblem(serviceId, undefined);
    this.#stopListening = local.onChange(() => {
      if (this.#options.config.connect.isRunningProxies) this.changed();
    });
    this.changed();
  }

  /**
   * Schedules a comparison of the running proxies with the registrations. It runs after this turn
   * of the event loop, so that a batch of changes is complete by then.
   */
  changed(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#options.clock.defer(() => {
      this.#isDue = false;
      if (!this.#isStopped) this.#reconcile();
    });
  }

  /**
   * Stops accepting connections. Resolves when the open connections have ended or their drain time
   * is over.
   */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#stopListening();
    for (const id of [...this.#supervised.keys()]) this.#end(id);
    await Promise.all(this.#draining);
  }

  #reconcile(): void {
    const { config, local } = this.#options;
    const all = config.connect.isRunningProxies ? [...local.services().values()] : [];
    const wanted = new Map(all.filter(isProxy).map((one) => [one.id, one]));
    // Stop obsolete proxies before starting new ones, which may need their ports.
    for (const [id, { definition }] of this.#supervised) {
      if (serviceOf(wanted.get(id)) === serviceOf(definition)) continue;
      this.#end(id);
      this.#showProblem(id, undefined);
    }
    for (const [id, definition] of wanted) {
      const known = this.#supervised.get(id);
      if (!isSame(known?.definition, definition)) this.#run(definition, known?.proxy);
    }
  }

  #run(definition: ServiceDefinition, running: OwnProxy | undefined): void {
    const { config, local, clock, createSidecar } = this.#options;
    const { id } = definition;
    const view = agentServiceView(definition, config.datacenter);
    const plan = planOfRegistration(view as unknown as RegisteredProxy);
    if (typeof plan === 'string') {
      // The registration is invalid. A running proxy keeps its previous configuration, so that the
      // mistake does not break any connection.
      this.#supervised.set(id, { definition, proxy: running });
      this.#onOutcome(id, { isRunning: running !== undefined, problem: plan });
      return;
    }
    // Remember the last token: a draining proxy still needs it after its registration is gone.
    let lastToken = '';
    const token = (): string => {
      lastToken = local.tokenOf(id) ?? lastToken;
      return lastToken;
    };
    const report = (outcome: ProxyOutcome): void => this.#onOutcome(id, outcome);
    const proxy =
      running ??
      new OwnProxy({ create: () => createSidecar(plan.service, token, id), clock, report });
    this.#supervised.set(id, { definition, proxy });
    proxy.follow(plan);
  }

  #end(id: string): void {
    const { config, logger } = this.#options;
    const { proxy } = this.#supervised.get(id) ?? {};
    this.#supervised.delete(id);
    this.#problems.delete(id);
    this.#options.conditions?.clear('proxy-incomplete', id);
    if (proxy === undefined) return;
    logger.info('proxy accepts no new connections', { proxy: id });
    const draining = proxy.end(config.connect.proxyDrainTimeMs).finally(() => {
      this.#draining.delete(draining);
    });
    this.#draining.add(draining);
  }

  #onOutcome(id: string, { isRunning, problem }: ProxyOutcome): void {
    const { logger, conditions } = this.#options;
    const service = this.#supervised.get(id)?.definition.proxy?.destinationServiceName;
    if (isRunning && problem !== undefined && service !== undefined)
      conditions?.raise('proxy-incomplete', { subject: id, service, evidence: problem });
    else conditions?.clear('proxy-incomplete', id);
    // Report a problem as a failing check only if the proxy is not running. A running proxy still
    // serves its service, even if one of its upstream ports could not be opened.
    this.#showProblem(id, isRunning ? undefined : problem);
    if (problem === undefined) {
      this.#problems.delete(id);
      logger.info('proxy runs as it is registered', { proxy: id });
    } else if (this.#problems.get(id) !== problem) {
      this.#problems.set(id, problem);
      const message = isRunning ? 'proxy cannot follow its registration' : 'proxy cannot start yet';
      logger.warn(message, { proxy: id, reason: problem });
    }
  }

  /**
   * Maintains a critical check that gives the reason while a proxy is not running. An undefined
   * `problem` removes the check.
   */
  #showProblem(serviceId: string, problem: string | undefined): void {
    const { local, logger } = this.#options;
    const id = CHECK_PREFIX + serviceId;
    const known = local.checks().get(id);
    const changes: Promise<void>[] = [];
    if (problem === undefined) {
      if (known !== undefined) changes.push(local.deregisterCheck(id));
    } else if (known?.output !== problem) {
      const check = { id, serviceId, name: 'Proxy started by the agent', ttlMs: CHECK_TTL_MS };
      const token = local.tokenOf(serviceId) ?? '';
      if (!isRunning(known)) changes.push(local.registerCheck(check, token));
      changes.push(local.updateTtl(id, { status: 'critical', output: problem, isNews: true }));
    }
    Promise.all(changes).catch((error: unknown) =>
      logger.warn('the check of a proxy was not updated', { proxy: serviceId, error }),
    );
  }
}

function isProxy({ kind }: ServiceDefinition): boolean {
  return kind === CONNECT_PROXY;
}

/**
 * The service whose certificate a proxy presents. If this service changes, the proxy has to be
 * replaced.
 */
function serviceOf(definition: ServiceDefinition | undefined): string | undefined {
  return definition?.proxy?.destinationServiceName;
}
