import {
  pick,
  type Rng,
  randomBelow,
  randomBetween,
  randomRatio,
  shuffle,
} from '@konsul/runtime/core/internal';
import type { MembershipChange } from '../../src/core/index.js';
import type { FaultMix } from './fault-mix.js';
import { memberIds, type SimulatedGroup } from './simulated-group.js';
import type { SimulatedServer } from './simulated-server.js';

/** Schedules a group's client calls and faults, until the run's fault phase ends. */
export class GroupFaults {
  readonly #group: SimulatedGroup;
  readonly #mix: FaultMix;
  readonly #rng: Rng;
  #payload = 0;

  constructor(group: SimulatedGroup, mix: FaultMix, rng: Rng) {
    this.#group = group;
    this.#mix = mix;
    this.#rng = rng;
  }

  /** Starts the random events, at the rates of the mix. */
  schedule(): void {
    const mix = this.#mix;
    this.#repeat(mix.proposalRate, () => this.#propose());
    this.#repeat(mix.readRate, () => {
      const isLeaseEnough = randomRatio(this.#rng) < 0.5;
      this.#onAnyUp((server) => this.#group.perform({ type: 'read', server, isLeaseEnough }));
    });
    this.#repeat(mix.crashRate, () => this.#crash());
    this.#group.onElected = (server) => this.#onElected(server);
    this.#repeat(mix.pauseRate, () => {
      const durationMs = randomBetween(this.#rng, 50, 1_500);
      this.#onAnyUp((server) => this.#group.perform({ type: 'pause', server }, durationMs));
    });
    this.#repeat(mix.partitionRate, () => this.#partition());
    this.#repeat(mix.wipeRate, () => this.#wipe());
    this.#repeat(mix.membershipRate, () => this.#changeMembership());
    this.#repeat(mix.transferRate, () => this.#transfer());
    this.#repeat(mix.delayRate, () => this.#delay());
  }

  /**
   * Repeats an act at random times, `rate` times a second on average, until the group is healed.
   */
  #repeat(rate: number, act: () => void): void {
    if (rate <= 0) return;
    const next = (): void => {
      this.#after(-Math.log(1 - randomRatio(this.#rng)) * (1_000 / rate), () => {
        if (this.#group.isHealed) return;
        act();
        next();
      });
    };
    next();
  }

  #after(delayMs: number, run: () => void): void {
    const { queue } = this.#group;
    queue.scheduleLast(queue.nowMs + delayMs, run);
  }

  #onAnyUp(act: (server: string) => void): void {
    const server = pick(this.#rng, this.#group.up());
    if (server !== undefined) act(server.id);
  }

  /** A server that believes it is the leader; another one may lead in a later term. */
  #leader(): SimulatedServer | undefined {
    return pick(this.#rng, this.#group.leaders());
  }

  #propose(): void {
    this.#payload += 1;
    const data = Uint8Array.of(this.#payload & 0xff, (this.#payload >> 8) & 0xff);
    const propose = (server: string): void =>
      this.#group.perform({ type: 'propose', server, data });
    const leader = randomRatio(this.#rng) < 0.9 ? this.#leader() : undefined;
    if (leader === undefined) this.#onAnyUp(propose);
    else propose(leader.id);
  }

  #transfer(): void {
    const server = this.#leader()?.id;
    const to = pick(this.#rng, [...this.#group.servers.keys()]);
    const isToAnybody = randomRatio(this.#rng) < 0.5;
    if (server === undefined) return;
    this.#group.perform({ type: 'transfer', server, to: isToAnybody ? undefined : to });
  }

  #delay(): void {
    const server = this.#leader()?.id;
    if (server === undefined) return;
    const durationMs = randomBetween(this.#rng, 1_000, 6_000);
    this.#group.perform({ type: 'delay', server }, durationMs);
    if (randomRatio(this.#rng) < 0.5) return;
    const pairs = [...this.#group.servers.keys()].map((other) => `${server}>${other}`);
    this.#after(randomBetween(this.#rng, 0, durationMs), () => {
      if (!this.#group.isHealed) this.#group.perform({ type: 'cut', pairs }, 2_000);
    });
  }

  #onElected(server: SimulatedServer): void {
    if (this.#group.isHealed) return;
    const mix = this.#mix;
    const isSplit = randomRatio(this.#rng) < mix.splitOnElectionRatio;
    const isChanged = randomRatio(this.#rng) < mix.changeOnElectionRatio;
    const isCrashed = randomRatio(this.#rng) < mix.crashOnElectionRatio;
    if (isSplit) this.#after(0, () => this.#partition());
    if (isChanged) this.#after(0, () => this.#changeMembership(server));
    // Draw nothing if this fault is off, so that it does not change the runs of other mixes.
    const isIsolated =
      mix.isolateOnElectionRatio > 0 && randomRatio(this.#rng) < mix.isolateOnElectionRatio;
    if (isIsolated) this.#isolateSoon(server);
    if (!isCrashed) return;
    this.#after(randomBetween(this.#rng, 0, 80), () => {
      if (!this.#group.isHealed && server.isUp) this.#crashOne(server, 300);
    });
  }

  /**
   * Cuts a new leader off: at once, so that its entries stay in its own log, or within a few round
   * trips, so that its followers get only some of the entries that they lack. It crashes once its
   * disk has had time to write.
   */
  #isolateSoon(server: SimulatedServer): void {
    const { id } = server;
    const { delayMaxMs, syncMaxMs, partitionMaxMs } = this.#mix;
    const roundTripMs = 2 * delayMaxMs + syncMaxMs;
    const isAtOnce = randomRatio(this.#rng) < 0.5;
    this.#after(isAtOnce ? 0 : randomBetween(this.#rng, 0, 4 * roundTripMs), () => {
      const others = [...this.#group.servers.keys()].filter((other) => other !== id);
      if (this.#group.isHealed || others.length === 0) return;
      const pairs = others.flatMap((other) => [`${id}>${other}`, `${other}>${id}`]);
      this.#group.perform({ type: 'cut', pairs }, 3 * syncMaxMs);
      this.#after(2 * syncMaxMs, () => {
        if (!this.#group.isHealed && server.isUp) this.#crashOne(server, partitionMaxMs);
      });
    });
  }

  #crash(): void {
    if (randomRatio(this.#rng) < 0.1) {
      for (const server of this.#group.up()) this.#crashOne(server, 1_500);
      return;
    }
    const server = pick(this.#rng, this.#group.up());
    if (server !== undefined) this.#crashOne(server, 1_500);
  }

  #crashOne({ id: server }: SimulatedServer, downMaxMs: number): void {
    this.#group.perform({ type: 'crash', server }, randomBetween(this.#rng, 5, downMaxMs));
  }

  #partition(): void {
    const ids = shuffle(this.#rng, [...this.#group.servers.keys()]);
    const pairs: string[] = [];
    const kind = randomBelow(this.#rng, 3);
    const size = kind === 0 ? 1 : 1 + randomBelow(this.#rng, Math.max(1, ids.length - 1));
    for (const a of ids.slice(0, size)) {
      for (const b of ids.slice(size)) {
        if (kind !== 2 || randomRatio(this.#rng) < 0.5) pairs.push(`${a}>${b}`);
        if (kind !== 2 || randomRatio(this.#rng) < 0.5) pairs.push(`${b}>${a}`);
      }
    }
    const durationMs = randomBetween(this.#rng, 50, this.#mix.partitionMaxMs);
    if (pairs.length > 0) this.#group.perform({ type: 'cut', pairs }, durationMs);
  }

  /** Destroys a server's disk, and replaces that server by one with a new name (rule R41). */
  #wipe(): void {
    const group = this.#group;
    const leader = this.#leader();
    if (leader === undefined || group.wipedId !== undefined) return;
    const { configuration, configurationIndex, commitIndex } = leader.core.status();
    // Destroy a disk only if the group can survive it: with at least three voters, and no
    // membership change in progress.
    if (configuration.voters.length < 3 || configurationIndex > commitIndex) return;
    const members = memberIds(configuration);
    const isAgreed = members.every((id) => {
      const core = group.servers.get(id)?.core;
      return core?.status().configurationIndex === configurationIndex;
    });
    if (!isAgreed) return;
    const lost = pick(this.#rng, [...group.servers.keys()]);
    if (lost === undefined) return;
    group.perform({ type: 'lose-disk', server: lost });
    const fresh = this.#join();
    const replace = (): void => {
      const status = this.#leader()?.core.status();
      const members = status === undefined ? [] : memberIds(status.configuration);
      const isSettled = status !== undefined && status.configurationIndex <= status.commitIndex;
      if (isSettled && !members.includes(lost) && members.includes(fresh)) {
        group.perform({ type: 'let-go' });
        return;
      }
      this.#change(
        members.includes(lost)
          ? { type: 'remove', id: lost }
          : { type: 'add-voter', id: fresh, address: fresh },
      );
      this.#after(200, replace);
    };
    this.#after(200, replace);
  }

  /**
   * Starts a new server.
   *
   * @returns its name.
   */
  #join(): string {
    const server = `s${this.#group.servers.size + 1}`;
    this.#group.perform({ type: 'join', server });
    return server;
  }

  #change(change: MembershipChange, leader = this.#leader()): void {
    if (leader !== undefined) this.#group.perform({ type: 'change', server: leader.id, change });
  }

  #changeMembership(leader = this.#leader()): void {
    const group = this.#group;
    const rng = this.#rng;
    if (leader?.isUp !== true || group.wipedId !== undefined) return;
    const { configuration } = leader.core.status();
    const voters = configuration.voters.map((voter) => voter.id);
    const learners = configuration.learners.map((learner) => learner.id);
    const address = (id: string): { id: string; address: string } => ({ id, address: id });
    const someone = pick(rng, [...group.servers.keys()])!;
    if (this.#mix.isVoteSwapped) {
      const learner = pick(rng, learners);
      const isFull = learner === undefined || randomRatio(rng) < 0.5;
      const voter = pick(rng, voters) ?? someone;
      this.#change(
        isFull ? { type: 'demote', id: voter } : { type: 'add-voter', ...address(learner) },
        leader,
      );
      return;
    }
    switch (randomBelow(rng, 7)) {
      case 0: {
        if (group.servers.size >= 7) return;
        this.#change({ type: 'add-voter', ...address(this.#join()) }, leader);
        return;
      }
      case 1:
        this.#change({ type: 'add-learner', ...address(someone) }, leader);
        return;
      case 2:
        this.#change({ type: 'promote', id: pick(rng, learners) ?? someone }, leader);
        return;
      case 3:
        this.#change({ type: 'demote', id: pick(rng, voters) ?? someone }, leader);
        return;
      case 4:
        this.#change({ type: 'remove', id: someone }, leader);
        return;
      case 5:
        this.#change({ type: 'add-voter', ...address(someone) }, leader);
        return;
      default: {
        const chosen = shuffle(rng, [...voters, ...learners]).slice(0, 1 + randomBelow(rng, 4));
        this.#change({ type: 'set-voters', voters: chosen.map(address) }, leader);
        return;
      }
    }
  }
}
