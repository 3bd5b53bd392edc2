import { formatGoDuration, paceOf } from '@konsul/runtime/internal';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import { isLiving, nodeIdOf } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import { LeaderWork } from '../../../../cluster/leader-work.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { tableKey } from '../../../../store/byte-string.js';
import { treeOf } from '../../../../store/state.js';
import { conditionOf } from '../../../../telemetry/conditions.js';
import { catalogViewOf } from '../../../data/catalog/server/catalog-reconciler.js';
import { askMachines, barName, releaseName, type SeenName } from '../commands.js';
import { type Machine, machineNamed, machineTable } from '../table.js';
import { enrollingFile, write, writeEnrolment } from './machine-log.js';
import { isEnrolling, isSameMachine } from './member-rule.js';

const INTERVAL_MS = 30_000;
/** The time that a server needs after its start to learn of all members. */
const MEETING_TIME_MS = 60_000;
const BATCH_COUNT = 256;

/**
 * Decides, on the leader, when a name is free. Gossip can be forged, so it only makes the leader ask
 * an enrolled machine for a sign of life. The name is free once that question has been open for
 * `name_release_timeout`, unless gossip still hears the machine.
 */
export class NameKeeper {
  readonly #server: ServerParts;
  readonly #work: LeaderWork;
  readonly #startedAtMs: number;
  readonly #changedNames = new Set<string>();
  /** For nodes that never enrolled: since when their agents are gone, by the key of the name. */
  readonly #goneSince = new Map<string, number>();
  /** Machines may have been unable to answer before this time, for lack of a leader. */
  #listeningSinceMs = 0;
  #allDueAtMs = 0;

