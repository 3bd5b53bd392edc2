import {
  Cancellation,
  createEventHub,
  disposable,
  type EventHub,
  HubSource,
  realTimers,
} from '@konsul/runtime/internal';
import { systemLookup } from '@konsul/swim/internal';
import type {
  Cluster,
  ClusterEvents,
  ClusterMember,
  ClusterOptions,
  ClusterStatus,
} from '../cluster.js';
import type { Member } from '../core/member.js';
import { ClusterError, closedError, isClusterError, reasonOf } from '../errors.js';
import type { GivenReplicateOptions } from '../group.js';
import { AddressCheck, type AddressCheckParts } from '../node/address-check.js';
import { Calls } from '../node/calls.js';
import { Codec } from '../node/codec.js';
import { Discovery, type DiscoveryParts } from '../node/discovery.js';
import { type Host, hostOf } from '../node/host.js';
import { Links } from '../node/links.js';
import { Membership } from '../node/membership.js';
import { chooseOwnAddress } from '../node/own-address.js';
import { PeerResolver } from '../node/peer-resolver.js';
import { openPort, type Port } from '../node/port.js';
import { serveStatus } from '../node/status-service.js';
import { credentialsOf } from '../node/tls.js';
import { Topics } from '../node/topics.js';
import { abortedError, Changes } from '../node/waiting.js';
import { optionWarnings } from '../option-warnings.js';
import { checked, checkedClusterOptions, DEFAULT_PORT, peersOf, WAIT_RULES } from '../options.js';
import type { Schema } from '../schema.js';
import type { WaitOptions } from '../wait-options.js';
import { Groups } from './groups.js';

/** Gossip has given up a dead member by then, and a restarted one is back. */
const FAULT_GRACE_MS = 15_000;
const READY_POLL_MS = 50;

/**
 * Makes this process a member of a cluster. It resolves once the peers have been asked, whether any
 * has answered or not, and goes on looking for members in the background. On a machine with several
 * addresses it first waits some seconds for `peers` to resolve, unless `host` or `advertise` names one.
 *
 * @example
 * ```ts
 * await using cluster = await startCluster({ name: 'shop', peers: 'shop.internal', secret });
 * cluster.topic('stale').publish('prices');
 * ```
 * @throws ClusterError INVALID_CONFIG, PORT_UNAVAILABLE, WRONG_SECRET, INVALID_CERTIFICATE
 */
export function startCluster(options: ClusterOptions): Promise<Cluster> {
  return startMember(options);
}

interface MemberKind {
  /** It has no peers and a random port, so no other member comes. */
  readonly isPrivate: boolean;
  /** It runs no program, and only holds the store. */
  readonly isStoreOnly: boolean;
}

export async function startMember(
  given: ClusterOptions,
  { isPrivate = false, isStoreOnly = false }: Partial<MemberKind> = {},
): Promise<Cluster> {
  const options = checkedClusterOptions(given);
  const { name: clusterName, network, lookup = systemLookup } = options;
  let member: RunningMember | undefined;
  const host = hostOf(options, (address) => member?.faultGraceMs(address) ?? 0);
  const firstPort = Number(options.port ?? DEFAULT_PORT);
  const peers = peersOf(options, firstPort);
  const tls = credentialsOf(options);
  if (!isPrivate) for (const warning of optionWarnings(options)) host.logger.warn(warning);
  const resolver = new PeerResolver(peers, lookup, host.clock);
  // No port is open yet, and the clock's timers would let the process end while it waits for a name.
  const hold = network === undefined ? realTimers.setInterval(() => undefined, 60_000) : undefined;
  const choosing = chooseOwnAddress(options, resolver, host.clock);
  const { viewMachine, ...address } = await choosing.finally(
    () => hold && realTimers.clearInterval(hold),
  );
  const port = await openPort({ ...address, clusterName, firstPort, tls, network, host });
  member = new RunningMember(
    { resolver, firstPort, viewMachine, port, host, isPrivate, isStoreOnly },
    options,
  );
  await member.start();
  host.logger.info('this member has started', { cluster: clusterName, member: member.api.name });
  return member.api;
}

