import { isIP } from 'node:net';
import {
  Cancellation,
  type Endpoint,
  FaultLog,
  formatEndpoint,
  shuffle,
} from '@konsul/runtime/internal';
import {
  type Alias,
  type PeersView,
  placeBehind,
  placesToAsk,
  silentAddresses,
} from '../core/peer-addresses.js';
import { type ClusterError, reasonOf } from '../errors.js';
import type { Host } from './host.js';
import type { Membership } from './membership.js';
import { isLoopback } from './own-address.js';
import type { PeerResolver, ResolvedPeers } from './peer-resolver.js';
import type { Port } from './port.js';
import { tlsRefusalOf } from './tls-refusal.js';
import { sleep, within } from './waiting.js';

const ROUND_MS = 5_000;
/** Members that start together find each other sooner. */
const EARLY_ROUND_MS = 500;
const EARLY_ROUND_COUNT = 10;
/** Many NATs drop a dial to their own outer address, which must not delay the start for long. */
const OWN_DIAL_MS = 500;
const ADDRESS_COUNT_PER_ROUND = 32;
const FAILED_COUNT_PER_ROUND = 3;

export interface DiscoveryParts {
  readonly resolver: PeerResolver;
  readonly firstPort: number;
  readonly port: Port;
  readonly membership: Membership;
  readonly host: Host;
  /** If true, peers answer, and the log has named the reason why they are no members. */
  readonly hasWrongAddress: () => boolean;
  /** Called when another process of this cluster has answered at a place. */
  readonly onMet: (place: Endpoint, memberName: string) => void;
}

/** Looks for members for as long as this one runs, so that islands merge. */
export class Discovery {
  readonly #parts: DiscoveryParts;
  readonly #faults: FaultLog;
  readonly #stopping = new Cancellation();
  #hasMetOthers = false;
  #aliases = new Map<string, Alias>();
  #resolved: ResolvedPeers = { addresses: [], unresolved: [] };
  /** Joins run one by one, since the first usually makes the others needless. */
  #lastJoin: Promise<unknown> = Promise.resolve();

  constructor(parts: DiscoveryParts) {
    this.#parts = parts;
    this.#faults = new FaultLog(parts.host);
  }