  constructor(server: ServerParts) {
    this.#server = server;
    const { clock, rng, logger, conditions } = server.context;
    this.#startedAtMs = clock.nowMs();
    this.#work = new LeaderWork({
      intervalMs: INTERVAL_MS,
      condition: conditionOf(conditions, 'task-failing', 'the upkeep of machines'),
      clock,
      rng,
      task: () => this.#keep(),
      onError: (error) => logger.warn('failed to maintain the records of machines', { error }),
    });
  }

  begin(): void {
    this.startOver();
    this.#work.begin();
  }

  end(): void {
    this.#work.end();
  }

  stop(): void {
    this.#work.stop();
  }

  /** Gives every machine the whole time again, after an election or a restore. */
  startOver(): void {
    this.#listeningSinceMs = this.#server.context.clock.nowMs();
    this.#allDueAtMs = 0;
    this.#goneSince.clear();
    this.#work.trigger();
  }

  membersChanged(members: readonly PoolMember[]): void {
    if (!this.#work.isLeading || enrollingFile(this.#server) === undefined) return;
    for (const member of members) {
      const key = tableKey(member.name);
      if (machineNamed(this.#server.holder.state, member.name)) this.#changedNames.add(member.name);
      else if (isEnrolling(member)) continue;
      else if (isLiving(member)) this.#goneSince.delete(key);
      else if (!this.#goneSince.has(key))
        this.#goneSince.set(key, this.#server.context.clock.nowMs());
    }
    this.#work.trigger();
  }

  /** Whether gossip lists a machine as alive, with the id and the address of its record. */
  isSeen({ name, nodeId, address }: Machine): boolean {
    return this.#membersNamed(name).some(
      (member) => isLiving(member) && isSameMachine(member, nodeId, address),
    );
  }

  /** Whether a name is that of a server, as far as the state and gossip show. */
  isServers(name: string): boolean {
    const { state } = this.#server.holder;
    const machine = machineNamed(state, name);
    if (machine !== undefined) return machine.kind === 'server';
    const isNamesake = (member: PoolMember): boolean => tableKey(member.name) === tableKey(name);
    return (
      catalogViewOf(state, name)?.serverPort !== undefined ||
      this.#server.lanServers().some(isNamesake)
    );
  }

  /**
   * Frees a name for the machine with this node id, or begins the wait for it.
   *
   * @param address - that machine's. Gossip about the holder at this address may be the newcomer's own.
   * @returns why the name is not free yet; undefined if it is free.
   */
  async claim(name: string, nodeId: string, address: string): Promise<string | undefined> {
    const { state } = this.#server.holder;
    const machine = machineNamed(state, name);
    const node = catalogViewOf(state, name);
    const obstacle =
      this.barOf(name) ??
      (machine === undefined
        ? this.#unenrolledObstacle(name, nodeId)
        : await this.#ask(machine, address));
    if (obstacle !== undefined) return obstacle;
    if (machine !== undefined || node !== undefined)
      await this.#release({ name, seenIndex: machine?.modifyIndex ?? 0 });
    this.#goneSince.delete(tableKey(name));
    return undefined;
  }

  /** Why no machine can have a name, however long it waits; undefined if one can. */
  barOf(name: string): string | undefined {
    if (this.isServers(name)) return `"${name}" is the name of a server; choose another node_name`;
    if (machineNamed(this.#server.holder.state, name)?.kind !== 'revoked') return undefined;
    return `"${name}" is revoked; an operator lifts the ban with "konsul machine allow"`;
  }

  /** The time until the name of a silent machine is free. */
  remainingMs({ askedAtMs }: Machine): number {
    const { clock, config } = this.#server.context;
    const silentMs = Math.min(clock.wallMs() - askedAtMs, clock.nowMs() - this.#listeningSinceMs);
    return Math.max(0, config.nameReleaseTimeoutMs - silentMs);
  }

  /** That time in words. */
  whenFree(machine: Machine): string {
    const remainingMs = Math.ceil(this.remainingMs(machine) / 1000) * 1000;
    const when = remainingMs === 0 ? '' : ` in ${formatGoDuration(remainingMs * 1e6)}`;
    return `its name is free${when}${this.isSeen(machine) ? ', unless gossip still lists it as alive' : ''}`;
  }

  async #ask(machine: Machine, address: string): Promise<string | undefined> {
    // A machine that gossips, but cannot reach the server port, is alive and cannot answer.
    const isAlive = address !== machine.address && this.isSeen(machine);
    if (!isAlive && machine.askedAtMs !== 0 && this.remainingMs(machine) === 0) return undefined;
    // Ask even if gossip lists it as alive: a rebuilt machine may have the same id and address.
    if (this.#mayAsk(machine)) await this.#askAll([machine]);
    const alive = isAlive
      ? ', which is alive, so waiting will not help: stop that machine, or give this agent a name and an id of its own'
      : '';
    return `"${machine.name}" belongs to the machine at ${machine.address}${alive}; the name is free once that machine has been gone for ${this.#timeoutText}`;
  }

  #unenrolledObstacle(name: string, nodeId: string): string | undefined {
    const { context, holder } = this.#server;
    const node = catalogViewOf(holder.state, name);
    const members = this.#membersNamed(name, name.toLowerCase(), node?.node.node ?? name);
    const key = tableKey(name);
    const living = members.find((member) => isLiving(member) && !isEnrolling(member));
    if (living !== undefined) {
      this.#goneSince.delete(key);
      return `"${living.name}" is the name of the running agent at ${living.endpoint.host}, which has not enrolled; the name is free once that agent has been gone for ${this.#timeoutText}`;
    }
    if (node !== undefined && node.serfStatus === undefined) {
      return `"${name}" is a node that a program has registered in the catalog; deregister it, or choose another node_name`;
    }
    const isOther = (member: PoolMember): boolean =>
      !isEnrolling(member) || (isLiving(member) && nodeIdOf(member) !== nodeId);
    if (node === undefined && !members.some(isOther) && !this.#goneSince.has(key)) return undefined;
    const nowMs = context.clock.nowMs();
    const sinceMs = this.#goneSince.get(key) ?? nowMs;
    this.#goneSince.set(key, sinceMs);
    if (nowMs - sinceMs >= context.config.nameReleaseTimeoutMs) return undefined;
    return `"${name}" was the name of another agent; it is free once that agent has been gone for ${this.#timeoutText}`;
  }

  get #timeoutText(): string {
    const { nameReleaseTimeoutMs } = this.#server.context.config;
    return `${formatGoDuration(nameReleaseTimeoutMs * 1e6)} (name_release_timeout)`;
  }

  #membersNamed(...names: readonly string[]): readonly PoolMember[] {
    const pools = [this.#server.lan, ...this.#server.segments.values()];
    return names.flatMap((name) => pools.flatMap((pool) => pool.member(name) ?? []));
  }

  /** A pause after each answer keeps a stream of claims or forged gossip from filling the log. */
  #mayAsk({ kind, askedAtMs, answeredAtMs }: Machine): boolean {
    const { clock, config } = this.#server.context;
    const isRested = Math.abs(clock.wallMs() - answeredAtMs) >= config.nameReleaseTimeoutMs / 4;
    return kind === 'enrolled' && askedAtMs === 0 && isRested;
  }

  async #askAll(machines: readonly Machine[]): Promise<void> {
    if (machines.length === 0) return;
    await write(this.#server, askMachines, {
      machines: machines.map(({ name, modifyIndex }) => ({ name, seenIndex: modifyIndex })),
      nowMs: this.#server.context.clock.wallMs(),
    });
  }

  async #release(seen: SeenName): Promise<void> {
    await write(this.#server, releaseName, seen);
    this.#server.context.logger.info('the name of a machine that is gone is free', {
      node: seen.name,
    });
  }

  async #keep(): Promise<void> {
    const server = this.#server;
    const { clock } = server.context;
    const names = [...this.#changedNames];
    this.#changedNames.clear();
    if (enrollingFile(server) === undefined) return;
    await writeEnrolment(server);
    await this.#barServers();
    const { state } = server.holder;
    const isAllDue =
      clock.nowMs() >= Math.max(this.#allDueAtMs, this.#startedAtMs + MEETING_TIME_MS);
    if (isAllDue) this.#forgetOldDepartures();
    const machines = isAllDue
      ? treeOf(state, machineTable).entries()
      : names.map((name) => ({ value: machineNamed(state, name) }));
    const pace = paceOf(clock);
    const unseen: Machine[] = [];
    for (const { value: machine } of machines) {
      await pace.spend();
      if (machine === undefined) continue;
      if (this.#isLongGone(machine))
        await this.#release({ name: machine.name, seenIndex: machine.modifyIndex });
      else if (this.#mayAsk(machine) && !this.isSeen(machine)) unseen.push(machine);
      if (unseen.length === BATCH_COUNT) await this.#askAll(unseen.splice(0));
    }
    await this.#askAll(unseen);
    if (isAllDue) this.#allDueAtMs = clock.nowMs() + INTERVAL_MS;
  }

  /** A record lasts as long as gossip remembers a failed member. */
  #isLongGone(machine: Machine): boolean {
    const { clock, config } = this.#server.context;
    const isOld = clock.wallMs() - machine.askedAtMs >= config.reconnectTimeoutMs;
    return machine.askedAtMs !== 0 && isOld && this.remainingMs(machine) === 0;
  }

  #forgetOldDepartures(): void {
    const { clock, config } = this.#server.context;
    const keptMs = config.reconnectTimeoutMs + config.nameReleaseTimeoutMs;
    for (const [key, sinceMs] of this.#goneSince) {
      if (clock.nowMs() - sinceMs > keptMs) this.#goneSince.delete(key);
    }
  }

  /** Gossip and the catalogue forget a server that has left, so the state keeps its name. */
  async #barServers(): Promise<void> {
    const { lanServers, isBelieved, holder, context } = this.#server;
    for (const member of lanServers()) {
      const { name, tags } = member;
      if (!isLiving(member) || !decodeServerTags(tags) || !isBelieved(member)) continue;
      if (machineNamed(holder.state, name)?.kind === 'server') continue;
      await write(this.#server, barName, { name, kind: 'server', nowMs: context.clock.wallMs() });
    }
  }
}
