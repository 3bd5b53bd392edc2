import { isRpcError } from '@konsul/rpc';
import { type Cancel, Cancellation, pick } from '@konsul/runtime/internal';
import { isAlive, type Member, recoveryCountOf } from '../../core/member.js';
import { serversWithLeader } from '../../core/placement/leader-link.js';
import { STATES } from '../../core/server-state.js';
import { ClusterError, type ClusterErrorCode, reasonOf } from '../../errors.js';
import type { SubmitOptions } from '../../group.js';
import { DEFAULT_TIMEOUT_MS } from '../../options.js';
import {
  decodeOutcome,
  type EncodedCommand,
  encodeLine,
  errorOf,
  type Outcome,
} from '../../wire/command-codec.js';
import type { Codec } from '../codec.js';
import type { Host } from '../host.js';
import { isNotHere } from '../links.js';
import type { GroupMembers } from '../membership.js';
import { abortedError } from '../waiting.js';
import type { CommandService } from './command-service.js';
import type { GroupServer } from './group-server.js';

const OPEN_COUNT_MAX = 100_000;
const OPEN_BYTES_MAX = 64 * 1024 * 1024;
const BATCH_COUNT_MAX = 512;
const BATCH_BYTES = 256 * 1024;
const IN_FLIGHT_BATCH_COUNT_MAX = 8;
/** Smaller commands, such as the renewal of a lease, are repeated whatever the room on the disks. */
const LARGE_BYTES = 32 * 1024;
const ATTEMPT_TIMEOUT_MS = 5_000;
/** The open commands are searched for timeouts at most this often. */
const EXPIRY_STEP_MS = 20;
const NO_ANSWER = 'the leader has not answered';

export interface SubmitterParts {
  readonly server: GroupServer;
  readonly service: CommandService;
  readonly membership: GroupMembers;
  readonly host: Host;
  readonly codec: Pick<Codec, 'parseOutcomes'>;
}

/** A command on its way, for a caller that keeps the time itself. */
export interface Submission {
  readonly answer: Promise<unknown>;
  mayHaveRun(): boolean;
  /** Says why it has no answer yet. */
  reason(): string;
  /** Sends it no more. `answer` then gives undefined. */
  cancel(): void;
  /** Resolves once it cannot run after a command that is submitted from then on. Call it once at most. */
  awaitFloor?(): Promise<void>;
}

interface OpenCommand {
  readonly number: number;
  /** Empty once the command has ended, since lists may hold it for longer. */
  line: string;
  readonly bytes: number;
  readonly timeoutMs: number;
  readonly endMs: number;
  readonly resolve: (answer: unknown) => void;
  readonly reject: (error: ClusterError) => void;
  stopListening: (() => void) | undefined;
  isInFlight: boolean;
  /** An attempt that has ended may have brought it into the log. */
  mayHaveRun: boolean;
  lastFailure: string;
}

/**
 * Sends this member's commands to the leader in batches, until each has an answer. A repeat is always
 * safe, since the answer table knows each command by its number.
 */
export class Submitter {
  /** The present leader's answers carry its commit index. */
  isToldCommits = false;
  readonly #parts: SubmitterParts;
  readonly #open = new Map<number, OpenCommand>();
  #unsent: OpenCommand[] = [];
  #openBytes = 0;
  #nextNumber = 0;
  #floor = 0;
  /** By the number that the floor must pass. */
  readonly #floorWaiters = new Map<number, () => void>();
  #inFlightCount = 0;
  /** The large commands in flight that the log may hold already. */
  #repeatedBytes = 0;
  #isSendDue = false;
  #isRelayed = false;
  #leaderId: string | undefined;
  #leaderChange = new Cancellation();
  #expiry: { readonly atMs: number; readonly cancel: Cancel } | undefined;

