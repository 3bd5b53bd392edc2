import { isNoSpace, nodeDisk } from '@konsul/runtime/internal';
import { recoverServer } from '../cluster/recover-server.js';
import type { AgentConfig } from '../config/agent-config.js';
import { changedKeys } from '../config/changed-keys.js';
import { nodeConfigHost } from '../config/config-host.js';
import type { DataDirectory } from '../config/data-directory.js';
import { foreignSecurity } from '../config/foreign-security.js';
import { AgentError } from '../errors.js';
import { resolveHost } from '../host.js';
import type { ClientIdentity } from '../own-certificate/client-certificate.js';
import type { CertifiedAgent } from '../own-certificate/closed-cluster-certificate.js';
import { systemCertificates } from '../own-certificate/system-certificates.js';
import { createAgentLogger } from '../telemetry/agent-logger.js';
import { AgentConditions } from '../telemetry/conditions.js';
import { runAgent } from './agent.js';
import type {
  Agent,
  AgentOptions,
  AgentRun,
  ConfigOrLoader,
  ReloadOptions,
  RunOptions,
} from './agent-options.js';
import { openOwnDirectory } from './own-directory.js';
import { watchUnloadedChanges } from './unloaded-changes.js';

/**
 * Builds an agent from its configuration and starts it.
 *
 * If a part fails to start, the parts that were already started are stopped, and the promise
 * rejects with an AgentError that names the failed part.
 *
 * Without a logger, the agent logs to standard error, with the configured level and format.
 */
export async function startAgent(
  config: AgentConfig,
  options: Partial<AgentOptions> = {},
): Promise<Agent> {
  const host = resolveHost(options.host);
  const logger =
    options.logger ??
    createAgentLogger({
      clock: host.clock,
      level: config.logLevel,
      isJson: config.logJson,
      write: (line) => void process.stderr.write(line),
    });
  const conditions = new AgentConditions({ clock: host.clock, logger });
  const agent = new LastingAgent({ ...options, logger, host, conditions });
  void agent.stopped.then(() => conditions.stop());
  await agent.begin(config).catch((error: unknown) => {
    conditions.stop();
    throw error;
  });
  return agent;
}

type LastingOptions = AgentOptions & Pick<RunOptions, 'host' | 'conditions'>;

/**
 * A stable handle for an agent. It stays valid while the inner agent is stopped and restarted,
 * which happens during a quorum recovery.
 */
class LastingAgent implements Agent {
  readonly stopped: Promise<number>;
  readonly #options: LastingOptions;
  #current: AgentRun | undefined;
  #certificates: ReturnType<typeof systemCertificates>;
  #recovering: Promise<void> | undefined;
  #certificate: ClientIdentity | undefined;
  #stopRenewing: () => void = () => undefined;
  #stopWatchingFiles: () => void = () => undefined;
  #reloaded: AgentConfig | undefined;
  /** The changed keys that the last reload could not apply. */
  #needRestart: readonly string[] = [];
  #isStopped = false;
  #finish: (exitCode: number) => void = () => undefined;

  constructor(options: LastingOptions) {
    this.#options = options;
    this.#certificates = systemCertificates(options.host, options.logger, options.conditions);
    this.stopped = new Promise((resolve) => {
      this.#finish = resolve;
    });
  }

  /** Starts the agent for the first time. */
  async begin(config: AgentConfig): Promise<void> {
    const foreign = foreignSecurity(config, nodeConfigHost, this.#options.host.clock.wallMs());
    if (foreign !== undefined) {
      const text = `${foreign}. Agents that have the old file will refuse this one`;
      this.#options.logger.warn(text);
    }
    if (config.isServer) await this.#certificates.prepare(config);
    await this.#run(config);
    const renewed = this.#renewed();
    const stops = [this.#certificate?.renew(renewed), await this.#certificates.renew(renewed)];
    this.#stopRenewing = () => {
      for (const stop of stops) stop?.();
    };
    const { host, conditions, loadChangedConfig } = this.#options;
    if (loadChangedConfig === undefined) return;
    this.#stopWatchingFiles = watchUnloadedChanges({
      clock: host.clock,
      conditions,
      loadChangedConfig,
      loaded: () => (this.#reloaded ?? config).settings,
    });
    void this.stopped.then(this.#stopWatchingFiles);
  }

  async #run(config: AgentConfig): Promise<void> {
    const { host, logger, conditions } = this.#options;
    const { disk, rng, clock } = host;
    const directory = await openOwnDirectory(config, { disk, rng, logger }, { clock, conditions });
    try {
      if (!config.isServer) await this.#prepareClient(config, directory);
    } catch (error) {
      await directory?.release();
      throw error;
    }
    await this.#runIn(config, directory);
  }

