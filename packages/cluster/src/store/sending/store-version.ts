import type { CancelSignal } from '@konsul/runtime';
import { STORE_VERSION } from '../../core/group-kind.js';
import { someOf } from '../../core/member.js';
import { olderServers } from '../../core/store-versions.js';
import { ClusterError, isClusterError } from '../../errors.js';
import type { Replica } from '../../node/group/replica.js';
import type { Host } from '../../node/host.js';
import { sleep } from '../../node/waiting.js';
import type { Deadline } from '../api/deadline.js';
import type { Wakeups } from '../api/wakeups.js';
import type { LocalStore } from '../replica/local-store.js';

const LOOK_MS = 500;
/** A server that restarts is mostly back by then, so waiting for it is no news before. */
const PATIENCE_MS = 10_000;

const OFF =
  'these protections are off: writes with the signal of a lock or a job are not fenced, a blocked worker loses its jobs after 10 s, the errors of failed jobs can pass bytesMax, and no map evicts';

export interface VersionParts {
  readonly replica: Replica;
  readonly local: LocalStore;
  readonly wakeups: Wakeups;
  readonly host: Host;
  readonly closing: CancelSignal;
  /** The reason if the move would fill the store. */
  readonly lackOfRoom: () => string | undefined;
}

/**
 * Chooses the version of this member's commands. The first command of a newer version moves the store for
 * good. It is sent as soon as all servers know that version, and the move would not fill the store.
 */
export class StoreVersion {
  readonly #parts: VersionParts;
  #hasSentMove = false;
  #warnedOf: string | undefined;

  constructor(parts: VersionParts) {
    this.#parts = parts;
  }

  /** The version of a command that is submitted at this moment. */
  get ofCommands(): number {
    const { local } = this.#parts;
    return local.hasCaughtUp ? this.#nextVersion() : local.state.version;
  }

  /** The version of the command with which this member begins a term as the leader. */
  get ofFirstCommand(): number {
    return this.#nextVersion();
  }

  /**
   * Waits until this member's replica has the newest version.
   *
   * @param asker - names the call in a refusal.
   * @throws ClusterError STORE_FULL, TIMEOUT, which names the awaited members, and the
   * errors of a read.
   */
  async require(deadline: Deadline, asker: string): Promise<void> {
    const { local, replica } = this.#parts;
    const hasMoved = (): boolean => local.state.version === STORE_VERSION;
    while (!hasMoved()) {
      await local.refresh(deadline.rest);
      const refusal = hasMoved() ? undefined : this.#parts.lackOfRoom();
      if (refusal !== undefined) {
        const detail = `${asker} needs version ${STORE_VERSION} of the store, but ${refusal}`;
        throw new ClusterError('STORE_FULL', detail);
      }
      // The rest of the time is too short for another read.
      const waitMs = deadline.leftMs < 4 * LOOK_MS ? deadline.leftMs + 1 : 2 * LOOK_MS;
      await local.until(hasMoved, waitMs, deadline.signal);
      if (hasMoved()) return;
      const older = this.#olderServers() ?? [];
      const reason = older.length > 0 ? awaitedText(older) : (replica.problem ?? 'it is moving');
      deadline.check(`the call needs version ${STORE_VERSION}, which the store lacks`, reason);
    }
  }

  /** @param sendCommand - sends any command, which then has the version of `ofCommands`. */
  async run(sendCommand: () => Promise<unknown>): Promise<void> {
    const { local, wakeups, host, closing } = this.#parts;
    if (!(await this.#catchUp())) return;
    const startMs = host.clock.nowMs();
    const isWarningDue = (): boolean => this.#isWarningDue(host.clock.nowMs() - startMs);
    const hasMoved = (): boolean => local.state.version === STORE_VERSION;
    while (!closing.aborted && !hasMoved()) {
      if (this.ofCommands > local.state.version) {
        await sendCommand().catch(() => undefined);
        if (!hasMoved()) await sleep(host.clock, LOOK_MS, closing);
      } else if (isWarningDue()) this.#warn();
      else await wakeups.until(() => this.ofCommands === STORE_VERSION || isWarningDue(), closing);
    }
    if (hasMoved() && this.#hasSentMove)
      host.logger.info(`the store has moved to version ${STORE_VERSION}`);
  }

  #nextVersion(): number {
    const { version, revision } = this.#parts.local.state;
    if (version === STORE_VERSION || !this.#mayMove()) return version;
    this.#hasSentMove ||= revision > 0;
    return STORE_VERSION;
  }

  #mayMove(): boolean {
    return this.#olderServers()?.length === 0 && this.#parts.lackOfRoom() === undefined;
  }

  /** @returns false if this member has stopped or closes. */
  async #catchUp(): Promise<boolean> {
    const { local, closing } = this.#parts;
    while (!closing.aborted) {
      try {
        await local.refresh();
        return true;
      } catch (error) {
        if (!isClusterError(error, 'TIMEOUT')) break;
      }
    }
    return false;
  }

  /** Undefined until this member knows the group's servers. */
  #olderServers(): readonly string[] | undefined {
    const { view } = this.#parts.replica;
    return view && view.own.stage === 'working' ? olderServers(view, STORE_VERSION) : undefined;
  }

  /** The kind of reason for which the store keeps its version. */
  #obstacle(): string {
    return this.#parts.lackOfRoom() === undefined ? 'older' : 'full';
  }

  #isWarningDue(waitedMs: number): boolean {
    const obstacle = this.#obstacle();
    if (this.#warnedOf === obstacle || this.#olderServers() === undefined) return false;
    return obstacle !== 'older' || waitedMs >= PATIENCE_MS;
  }

  #warn(): void {
    this.#warnedOf = this.#obstacle();
    const reason = this.#parts.lackOfRoom() ?? awaitedText(this.#olderServers() ?? []);
    this.#parts.host.logger.warn(
      `the store has version 1, so ${OFF}. It does not move, since ${reason}`,
    );
  }
}

function awaitedText(names: readonly string[]): string {
  return `these members are not known to apply version ${STORE_VERSION}: ${someOf(names)}`;
}