  constructor(parts: SubmitterParts) {
    this.#parts = parts;
    parts.server.onChange(() => this.#followLeader());
    parts.server.onChange(() => this.#wakeGroup());
  }

  get openCount(): number {
    return this.#open.size;
  }

  submit(encoded: EncodedCommand, options: SubmitOptions): Promise<unknown> {
    return new Promise((resolve, reject) => void this.#add(encoded, options, resolve, reject));
  }

  /** As `submit`, without a timeout. Its refusals are thrown at once. */
  begin(encoded: EncodedCommand, id: string | undefined): Submission {
    let settle: Pick<OpenCommand, 'resolve' | 'reject'> | undefined;
    const answer = new Promise((resolve, reject) => {
      settle = { resolve, reject };
    });
    const { resolve, reject } = settle as NonNullable<typeof settle>;
    const command = this.#add(
      encoded,
      { id, timeoutMs: Number.POSITIVE_INFINITY },
      resolve,
      reject,
    );
    return {
      answer,
      mayHaveRun: () => mayHaveRun(command),
      reason: () => this.#reason(command),
      cancel: () => this.#end(command).resolve(undefined),
      awaitFloor: async () => {
        if (command.number < this.#floor) return;
        await new Promise<void>((passed) => this.#floorWaiters.set(command.number, passed));
      },
    };
  }

  /** Rejects all open commands. */
  failAll(code: ClusterErrorCode, detail: string): void {
    for (const command of this.#open.values())
      this.#end(command).reject(
        new ClusterError(code, detail, { mayHaveRun: mayHaveRun(command) }),
      );
    this.#unsent = [];
    this.#expiry?.cancel();
    this.#expiry = undefined;
    this.#leaderChange.abort();
  }

  #add(
    encoded: EncodedCommand,
    { id, signal, timeoutMs = DEFAULT_TIMEOUT_MS }: SubmitOptions,
    resolve: OpenCommand['resolve'],
    reject: OpenCommand['reject'],
  ): OpenCommand {
    const { bytes } = encoded;
    if (signal?.aborted === true) throw abortedError(signal);
    if (this.#open.size >= OPEN_COUNT_MAX || this.#openBytes + bytes > OPEN_BYTES_MAX) {
      const open = `${this.#open.size} commands with ${this.#openBytes} bytes are open`;
      throw new ClusterError('OVERLOADED', `${open}; wait for some before you submit more`);
    }
    const number = this.#nextNumber++;
    const command: OpenCommand = {
      number,
      line: encodeLine(number, id, encoded),
      bytes,
      timeoutMs,
      endMs: this.#parts.host.clock.nowMs() + timeoutMs,
      resolve,
      reject,
      stopListening: undefined,
      isInFlight: false,
      mayHaveRun: false,
      lastFailure: NO_ANSWER,
    };
    if (signal !== undefined) {
      const onAbort = (): void =>
        this.#end(command).reject(abortedError(signal, mayHaveRun(command)));
      signal.addEventListener('abort', onAbort);
      command.stopListening = () => signal.removeEventListener('abort', onAbort);
    }
    this.#open.set(number, command);
    this.#openBytes += bytes;
    // While nothing can be sent, commands that were given up must not pile up here.
    if (this.#unsent.length > 2 * this.#open.size) this.#dropEnded();
    this.#unsent.push(command);
    this.#expireAt(command.endMs);
    this.#sendSoon();
    return command;
  }

  #reason(command: OpenCommand): string {
    return this.#parts.server.status.problem ?? command.lastFailure;
  }

  #dropEnded(): void {
    this.#unsent = this.#unsent.filter(({ number }) => this.#open.has(number));
  }

  #followLeader(): void {
    const leaderId = this.#parts.server.status.view?.log.leaderId;
    if (leaderId === this.#leaderId) return;
    this.#leaderId = leaderId;
    this.#isRelayed = false;
    this.isToldCommits = false;
    // The former leader may be frozen, and would hold its batches until their timeout.
    this.#leaderChange.abort();
    this.#leaderChange = new Cancellation();
  }

  /** A quiet group would notice the death of its leader late. */
  #wakeGroup(): void {
    const { view, raft } = this.#parts.server.status;
    if (view?.log.isQuiet === true && this.#open.size > 0) raft?.wake();
  }

  #sendSoon(): void {
    if (this.#isSendDue) return;
    this.#isSendDue = true;
    this.#parts.host.clock.defer(() => {
      this.#isSendDue = false;
      this.#wakeGroup();
      while (this.#unsent.length > 0 && this.#inFlightCount < IN_FLIGHT_BATCH_COUNT_MAX)
        void this.#send(this.#nextBatch());
    });
  }

  #nextBatch(): OpenCommand[] {
    let count = 0;
    for (let bytes = 0; count < BATCH_COUNT_MAX && bytes < BATCH_BYTES; count += 1)
      bytes += this.#unsent[count]?.bytes ?? BATCH_BYTES;
    return this.#unsent.splice(0, count);
  }

