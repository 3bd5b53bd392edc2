import {
  Cancellation,
  type Endpoint,
  FaultLog,
  formatEndpoint,
  parseEndpoint,
  shuffle,
} from '@konsul/runtime/internal';
import {
  AddressProof,
  type DialReport,
  type MachineView,
  type Witness,
} from '../core/address-proof.js';
import { ClusterError } from '../errors.js';
import { OWN_PREFIX } from '../options.js';
import type { Host } from './host.js';
import type { Links } from './links.js';
import type { Membership } from './membership.js';
import { DIAL_TIMEOUT_MS, type Port } from './port.js';
import { Changes, sleep } from './waiting.js';

/** Dials the address in the caller's hello, and answers with one byte: an index of `FOUND`. */
const DIAL_BACK = `${OWN_PREFIX}dial-back`;
const FOUND: readonly DialReport['found'][] = ['nobody', 'this-run', 'other-run'];
const PAUSE_MS = 2_000;
/** A check that no witness has confirmed waits this long for gossip, which proves the address, too. */
const GOSSIP_WAIT_MS = 3_000;
/** Of the peers that discovery has met, and as many of the living members. */
const ASKED_COUNT = 2;
const MET_COUNT_MAX = 64;

export interface AddressCheckParts {
  readonly port: Port;
  readonly membership: Membership;
  readonly links: Links;
  readonly host: Host;
  readonly viewMachine: () => MachineView;
  /** Called after each check that finds a problem. */
  readonly onProblem: () => void;
  readonly onFault: (error: unknown) => void;
}

/** Gathers the evidence for {@link AddressProof}. It sends nothing while gossip arrives. */
export class AddressCheck {
  readonly #parts: AddressCheckParts;
  readonly #proof: AddressProof;
  readonly #faults: FaultLog;
  readonly #changes: Changes;
  readonly #stopping = new Cancellation();
  /** The latest first. Gossip does not know where a peer with a wrong address answers. */
  #met: readonly Witness[] = [];

  constructor(parts: AddressCheckParts) {
    const { port, membership, links, host } = parts;
    this.#parts = parts;
    this.#proof = new AddressProof(port.endpoint);
    this.#faults = new FaultLog(host);
    this.#changes = new Changes(host.clock, 250);
    membership.onPacket((from) => {
      // Gossip that is meant for a process with the same address comes back to its sender.
      if (!this.#proof.isOwn(from)) this.#onReached(from);
    });
    links.handle(DIAL_BACK, async ({ peer }) => {
      const announced = parseEndpoint(peer.nodeName, 0);
      const found = announced && (await port.ask(announced, false).catch(() => undefined));
      const run = found?.run === peer.nodeId ? 'this-run' : 'other-run';
      return Uint8Array.of(FOUND.indexOf(found === undefined ? 'nobody' : run));
    });
  }

  /** Says why the others cannot use this member, and names the cure. */
  get problem(): string | undefined {
    return this.#proof.problem?.message;
  }

  onMet(place: Endpoint, memberName: string): void {
    const announced = parseEndpoint(memberName, 0);
    if (announced === undefined) return;
    this.#forget(place);
    this.#met = [{ place, announced }, ...this.#met].slice(0, MET_COUNT_MAX);
  }

  /** Resolves after the first check, so that a member with a wrong address does not begin as ready. */
  async start(): Promise<void> {
    await this.#check();
    void this.#run();
  }

  stop(): void {
    this.#stopping.abort();
    this.#changes.notify();
  }

  async #run(): Promise<void> {
    for (;;) {
      await sleep(this.#parts.host.clock, PAUSE_MS, this.#stopping);
      if (this.#stopping.aborted) return;
      await this.#check();
    }
  }

  async #check(): Promise<void> {
    const { host, membership, viewMachine } = this.#parts;
    const proof = this.#proof;
    const startMs = host.clock.nowMs();
    const open = new Set(this.#witnesses(startMs));
    const reports: DialReport[] = [];
    for (const witness of open) {
      void this.#ask(witness).then((found) => {
        open.delete(witness);
        if (found !== undefined) reports.push({ found, ...witness });
        if (found === 'this-run') this.#onReached(witness.announced);
        this.#changes.notify();
      });
    }
    const isDone = (): boolean => {
      if (this.#stopping.aborted) return true;
      if (proof.isReachedSince(startMs))
        return ![...open].some(({ announced }) => proof.isOwn(announced));
      const isGossipDue = reports.length > 0 && host.clock.nowMs() < startMs + GOSSIP_WAIT_MS;
      return open.size === 0 && !isGossipDue;
    };
    await this.#changes.until(isDone, Number.POSITIVE_INFINITY);
    if (this.#stopping.aborted) return;
    // A member whose peers have all left serves alone, at whichever address.
    const isAlone =
      membership.all().filter(({ status }) => status !== 'left').length === 1 &&
      reports.length === 0;
    proof.end(
      startMs,
      reports,
      isAlone ? () => ({ hasMoved: false, nextHost: undefined }) : viewMachine,
    );
    this.#report();
  }

  #witnesses(nowMs: number): readonly Witness[] {
    const { membership, host } = this.#parts;
    const met = this.#met.filter(
      ({ announced }) => membership.member(formatEndpoint(announced))?.status !== 'left',
    );
    const living = membership
      .living()
      .filter(({ name }) => name !== membership.name)
      .map((member) => ({ place: member, announced: member }));
    const useful = this.#proof.begin([...met, ...living], nowMs);
    const others = useful.filter((witness) => !met.includes(witness));
    const chosen = [
      ...useful.filter((witness) => met.includes(witness)).slice(0, ASKED_COUNT),
      ...shuffle(host.rng, others).slice(0, ASKED_COUNT),
    ];
    return [...new Map(chosen.map((one) => [formatEndpoint(one.place), one])).values()];
  }

  /** @returns undefined unless the witness has answered on an authenticated connection. */
  async #ask({ place, announced }: Witness): Promise<DialReport['found'] | undefined> {
    const { port } = this.#parts;
    const { datacenter } = port.pool.identity;
    const found = await port.ask(place, false).catch(() => undefined);
    const isThere =
      found?.clusterName === datacenter &&
      found.memberName === formatEndpoint(announced) &&
      found.run !== port.run;
    if (!isThere) {
      this.#forget(place);
      return undefined;
    }
    try {
      const peer = { host: place.host, port: place.port, datacenter };
      const limits = { timeoutMs: 2 * DIAL_TIMEOUT_MS, cancellation: this.#stopping };
      const [index = 0] = await port.pool.call(peer, DIAL_BACK, new Uint8Array(0), limits);
      return FOUND[index];
    } catch {
      return undefined;
    }
  }

  #forget({ host, port }: Endpoint): void {
    this.#met = this.#met.filter(({ place }) => place.host !== host || place.port !== port);
  }

  #onReached(from: Endpoint): void {
    this.#proof.onReached(from, this.#parts.host.clock.nowMs());
    this.#changes.notify();
  }

  #report(): void {
    const { problem } = this.#proof;
    if (problem !== undefined) this.#parts.onProblem();
    if (problem === undefined) {
      this.#faults.clear('address', "no peer reports a problem with this member's address");
    } else if (problem.isFault) {
      this.stop();
      this.#parts.onFault(new ClusterError('UNREACHABLE', problem.message));
    } else {
      this.#faults.raise('address', 'wrong', problem.message);
    }
  }
}