/** Puts the parts of a member together, and ends them in the right order. */
class RunningMember {
  readonly api: Cluster;
  readonly #port: Port;
  readonly #host: Host;
  readonly #events: EventHub<ClusterEvents>;
  readonly #membership: Membership;
  readonly #discovery: Discovery;
  readonly #addressCheck: AddressCheck;
  readonly #links: Links;
  readonly #groups: Groups;
  readonly #calls: Calls;
  readonly #topics: Topics;
  readonly #changes: Changes;
  readonly #closing = new Cancellation();
  #wasReadyAtClose = false;
  #fault: string | undefined;
  #closed: Promise<void> | undefined;

  constructor(
    parts: Pick<DiscoveryParts, 'resolver' | 'firstPort' | 'port' | 'host'> &
      Pick<AddressCheckParts, 'viewMachine'> &
      MemberKind,
    { methods = [], codec: name }: ClusterOptions,
  ) {
    const { port, host } = parts;
    const codec = new Codec({
      name,
      members: () => membership.all(),
      voterNames: () => this.#groups.status('state')?.voters ?? [],
      logger: host.logger,
    });
    const traits = { isTyped: codec.isTyped, isStoreOnly: parts.isStoreOnly };
    const membership: Membership = new Membership(port, host, traits, this.#onFault);
    const links = new Links(port, membership, host);
    this.#port = port;
    this.#host = host;
    this.#events = createEventHub<ClusterEvents>(host.logger, {
      'member-joined': true,
      'member-left': true,
      'member-failed': true,
      fault: true,
    });
    this.#membership = membership;
    this.#links = links;
    this.#addressCheck = new AddressCheck({
      ...parts,
      membership,
      links,
      onProblem: () => this.#topics.reportUnreached(),
      onFault: this.#onFault,
    });
    this.#closing.addEventListener('abort', () => this.#addressCheck.stop());
    this.#discovery = new Discovery({
      ...parts,
      membership,
      hasWrongAddress: () => this.#addressCheck.problem !== undefined,
      onMet: (place, memberName) => this.#addressCheck.onMet(place, memberName),
    });
    this.#calls = new Calls({ methods, links, membership, codec, host });
    this.#topics = new Topics({ port, links, membership, codec, host, onFault: this.#onFault });
    this.#groups = new Groups({
      port,
      membership,
      links,
      codec,
      host,
      closing: this.#closing,
      silentPeers: () => this.#discovery.silentPeers(),
      isPrivate: parts.isPrivate,
      onFault: this.#onFault,
      rethrow: this.#throwWhenClosed,
    });
    this.#changes = new Changes(host.clock, READY_POLL_MS);
    serveStatus({
      links,
      membership,
      place: host.place,
      clock: host.clock,
      wake: () => this.#groups.wake(),
      clusterStatus: () => this.#status(),
      groupStatus: (kind) => this.#groups.status(kind),
    });
    membership.onChange((changes) => {
      for (const { type, member } of changes) {
        if (member.name === membership.name) continue;
        const level = type === 'failed' && !this.#closing.aborted ? 'warn' : 'info';
        host.logger[level](`a member has ${type}`, { member: member.name });
        this.#events.emit(`member-${type}`, shown(member));
      }
    });
    this.api = this.#createApi();
  }

  async start(): Promise<void> {
    try {
      await this.#membership.start();
      await this.#discovery.start();
      await this.#addressCheck.start();
    } catch (error) {
      await this.#stop();
      throw error;
    }
    this.#host.clock.defer(() => this.#calls.open());
  }

  /** A member that dies or restarts has a line of its own, so its links need none. */
  faultGraceMs(address: string | undefined): number {
    if (this.#closing.aborted || address === undefined) return Infinity;
    const member = this.#membership.member(address);
    if (member === undefined) return 0;
    return member.status === 'alive' ? FAULT_GRACE_MS : Infinity;
  }

  #createApi(): Cluster {
    const calls = this.#calls;
    return disposable<Omit<Cluster, keyof AsyncDisposable>>({
      ...new HubSource<ClusterEvents>(this.#events),
      name: this.#membership.name,
      members: () => this.#membership.living().map(shown),
      owner: (key) => shown(calls.owner(key)),
      call: (member, method, request, options) => calls.call(member, method, request, options),
      callOwner: (key, method, request, options) => calls.callOwner(key, method, request, options),
      callAll: (method, request, options) => calls.callAll(method, request, options),
      // The parts below take any value, and check it against the schema that gives these types.
      topic: ((name: string, schema: Schema) =>
        this.#topics.topic(name, schema)) as Cluster['topic'],
      replicate: ((options: GivenReplicateOptions<Schema, unknown, unknown>) =>
        this.#groups.replicate(options).catch(this.#throwWhenClosed)) as Cluster['replicate'],
      openStore: (options) => this.#groups.openStore(options).catch(this.#throwWhenClosed),
      ready: (options) => this.#ready(options).catch(this.#throwWhenClosed),
      status: () => this.#status(),
      canStop: () => this.#groups.wake().then(() => this.#groups.canStop),
      close: () => {
        this.#closed ??= this.#close();
        return this.#closed;
      },
    });
  }

  readonly #onFault = (error: unknown): void => {
    this.#fault ??= `a part of this member has stopped: ${reasonOf(error)}`;
    this.#host.logger.error('a part of this member has stopped; restart the process', { error });
    this.#events.emit('fault', error);
  };

  /** A program may end at this error, so it comes only when everything has been handed over. */
  readonly #throwWhenClosed = async (error: unknown): Promise<never> => {
    if (isClusterError(error, 'CLOSED')) await this.#closed;
    throw error;
  };

  #status(): ClusterStatus {
    const groups = this.#groups;
    // A wrong address is the cause of whatever the group reports.
    const cutOff = this.#closing.aborted ? closedError().detail : this.#addressCheck.problem;
    const obstacle = cutOff ?? this.#fault ?? groups.obstacle;
    const problem = cutOff ?? groups.problem ?? obstacle;
    return {
      isReady: obstacle === undefined,
      canStop: groups.canStop,
      problem,
      memberCount: this.#membership.living().length,
    };
  }

  async #ready(options: WaitOptions | undefined): Promise<void> {
    const { signal, timeoutMs = Number.POSITIVE_INFINITY } = checked(options, WAIT_RULES);
    // A handler may ask while `close` waits for it.
    if (this.#closing.aborted && this.#wasReadyAtClose && !this.#calls.isDrained) return;
    const isDone = (): boolean =>
      this.#status().isReady ||
      this.#closing.aborted ||
      this.#fault !== undefined ||
      signal?.aborted === true;
    await this.#changes.until(isDone, timeoutMs);
    const { isReady, problem } = this.#status();
    if (isReady) return;
    if (this.#closing.aborted) throw closedError();
    if (this.#fault !== undefined) throw new ClusterError('STOPPED', this.#fault);
    if (signal?.aborted === true) throw abortedError(signal);
    throw new ClusterError('TIMEOUT', `this member is not ready after ${timeoutMs} ms: ${problem}`);
  }

  async #close(): Promise<void> {
    this.#wasReadyAtClose = this.#status().isReady;
    this.#closing.abort();
    this.#discovery.stop();
    const steps = [
      () => this.#groups.beginClosing(),
      // The keys move first, so that callers do not wait for the handlers that still run here.
      () => this.#membership.leave(),
      () => this.#calls.drain(),
      () => this.#groups.close(),
      () => this.#topics.close(),
      () => this.#links.close(),
      () => this.#stop(),
    ];
    for (const step of steps) {
      try {
        await step();
      } catch (error) {
        this.#host.logger.warn('a step of closing has failed', { error });
      }
    }
  }

  async #stop(): Promise<void> {
    this.#discovery.stop();
    this.#calls.close();
    this.#topics.stop();
    await this.#membership.stop();
    await this.#port.close();
  }
}

function shown({ name, host, port, run }: Member): ClusterMember {
  return { name, host, port, run };
}
