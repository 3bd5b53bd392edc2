import { availableParallelism, cpus } from 'node:os';
import {
  type Clock,
  createTcpTransport,
  type Endpoint,
  formatEndpoint,
} from '@konsul/runtime/internal';
import type { Keyring } from '@konsul/swim';
import type { SerfCodec } from '../../core/codec.js';
import type { Tags } from '../../core/messages.js';
import { SerfError } from '../../errors.js';
import type { IpcBackend } from '../../ipc/ipc-backend.js';
import type { IpcStats } from '../../ipc/ipc-response.js';
import { IpcServer } from '../../ipc/ipc-server.js';
import type { LogBook } from '../../ipc/log-book.js';
import { reasonOf } from '../../ipc/reason-of.js';
import { join, type OperationParts, runOperation, startQuery } from '../../ipc/serf-operations.js';
import { checkTagsSize } from '../../node/check-tags.js';
import { createSerf } from '../../node/serf-node.js';
import type { Serf } from '../../serf.js';
import { createSerfCodec } from '../../wire/serf-codec.js';
import { AgentEvents } from './agent-events.js';
import type { AgentHost } from './agent-host.js';
import type { AgentSettings } from './agent-settings.js';
import type { EventScript } from './event-script.js';
import { loadKeyring } from './keyring-file.js';
import { type AgentAddresses, resolveAddresses } from './resolve-addresses.js';
import { ScriptRunner } from './script-runner.js';
import { serfOptionsOf } from './serf-options.js';
import { loadTagsFile, saveTagsFile } from './tags-file.js';

/** Names that differ between Go and Node. */
const ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', ia32: '386' };
const SYSTEMS: Readonly<Record<string, string>> = { win32: 'windows', sunos: 'solaris' };

/**
 * Figures about the process, under the names of Serf's agent. In place of Go's goroutines, it counts the
 * resources that keep the event loop running.
 */
function runtimeStats(scripts: readonly EventScript[]): IpcStats {
  const handlers = scripts.map(({ filter, script }) => [`${filter.kind}:${filter.name}`, script]);
  return {
    runtime: {
      os: SYSTEMS[process.platform] ?? process.platform,
      arch: ARCHITECTURES[process.arch] ?? process.arch,
      version: `node${process.versions.node}`,
      max_procs: String(availableParallelism()),
      goroutines: String(process.getActiveResourcesInfo().length),
      cpu_count: String(cpus().length),
    },
    event_handlers: Object.fromEntries(handlers),
  };
}

/** The options of an agent. */
export interface SerfAgentOptions {
  readonly settings: AgentSettings;
  readonly host: AgentHost;
  readonly clock: Clock;
  readonly logBook: LogBook;
}

interface Prepared extends SerfAgentOptions {
  readonly addresses: AgentAddresses;
  readonly tags: Tags;
  readonly keyring: Keyring | undefined;
}

/** Exit code of an agent that stopped without being asked to. */
const EXIT_FAULT = 1;

/**
 * How long the agent waits for the event scripts that its own leave triggers. The whole leave must
 * end within three seconds.
 */
const FAREWELL_SCRIPTS_MS = 1_000;

/** A member of a Serf pool with a command port and event scripts. */
export class SerfAgent {
  readonly serf: Serf;
  /** Resolves when the agent has stopped, with the exit code of its process. */
  readonly stopped: Promise<number>;
  readonly #parts: Prepared;
  readonly #ipc: IpcServer;
  readonly #runner: ScriptRunner;
  readonly #codec: SerfCodec;
  #scripts: readonly EventScript[];
  /**
   * This member's tags after the last accepted change. Gossip may not have carried them to the
   * other members yet.
   */
  #tags: Tags;
  /** The promise of the latest change of tags. Never rejects. */
  #tagging: Promise<unknown> = Promise.resolve();
  #onStopped: (exitCode: number) => void = () => undefined;
  #stopping: Promise<void> | undefined;
  #cancelRetry: () => void = () => undefined;

  /**
   * Reads the files that the settings name, and resolves addresses.
   *
   * @throws SerfError INVALID_CONFIG.
   */
  static async prepare(options: SerfAgentOptions): Promise<SerfAgent> {
    const { settings, host } = options;
    const addresses = await resolveAddresses(settings, host);
    const keyring = await loadKeyring(settings, host);
    return new SerfAgent({ ...options, addresses, tags: await tagsOf(options), keyring });
  }