  async #send(commands: readonly OpenCommand[]): Promise<void> {
    const isOpen = ({ number }: OpenCommand): boolean => this.#open.has(number);
    this.#inFlightCount += 1;
    // The batch keeps its place while it waits, so an outage costs the same for any number of commands.
    for (let rest = commands.filter(isOpen); rest.length > 0; rest = rest.filter(isOpen)) {
      const leaderChange = this.#leaderChange;
      const { takesPart } = STATES[this.#parts.server.status.state];
      if (takesPart && !(await this.#attemptFitting(rest))) await this.#awaitRoom();
      else if (rest.some(isOpen) && leaderChange === this.#leaderChange)
        await this.#parts.server.changes.next();
    }
    this.#inFlightCount -= 1;
    if (this.#unsent.length > 0) this.#sendSoon();
  }

  /** A batch that only waits for room lends its place, or renewals and deletes would wait behind it. */
  async #awaitRoom(): Promise<void> {
    this.#inFlightCount -= 1;
    if (this.#unsent.length > 0) this.#sendSoon();
    await this.#parts.server.changes.next();
    this.#inFlightCount += 1;
  }

  /**
   * Each repeat takes room in the log, so a few elections during a burst could fill a small disk for good.
   *
   * @returns false if no command fits.
   */
  async #attemptFitting(commands: readonly OpenCommand[]): Promise<boolean> {
    const { diskLimits, status } = this.#parts.server;
    const serverCount = status.view?.servers.size ?? 1;
    let ownBytes = 0;
    const fitting = commands.filter(({ mayHaveRun, bytes }) => {
      if (!mayHaveRun || bytes < LARGE_BYTES) return true;
      if (!diskLimits.hasRoomFor(bytes, (this.#repeatedBytes + ownBytes) * serverCount))
        return false;
      ownBytes += bytes;
      return true;
    });
    this.#repeatedBytes += ownBytes;
    if (fitting.length > 0) await this.#attempt(fitting);
    this.#repeatedBytes -= ownBytes;
    return fitting.length > 0;
  }

  async #attempt(commands: readonly OpenCommand[]): Promise<void> {
    const { server, service, membership } = this.#parts;
    const lines = commands.map(({ line }) => line);
    const batch = {
      group: server.status.own.group ?? '',
      recoveryCount: recoveryCountOf(server.status.own),
      sender: membership.run,
      floor: this.#floor,
      lines,
    };
    const attempt = { timeoutMs: ATTEMPT_TIMEOUT_MS, signal: this.#leaderChange };
    const relay =
      this.#isRelayed || server.status.leader === undefined ? this.#pickRelay() : undefined;
    let hasReachedLog = true;
    let failure = NO_ANSWER;
    for (const command of commands) command.isInFlight = true;
    try {
      await this.#receive(commands, service.send(batch, attempt, relay));
    } catch (error) {
      hasReachedLog = !isRpcError(error) || error.mayHaveRun;
      failure = attempt.signal.aborted ? 'the leader has changed' : reasonOf(error);
      // A relay's reason is about the relay, although it says "this server".
      if (relay !== undefined && !attempt.signal.aborted)
        failure = `through ${relay.name}: ${failure}`;
      if (!attempt.signal.aborted) this.#isRelayed = relay === undefined && !isNotHere(error);
    }
    for (const command of commands) {
      command.isInFlight = false;
      command.lastFailure = failure;
      command.mayHaveRun ||= hasReachedLog;
    }
  }

  async #receive(commands: readonly OpenCommand[], parts: AsyncIterable<string>): Promise<void> {
    const { raft, isLeading } = this.#parts.server.status;
    let at = 0;
    for await (const part of parts) {
      for (const item of this.#parts.codec.parseOutcomes(part) as unknown[]) {
        if (at === commands.length && !isLeading) {
          const [term, commitIndex] = item as [number, number];
          raft?.noteCommit({ term, commitIndex });
          this.isToldCommits = true;
        } else this.#settle(commands[at], item as Outcome);
        at += 1;
      }
    }
  }

  #pickRelay(): Member | undefined {
    const { server, membership, host } = this.#parts;
    const { leader, view } = server.status;
    const isOther = (member: Member): boolean =>
      member !== leader && member.name !== membership.name;
    const others = [...(view?.servers.values() ?? [])].filter(isAlive).filter(isOther);
    // A cut between regions also hides the leader's neighbours, and each would cost a timeout.
    const led = view === undefined ? [] : serversWithLeader(view);
    const proven = others.filter((member) => led.includes(member.server.id));
    return pick(host.rng, proven.length > 0 ? proven : others);
  }

  #settle(command: OpenCommand | undefined, received: Outcome): void {
    if (command === undefined || received === null || !this.#open.has(command.number)) return;
    const outcome = decodeOutcome(received);
    if ('code' in outcome)
      this.#end(command).reject(
        errorOf(outcome, command.mayHaveRun || outcome.code !== 'INVALID_VALUE'),
      );
    else this.#end(command).resolve(outcome[0]);
  }

  #end(command: OpenCommand): OpenCommand {
    if (this.#open.delete(command.number)) this.#openBytes -= command.bytes;
    command.stopListening?.();
    command.line = '';
    while (this.#floor < this.#nextNumber && !this.#open.has(this.#floor)) {
      this.#floorWaiters.get(this.#floor)?.();
      this.#floorWaiters.delete(this.#floor++);
    }
    return command;
  }

  #expireAt(atMs: number): void {
    if ((this.#expiry?.atMs ?? Number.POSITIVE_INFINITY) <= atMs) return;
    this.#expiry?.cancel();
    this.#expiry = { atMs, cancel: this.#parts.host.clock.schedule(atMs, () => this.#expire()) };
  }

  #expire(): void {
    const nowMs = this.#parts.host.clock.nowMs();
    let nextMs = Number.POSITIVE_INFINITY;
    for (const command of this.#open.values()) {
      if (command.endMs > nowMs) nextMs = Math.min(nextMs, command.endMs);
      else {
        const reason = this.#reason(command);
        const detail = `the command has no answer after ${command.timeoutMs} ms: ${reason}`;
        this.#end(command).reject(
          new ClusterError('TIMEOUT', detail, { mayHaveRun: mayHaveRun(command) }),
        );
      }
    }
    this.#dropEnded();
    this.#expiry = undefined;
    if (this.#open.size > 0) this.#expireAt(Math.max(nextMs, nowMs + EXPIRY_STEP_MS));
  }
}

function mayHaveRun(command: OpenCommand): boolean {
  return command.isInFlight || command.mayHaveRun;
}