  /** Prepares a client's certificate, which must not be written without the directory's lock. */
  async #prepareClient(config: AgentConfig, directory: DataDirectory | undefined): Promise<void> {
    const { host, logger, conditions } = this.#options;
    // TLS reads the machine's files, whichever disk the host has.
    const disk = directory?.writes?.guard(nodeDisk);
    this.#certificates = systemCertificates(host, logger, conditions, disk);
    try {
      await this.#certificates.prepare(config);
      this.#certificate = await this.#certificates.ofClient(config);
    } catch (cause) {
      if (!isNoSpace(cause)) throw cause;
      const detail = `data_dir "${directory?.path}" has no space for a new certificate or root, without which this agent cannot start; free space on its disk`;
      throw new AgentError('DATA_DIRECTORY', detail, { cause });
    }
  }

  async #runIn(config: AgentConfig, dataDirectory: DataDirectory | undefined): Promise<void> {
    const { onPhase = () => undefined } = this.#options;
    this.#current = await runAgent(config, {
      ...this.#options,
      dataDirectory,
      certificate: this.#certificate,
      reloadAnew: async (options) => {
        await this.reload(this.#options.loadConfig ?? this.config, options);
        return this.#needRestart;
      },
      // During a quorum recovery, report `reloading` instead of `stopping`: only the inner agent
      // stops, and the process keeps running.
      onPhase: (phase) =>
        onPhase(phase === 'stopping' && this.#recovering !== undefined ? 'reloading' : phase),
      recover: () => {
        this.#recovering ??= this.#recover().finally(() => {
          this.#recovering = undefined;
        });
      },
    });
    void this.#current.stopped.then(this.#finish);
  }

  get nodeId(): string {
    return this.#running.nodeId;
  }

  get isGossipEncrypted(): boolean {
    return this.#running.isGossipEncrypted;
  }

  get config(): AgentConfig {
    return this.#running.config;
  }

  get requester(): Agent['requester'] {
    return this.#running.requester;
  }

  async leave(): Promise<void> {
    this.#end();
    await this.#recovering;
    await this.#running.leave();
  }

  async stop(): Promise<void> {
    this.#end();
    await this.#recovering;
    await this.#running.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async reload(config: ConfigOrLoader, options?: ReloadOptions): Promise<void> {
    const { conditions } = this.#options;
    try {
      await this.#reload(typeof config === 'function' ? await config() : config, options);
      conditions.clear('reload-failed');
    } catch (error) {
      // The error can quote the configuration, which holds secrets.
      const evidence = '"konsul reload" on that machine prints the reason';
      conditions.raise('reload-failed', { evidence });
      throw error;
    }
  }

  async #reload(config: AgentConfig, { isForced = false }: ReloadOptions = {}): Promise<void> {
    await this.#recovering;
    if (!isForced) await this.#certificates.refuseForeign(config, this.#running);
    await this.#certificates.prepare(config);
    await this.#certificate?.prepare?.(config);
    await this.#running.reload(config);
    this.#certificate?.reloaded?.();
    // The settings in force say nothing about the files.
    if (config === this.config) return;
    this.#reloaded = config;
    const { conditions } = this.#options;
    const changed = changedKeys(this.config.settings, config.settings, this.#running.keyring);
    this.#needRestart = changed.needRestart;
    const evidence = changed.needRestart.join(', ');
    conditions.replace('restart-needed', evidence === '' ? [] : [{ evidence }]);
    conditions.replace('reload-needed', []);
  }

  /**
   * Wraps the running agent for the code that renews certificates. Its `reload` only applies the
   * new certificates, since a renewal changes no configuration file.
   */
  #renewed(): CertifiedAgent {
    const running = (): AgentRun => this.#running;
    return {
      get config() {
        return running().config;
      },
      get requester() {
        return running().requester;
      },
      reload: async (config) => {
        await this.#recovering;
        await running().reload(config);
      },
    };
  }

  #end(): void {
    this.#isStopped = true;
    this.#stopRenewing();
    this.#stopWatchingFiles();
    this.#options.conditions.stop();
  }

  get #running(): AgentRun {
    if (this.#current === undefined) throw new Error('the agent was never started');
    return this.#current;
  }

  /**
   * Makes this server the only member of its Raft group, then starts the agent again. If that
   * fails, starts the agent unchanged.
   */
  async #recover(): Promise<void> {
    const { logger, host } = this.#options;
    const config = { ...this.#running.config };
    if (this.#isStopped) return;
    logger.warn('this server is stopped, to continue as the only one of its datacenter');
    await this.#running.stop();
    this.#options.conditions.reset();
    try {
      const { lastIndex, uncertainCount } = await recoverServer(config, host);
      logger.warn('this server is the only one of its datacenter', { lastIndex, uncertainCount });
    } catch (error) {
      logger.error('the server was not recovered, and nothing was changed', { error });
    }
    if (this.#isStopped) return;
    try {
      await this.#run(config);
    } catch (error) {
      logger.error('the agent does not start again; exiting', { error });
      this.#finish(1);
    }
  }
}