  private constructor(parts: Prepared) {
    const { settings, host, clock, logBook, addresses } = parts;
    this.#parts = parts;
    this.#scripts = settings.eventHandlers;
    this.#tags = parts.tags;
    this.stopped = new Promise((resolve) => {
      this.#onStopped = resolve;
    });
    this.serf = createSerf(serfOptionsOf(parts));
    this.#codec = createSerfCodec(settings.protocolVersion);
    const events = new AgentEvents(this.serf, logBook);
    const self = (): ReturnType<Serf['localMember']> => this.serf.localMember();
    this.#runner = new ScriptRunner({ host, clock, logBook, self });
    this.#runner.update(settings.eventHandlers);
    events.listen((event) => this.#runner.handle(event));
    this.#ipc = new IpcServer({
      transport: createTcpTransport(addresses.rpc),
      backend: this.#backend(events),
      logBook,
      clock,
      ...(settings.rpcAuthKey === undefined ? {} : { authKey: settings.rpcAuthKey }),
    });
    for (const end of ['name-lost', 'fault'] as const) {
      this.serf.on(end, () => this.#onSerfStopped());
    }
  }

  /** Whether gossip is encrypted. */
  get isEncrypted(): boolean {
    return (this.#parts.keyring?.size ?? 0) > 0;
  }

  /** Starts the member, then the command port. @returns the address of the command port. */
  async start(): Promise<Endpoint> {
    const { settings, logBook } = this.#parts;
    logBook.write('INFO', 'agent: Serf agent starting');
    await this.serf.start();
    const rpc = await this.#ipc.start();
    if (settings.rpcAuthKey === undefined && !/^(127\.|::1$)/.test(rpc.host)) {
      logBook.write('WARN', 'agent: other machines may give commands without a key; set rpc_auth');
    }
    return rpc;
  }

  /**
   * Joins the pool of these peers.
   * @returns the number of peers that were contacted.
   * @throws SerfError JOIN_FAILED when no peer accepts.
   */
  async join(peers: readonly string[]): Promise<number> {
    const { settings, logBook } = this.#parts;
    const { error, count } = await join(
      { serf: this.serf, logBook },
      peers,
      settings.isReplayingOnJoin,
    );
    if (error !== undefined) throw new SerfError('JOIN_FAILED', error);
    return count;
  }

  /**
   * Joins the `retryJoin` peers in the background, and retries until it succeeds. If
   * `retryCountMax` is above 0, stops the agent after that many failed retries.
   */
  retryJoin(): void {
    const { settings, logBook, clock } = this.#parts;
    const { retryJoin: peers, retryIntervalMs, retryCountMax } = settings;
    let attemptCount = 0;
    const attempt = async (): Promise<void> => {
      attemptCount += 1;
      logBook.write('INFO', `agent: Joining cluster...(replay: ${settings.isReplayingOnJoin})`);
      try {
        const count = await this.join(peers);
        logBook.write('INFO', `agent: Join completed. Synced with ${count} initial agents`);
        if (this.serf.memberCount === 1) void this.#joinOthers(peers);
      } catch (error) {
        if (this.#stopping !== undefined) return;
        if (retryCountMax > 0 && attemptCount > retryCountMax) {
          logBook.write('ERR', 'agent: maximum retry join attempts made, exiting');
          await this.stop(EXIT_FAULT);
          return;
        }
        const detail = `${reasonOf(error)}, retrying in ${retryIntervalMs / 1000}s`;
        logBook.write('WARN', `agent: Join failed: ${detail}`);
        this.#cancelRetry = clock.schedule(clock.nowMs() + retryIntervalMs, () => void attempt());
      }
    };
    if (peers.length > 0) void attempt();
  }

  /**
   * Keeps trying to join the other peers in the background. Used when only our own address answered
   * the first join.
   */
  async #joinOthers(peers: readonly string[]): Promise<void> {
    const { settings, logBook } = this.#parts;
    try {
      const count = await this.serf.retryJoin(peers, {
        intervalMs: settings.retryIntervalMs,
        ignoreOldEvents: !settings.isReplayingOnJoin,
      });
      if (count === 0) return;
      logBook.write('INFO', `agent: Join completed. Synced with ${count} further agents`);
    } catch (error) {
      logBook.write('DEBUG', `agent: no further agent was joined: ${reasonOf(error)}`);
    }
  }

  /** Leaves the pool, and gives the event scripts that the leave triggers time to finish. */
  async leave(): Promise<void> {
    this.#parts.logBook.write('INFO', 'agent: requesting graceful leave from Serf');
    await this.serf.leave();
    await this.#runner.eventsHandled(FAREWELL_SCRIPTS_MS);
  }

  /** Stops without telling the other members. Stopping twice is harmless. */
  stop(exitCode = 0): Promise<void> {
    this.#stopping ??= this.#stop(exitCode);
    return this.#stopping;
  }

  /** Checks whether `reload` can apply these settings. @throws SerfError TOO_LARGE. */
  check(settings: AgentSettings): void {
    checkTagsSize(plainTags(settings), this.#codec);
  }

  /**
   * Applies settings that `check` has accepted: replaces the event scripts, and also the member's
   * tags unless the agent uses a tags file.
   * @throws SerfError TIMEOUT, NOT_RUNNING.
   */
  async reload(settings: AgentSettings): Promise<void> {
    this.#scripts = settings.eventHandlers;
    this.#runner.update(settings.eventHandlers);
    const isOfFile = this.#parts.settings.tagsFile !== undefined;
    if (!isOfFile) await this.#changeTags(() => plainTags(settings));
  }

  /** The bound addresses and main settings, for the output at the start. */
  describe(rpc: Endpoint): readonly (readonly [string, string])[] {
    const { settings, addresses } = this.#parts;
    const { host, port } = this.serf.localMember().endpoint;
    const bind = { host: addresses.bind.host, port: addresses.bind.port || port };
    const { advertise } = addresses;
    return [
      ['Node name', `'${this.serf.config.swim.name}'`],
      ['Bind addr', `'${formatEndpoint(bind)}'`],
      ...(advertise === undefined
        ? []
        : [['Advertise addr', `'${formatEndpoint({ host, port })}'`] as const]),
      ['RPC addr', `'${formatEndpoint(rpc)}'`],
      ['Encrypted', String(this.isEncrypted)],
      ['Snapshot', String(settings.snapshotPath !== undefined)],
      ['Profile', settings.profile],
      ['Message Compression Enabled', String(settings.isCompressionEnabled)],
    ];
  }

  #backend(events: AgentEvents): IpcBackend {
    const parts: OperationParts = {
      serf: this.serf,
      logBook: this.#parts.logBook,
      agentStats: () => runtimeStats(this.#scripts),
      isEncrypted: () => this.isEncrypted,
      changeTags: (change) => this.#changeTags(change),
      leave: () => this.#leaveByCommand(),
    };
    return {
      run: (operation) => runOperation(parts, operation),
      query: (request) => startQuery(parts, request),
      onLeaveAnswered: () => void this.stop(),
      onEvent: (listener) => events.listen(listener),
    };
  }

  async #leaveByCommand(): Promise<void> {
    this.#parts.logBook.write('INFO', 'agent.ipc: Graceful leave triggered');
    await this.leave();
  }

  /**
   * Applies changes of tags one at a time. If the tags file cannot be written, the change is not
   * sent to the other members either.
   */
  async #changeTags(change: (tags: Tags) => Tags): Promise<void> {
    const { settings, host } = this.#parts;
    const accepting = this.#tagging.then(async () => {
      const tags = change(this.#tags);
      checkTagsSize(tags, this.#codec);
      if (settings.tagsFile !== undefined) await saveTagsFile(settings.tagsFile, tags, host);
      this.#tags = tags;
      // Wrap the promise in an object, so that this async function does not wait for it. The next
      // change can then begin before this one has spread.
      return { spreading: this.serf.setTags(tags) };
    });
    this.#tagging = accepting.catch(() => undefined);
    const { spreading } = await accepting;
    await spreading;
  }

