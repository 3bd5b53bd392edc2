import { allVoters, isQuorum } from '../../core/group-view.js';
import { isAlive, type ServerMember } from '../../core/member.js';
import type { Replica } from '../../node/group/replica.js';
import type { Host } from '../../node/host.js';
import type { GroupLinks } from '../../node/links.js';
import { Changes, sleep } from '../../node/waiting.js';
import type { Operation } from '../core/commands.js';
import {
  AGREEMENT_MS,
  dependsOnTime,
  judgeDowntime,
  type TimeSource,
  type Verdict,
  type VoterAnswer,
} from '../core/downtime.js';
import { TABLES } from '../core/keys.js';
import { encodeCommand, encodeOperation } from '../core/log-format.js';
import type { StoreStorage } from '../replica/store-storage.js';
import type { StoreVersion } from '../sending/store-version.js';
import { callTime } from './time-calls.js';

/** A gap cannot count once the store has taken writes, so a voter that could confirm it gets this long. */
const VOTER_WAIT_MS = 5_000;
/** The wait for the voters' disks, and for their answers if nothing in the store depends on time. */
const SHORT_WAIT_MS = 500;
const RETRY_MS = 100;
const TELL_AGAIN_MS = 1_000;

export interface TermParts {
  readonly replica: Replica;
  readonly storage: StoreStorage;
  readonly version: StoreVersion;
  readonly links: GroupLinks;
  readonly host: Host;
}

/**
 * Begins one term of this leader. It finds the downtime that a majority confirms, has the servers
 * record the time, and writes the term's first command. Other commands and reads wait for that.
 */
export class TermStart {
  readonly term: number;
  /** It has ended without the first command, because this server did not lead for a moment. */
  hasFailed = false;
  readonly #parts: TermParts;
  readonly #changes: Changes;
  /** By the server's id: the process that has been told the time, or is being told. */
  readonly #told = new Map<string, string>();
  readonly #savedIds = new Set<string>();
  #source: TimeSource | undefined;
  #gapMs = 0;
  /** The calls that tell the time, and have no answer yet. */
  #openCount = 0;