  /** @throws ClusterError WRONG_SECRET, INVALID_CERTIFICATE when TLS fails with all members found. */
  async start(): Promise<void> {
    const [refusal] = await this.#round(this.#parts.resolver.latest, false);
    if (refusal !== undefined && this.#parts.membership.living().length === 1) throw refusal;
    void this.#run();
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** The entries of `peers` at which no living member is known. */
  silentPeers(): readonly string[] {
    const unresolved = this.#resolved.unresolved.map((name) => `${name} (it does not resolve)`);
    return [...unresolved, ...silentAddresses(this.#view()).map(formatEndpoint)];
  }

  async #run(): Promise<void> {
    const { resolver, host } = this.#parts;
    for (let count = 0; ; count += 1) {
      const isEarly = count < EARLY_ROUND_COUNT;
      await sleep(host.clock, isEarly ? EARLY_ROUND_MS : ROUND_MS, this.#stopping);
      if (this.#stopping.aborted) return;
      await this.#round(await resolver.resolve(this.#stopping), !isEarly);
    }
  }

  /** @returns the errors of members that refuse this one's certificate. */
  async #round(resolved: ResolvedPeers, isSilenceLogged: boolean): Promise<ClusterError[]> {
    const { membership, host, port } = this.#parts;
    if (this.#stopping.aborted) return [];
    this.#resolved = { ...resolved, addresses: ofOwnFamily(resolved.addresses, port.endpoint) };
    const living = new Set(membership.living().map(({ name }) => name));
    this.#aliases = new Map([...this.#aliases].filter(([, { name }]) => living.has(name)));
    const [beside = [], ...silent] = placesToAsk(this.#view(), host.clock.nowMs());
    const failed = membership.all().filter(({ status }) => status === 'failed');
    const places = [
      ...beside,
      ...shuffle(host.rng, silent).slice(0, ADDRESS_COUNT_PER_ROUND).flat(),
      ...shuffle(host.rng, failed).slice(0, FAILED_COUNT_PER_ROUND),
    ];
    const distinct = new Map(places.map((place) => [formatEndpoint(place), place]));
    const refusals = await Promise.all([...distinct.values()].map((place) => this.#ask(place)));
    if (isSilenceLogged && !this.#stopping.aborted) {
      this.#logLoneliness();
      this.#logOwnPeers();
    }
    return refusals.filter((refusal) => refusal !== undefined);
  }

  async #ask(place: Endpoint): Promise<ClusterError | undefined> {
    const { port, host, membership } = this.#parts;
    const address = formatEndpoint(place);
    const found = await port.ask(place, false).catch(() => undefined);
    if (found === undefined) return undefined;
    const { clusterName, memberName } = found;
    if (clusterName !== port.pool.identity.datacenter) {
      // Other clusters on the own machine are ordinary.
      if (place.host !== port.endpoint.host) {
        const message = 'a member of another cluster answers at a peer; check name and peers';
        this.#faults.raise(address, 'stranger', message, { address, clusterName });
      }
      const behind = placeBehind(place, this.#parts.firstPort);
      return behind === undefined || this.#stopping.aborted ? undefined : this.#ask(behind);
    }
    const isOwnRun = found.run === port.run;
    // Gossip cannot hold two members of one name, so the place of such a process counts as silent.
    const isDuplicate = memberName === membership.name && !isOwnRun;
    if (isDuplicate) this.#aliases.delete(address);
    else if (memberName !== address)
      this.#aliases.set(address, { name: memberName, atMs: host.clock.nowMs() });
    const join = this.#lastJoin.then(async () => {
      if (this.#stopping.aborted || isOwnRun) return;
      if (isDuplicate) await port.ask(place, true);
      else if (membership.member(memberName)?.status !== 'alive') {
        if (await this.#isAddressTaken()) return this.#parts.onMet(port.endpoint, membership.name);
        await membership.join(place);
      }
      this.#parts.onMet(place, memberName);
    });
    this.#lastJoin = join.catch(() => undefined);
    return join.then(
      () => void this.#faults.clear(address, 'a peer has accepted this member', { address }),
      () => this.#explainRefusal(place),
    );
  }

  /** Whether this member's address leads to another member, which a first join would displace. */
  async #isAddressTaken(): Promise<boolean> {
    const { port, host, membership } = this.#parts;
    if (membership.all().length > 1) return false;
    const isTaken = async (useTls: boolean): Promise<boolean> => {
      const found = await port.ask(port.endpoint, useTls).catch(() => undefined);
      const isMember = found?.clusterName === port.pool.identity.datacenter;
      return isMember && found.memberName === membership.name && found.run !== port.run;
    };
    return (await within(host.clock, OWN_DIAL_MS, isTaken(false))) === true && isTaken(true);
  }

  /** TLS has failed for good if the peer still answers without it; otherwise it is just stopping. */
  async #explainRefusal(place: Endpoint): Promise<ClusterError | undefined> {
    const { port } = this.#parts;
    if (this.#stopping.aborted) return undefined;
    const cause = await port.ask(place, true).catch((error: unknown) => error);
    const address = formatEndpoint(place);
    const refusal = tlsRefusalOf(address, cause, port.certificateFault());
    if (refusal === undefined) return undefined;
    if ((await port.ask(place, false).catch(() => undefined)) === undefined) return undefined;
    this.#faults.raise(address, refusal.code, refusal.detail, { address, reason: reasonOf(cause) });
    return refusal;
  }

  #logLoneliness(): void {
    const silent = this.#parts.hasWrongAddress() ? [] : this.silentPeers();
    if (this.#parts.membership.living().length > 1 || silent.length === 0) {
      this.#faults.clear('peers', 'this member has found its peers');
      return;
    }
    const message = 'no member answers at the peers; check peers, port and the firewall';
    this.#faults.raise('peers', 'silent', message, { peers: silent.slice(0, 10).join(', ') });
  }

  /** A machine that has a balanced address on its own interface answers its own dials to it. */
  #logOwnPeers(): void {
    const { membership, port } = this.#parts;
    const { addresses } = this.#resolved;
    this.#hasMetOthers ||= membership.all().length > 1;
    if (this.#hasMetOthers) {
      this.#faults.clear('own-peers', 'this member has found another one');
      return;
    }
    const isOnNetwork = addresses.some(({ host }) => !isLoopback(host));
    if (!isOnNetwork || this.silentPeers().length > 0) return;
    const message =
      'peers leads only to this member itself, so it is a cluster of one. If others are running, peers names a balanced virtual address; give it a name that resolves to the address of each member';
    const peers = addresses.slice(0, 10).map(formatEndpoint).join(', ');
    this.#faults.raise('own-peers', 'alone', message, {
      peers,
      member: formatEndpoint(port.endpoint),
    });
  }

  #view(): PeersView {
    const { port, firstPort, membership } = this.#parts;
    const { addresses } = this.#resolved;
    const members = membership.all();
    return { own: port.endpoint, firstPort, addresses, members, aliases: this.#aliases };
  }
}

/** A name with addresses of both families lists each machine twice, so one family is dropped. */
function ofOwnFamily(addresses: readonly Endpoint[], own: Endpoint): readonly Endpoint[] {
  const isAlike = ({ host }: Endpoint): boolean => isIP(host) === isIP(own.host);
  const names = new Set(addresses.filter(isAlike).map(({ name }) => name));
  return addresses.filter((address) => isAlike(address) || !names.has(address.name));
}