  /**
   * Handles an unplanned stop of Serf, caused by a defect or by another member that has our name.
   * The exit code tells a supervisor that the stop was not intended.
   */
  #onSerfStopped(): void {
    if (this.#stopping !== undefined) return;
    const { logBook } = this.#parts;
    logBook.write('WARN', 'agent: Serf shutdown detected, quitting; the reason is told above');
    void this.stop(EXIT_FAULT);
  }

  async #stop(exitCode: number): Promise<void> {
    const { logBook } = this.#parts;
    logBook.write('INFO', 'agent: requesting serf shutdown');
    this.#cancelRetry();
    this.#runner.stop();
    await this.serf.stop().catch((error: unknown) => {
      logBook.write('ERR', `agent: serf shutdown failed: ${reasonOf(error)}`);
    });
    logBook.write('INFO', 'agent: shutdown complete');
    await this.#ipc.close();
    this.#onStopped(exitCode);
  }
}

/** The tags of the settings, including the one from the old setting `role`. */
function plainTags({ tags, role }: AgentSettings): Tags {
  return role === undefined || role === '' ? tags : { ...tags, role };
}

async function tagsOf({ settings, host, logBook }: SerfAgentOptions): Promise<Tags> {
  const tags = plainTags(settings);
  if (settings.tagsFile === undefined) return tags;
  if (Object.keys(tags).length > 0) {
    throw new SerfError('INVALID_CONFIG', 'Tags config not allowed while using tag files');
  }
  const persisted = await loadTagsFile(settings.tagsFile, host);
  if (persisted === undefined) return tags;
  const count = Object.keys(persisted).length;
  logBook.write('INFO', `agent: Restored ${count} tag(s) from ${settings.tagsFile}`);
  return persisted;
}