  constructor(term: number, parts: TermParts) {
    this.term = term;
    this.#parts = parts;
    this.#changes = new Changes(parts.host.clock, RETRY_MS);
    void this.#run().then(() => {
      this.hasFailed = !parts.storage.entryClock.isWritable(term);
    });
  }

  /** Whether a majority could tell the time after a restart. */
  get isRecorded(): boolean {
    const { view } = this.#parts.replica.server.status;
    return view !== undefined && isQuorum(view.log, (id) => this.#savedIds.has(id));
  }

  /** Tells the time to the servers that have come or restarted. */
  tellServers(): void {
    const { view } = this.#parts.replica.server.status;
    if (this.#source === undefined || view === undefined) return;
    // A voter that closes has left gossip, but may still elect a leader and commit its commands.
    const voters = new Set(allVoters(view.log));
    for (const [id, member] of view.servers)
      if ((isAlive(member) || voters.has(id)) && this.#told.get(id) !== member.run)
        void this.#tell(member);
  }

  async #run(): Promise<void> {
    const { replica, storage, host } = this.#parts;
    const { server } = replica;
    await server.status.raft?.readIndex().catch(() => undefined);
    while (this.#isLeading() && !server.isCurrentLeader()) await this.#changes.next();
    const verdict = await this.#poll();
    if (verdict === undefined) return;
    const { term, sinceTerm, unconfirmedMs } = verdict;
    this.#source = { term, sinceTerm };
    this.tellServers();
    // Records of earlier terms count for nothing once the log has a command of this one.
    const isAnswered = (): boolean => this.isRecorded || this.#openCount === 0;
    await this.#changes.until(isAnswered, SHORT_WAIT_MS);
    for (;;) {
      if (!this.#isLeading()) return;
      await this.#writeFirstCommand(verdict);
      if (storage.entryClock.isWritable(term)) break;
      await this.#changes.next();
    }
    const downtimeMs = Math.round(this.#gapMs);
    if (downtimeMs > AGREEMENT_MS) host.logger.info('a downtime has been counted', { downtimeMs });
    if (unconfirmedMs > AGREEMENT_MS && sinceTerm === term && dependsOnTime(storage.state))
      host.logger.warn(
        "no majority of the voters confirms a downtime that one has measured. Unless that one's clock is wrong, keys expire and delayed jobs run late by it",
        { unconfirmedMs: Math.round(unconfirmedMs) },
      );
  }

  /** Sets the gap. @returns undefined if the term has ended. */
  async #poll(): Promise<Verdict | undefined> {
    const { replica, storage, links, host } = this.#parts;
    const { clock } = host;
    const { entryClock } = storage;
    const heard = new Map<string, VoterAnswer & { readonly atMs: number }>();
    const asked = new Set<string>();
    const ask = async (id: string, member: ServerMember): Promise<void> => {
      asked.add(id);
      const answer = await callTime(links, member);
      if (answer === undefined) await sleep(clock, RETRY_MS).then(() => asked.delete(id));
      else heard.set(id, { atMs: clock.nowMs(), ...answer });
      this.#changes.notify();
    };
    // The first tokens of a new or restored store must not follow the one clock that is behind.
    const isFounding = storage.state.revision === 0 || entryClock.backupDateMs !== undefined;
    const isPatient = isFounding || dependsOnTime(storage.state);
    const endMs = clock.nowMs() + (isPatient ? VOTER_WAIT_MS : SHORT_WAIT_MS);
    for (;;) {
      const { view } = replica.server.status;
      if (view === undefined || !this.#isLeading()) return undefined;
      for (const id of allVoters(view.log)) {
        const member = view.servers.get(id);
        if (member !== undefined && !asked.has(id)) void ask(id, member);
      }
      const nowMs = clock.nowMs();
      const ownTimeMs = entryClock.stamp(this.term);
      const { backupOffsetMs, commandTerm } = entryClock;
      const verdict = judgeDowntime({
        term: this.term,
        voterLists: [view.log.voters, view.log.outgoingVoters].filter(({ length }) => length > 0),
        answers: new Map([...heard].map(([id, one]) => [id, later(one, nowMs - one.atMs)])),
        ownTimeMs,
        commandTerm,
        backupOffsetMs,
      });
      this.#gapMs = verdict.timeMs - ownTimeMs;
      const mayRise = verdict.mayRise || (isFounding && verdict.mayWallRise);
      if (!mayRise || nowMs >= endMs) return verdict;
      await this.#changes.next();
    }
  }

  async #tell(member: ServerMember): Promise<void> {
    const { storage, links, host } = this.#parts;
    const { entryClock } = storage;
    const { id } = member.server;
    const timeMs = entryClock.stamp(this.term) + (entryClock.hasBegun(this.term) ? 0 : this.#gapMs);
    this.#told.set(id, member.run);
    this.#openCount += 1;
    const answer = await callTime(links, member, { timeMs, ...(this.#source as TimeSource) });
    this.#openCount -= 1;
    if (answer?.isSaved === true) this.#savedIds.add(id);
    else this.#savedIds.delete(id);
    this.#changes.notify();
    if (answer !== undefined) return;
    await sleep(host.clock, TELL_AGAIN_MS);
    if (this.#told.get(id) === member.run) this.#told.delete(id);
  }

  /**
   * The command carries the new time, and opens each living lease again for the rest of its duration.
   */
  async #writeFirstCommand({ wallMs }: Verdict): Promise<void> {
    const { replica, storage, host } = this.#parts;
    const { entryClock, state } = storage;
    const beforeMs = Math.floor(entryClock.stamp(this.term));
    const undo = entryClock.begin(this.term, this.#gapMs);
    const nowMs = Math.floor(entryClock.stamp(this.term));
    const version = this.#parts.version.ofFirstCommand;
    const wallOffsetMs = Math.floor(host.clock.wallMs()) - nowMs;
    const majorityWallMs = version > 1 ? Math.floor(wallMs) : undefined;
    const operations: Operation[] = [{ type: 'clock', wallOffsetMs, majorityWallMs }];
    for (const { key, value: row } of state.rows.entries(TABLES.leases)) {
      const ttlMs = (row.endsAt ?? 0) - beforeMs;
      if (ttlMs >= 0)
        operations.push({ type: 'open', lease: key.slice(TABLES.leases.length), ttlMs });
    }
    const texts = operations.map((operation) => encodeOperation(operation));
    // No bound refuses these operations.
    const text = `[${encodeCommand(version, 0, texts)}]`;
    await replica.proposeFirst(this.term, { text, hasMarks: false, bytes: text.length });
    if (!entryClock.isWritable(this.term)) undo();
  }

  #isLeading(): boolean {
    const { isLeading, view } = this.#parts.replica.server.status;
    return isLeading && view?.log.term === this.term;
  }
}

function later({ reading, wallMs }: VoterAnswer, byMs: number): VoterAnswer {
  return {
    reading: reading && { ...reading, timeMs: reading.timeMs + byMs },
    wallMs: wallMs === undefined ? undefined : wallMs + byMs,
  };
}
