import type { RaftServer } from '@konsul/raft';
import type { CancelSignal } from '@konsul/runtime';
import { abandonValue, firstVotersOf, isRestored } from '../../core/founding.js';
import { FIRST_LED_INDEX } from '../../core/group-view.js';
import type { GroupedServer, LogPosition, OwnServer } from '../../core/member.js';
import {
  type CheckedBackup,
  firstPositionOf,
  restoreError,
  snapshotOf,
} from '../backup/restore.js';
import type { ReplicatedState } from '../state/replicated-state.js';
import { makeOnlyVoter, type ServerParts, startRaftNode, writeFirstSnapshot } from './raft-node.js';

export interface LocalServerParts extends ServerParts {
  readonly state: ReplicatedState;
}

/**
 * This member's server as its directory records it, and the Raft node on that directory. It carries
 * out the steps between the states, one at a time, and decides none of them.
 */
export class LocalServer {
  readonly #parts: LocalServerParts;
  readonly #onStart: (raft: RaftServer<string>) => void;
  #own: OwnServer;
  #raft: RaftServer<string> | undefined;

  constructor(
    own: OwnServer,
    parts: LocalServerParts,
    onStart: (raft: RaftServer<string>) => void,
  ) {
    this.#own = own;
    this.#parts = parts;
    this.#onStart = onStart;
  }

  get own(): OwnServer {
    return this.#own;
  }

  /** The last node that was started. It does not run during a step. */
  get raft(): RaftServer<string> | undefined {
    return this.#raft;
  }

  /** Leaves a group that `recover` gives up, unless a leader has written to this disk. */
  async start(recover: string | undefined): Promise<void> {
    await this.#dropPrepared();
    const { group } = this.#own;
    if (group === undefined) return this.save({});
    const raft = await this.#startRaft();
    if (recover !== abandonValue(group) || isLed(raft)) return this.save({});
    await raft.stop();
    if (isLed(raft)) return this.start(undefined);
    this.#raft = undefined;
    await this.save({ group: undefined, recovery: undefined });
  }

  /** `own` shows the changes at once. */
  save(changes: Partial<OwnServer>): Promise<void> {
    this.#own = { ...this.#own, ...changes };
    return this.#parts.directory.save(this.#own);
  }

  /** @returns false if a leader has counted on this disk since the call, so that the server stays. */
  async enter(group: string): Promise<boolean> {
    const former = this.#raft;
    const configurationIndex = former?.status().configurationIndex;
    await former?.stop();
    const isCounted =
      this.#own.stage === 'new'
        ? isLed(former)
        : former?.status().configurationIndex !== configurationIndex;
    const isFree = !isCounted && !this.#parts.state.hasCommands();
    if (isFree) await this.save(this.#entryInto(group));
    await this.#startRaft();
    return isFree;
  }

  /**
   * Founds a group from a backup. The log is complete before `server.json` names the group, so a
   * founder that is killed has either the whole backup or no group.
   *
   * @param isStillDue - is asked after the copying, which can take minutes.
   * @returns false if no group was founded.
   */
  async restore(
    group: string,
    backup: CheckedBackup,
    { signal, isStillDue }: { signal: CancelSignal; isStillDue: () => Promise<boolean> },
  ): Promise<boolean> {
    const { host, state } = this.#parts;
    const data = snapshotOf(host.disk, backup, signal);
    try {
      await this.save({ preparedGroup: group });
      const snapshot = { data, ...firstPositionOf(backup.info, host.clock.wallMs()) };
      await writeFirstSnapshot({ ...this.#own, group }, snapshot, this.#parts);
      if (!(await isStillDue())) return false;
      await this.save({ ...this.#entryInto(group), preparedGroup: undefined });
      await this.#startRaft().catch(async (error: unknown) => {
        // The machine has refused the backup, and no other member has heard of the group.
        if (!state.hasCommands()) await this.save({ group: undefined, preparedGroup: group });
        throw error;
      });
      return true;
    } catch (cause) {
      throw restoreError(backup.file, cause);
    } finally {
      await this.#dropPrepared();
    }
  }

  /** Makes this server the only voter. After a crash, the next start finds out how far it came. */
  async recover(from: LogPosition, spentRecovers: readonly string[]): Promise<void> {
    await this.#raft?.stop();
    await this.save({ recoveringFrom: from, spentRecovers });
    await makeOnlyVoter(this.#own as GroupedServer, this.#parts);
    await this.#startRaft();
  }

  /** Drops the log and the state of a copy, which then is a new server without a group. */
  async startAnew(): Promise<void> {
    const { directory, state } = this.#parts;
    await this.#raft?.stop();
    this.#raft = undefined;
    await state.clear();
    this.#own = await directory.load(this.#own.expect);
  }

  #entryInto(group: string): Partial<OwnServer> {
    const { id, backup } = this.#own;
    // A restored group keeps its name, so a server that joins it much later has no part in the restore.
    const hasPart = backup !== undefined || firstVotersOf(group).includes(id);
    const isRestorePending = (isRestored(group) && hasPart) || undefined;
    return { group, stage: 'new', recovery: undefined, isRestorePending };
  }

  async #dropPrepared(): Promise<void> {
    const { preparedGroup } = this.#own;
    if (preparedGroup === undefined) return;
    await this.#parts.directory.removeLog(preparedGroup);
    await this.save({ preparedGroup: undefined });
  }

  async #startRaft(): Promise<RaftServer<string>> {
    const own = (): GroupedServer => this.#own as GroupedServer;
    const { recoveringFrom } = this.#own;
    const raft = await startRaftNode(own, this.#parts.state.stateMachine, this.#parts);
    this.#raft = raft;
    this.#onStart(raft);
    if (recoveringFrom !== undefined) await this.#recordRecovery(raft, recoveringFrom);
    return raft;
  }

  #recordRecovery(raft: RaftServer<string>, from: LogPosition): Promise<void> {
    const { id, recovery: former } = this.#own;
    const { configuration, term } = raft.status();
    if (configuration.voters.some((voter) => voter.id !== id))
      return this.save({ recoveringFrom: undefined });
    const message =
      "the group is recovered from this server's log; commands that it never received are lost";
    this.#parts.host.logger.warn(message, { id, lastIndex: from.index });
    const recovery = { id, count: (former?.count ?? 0) + 1, term, from };
    return this.save({ recoveringFrom: undefined, recovery });
  }
}

function isLed(raft: RaftServer<string> | undefined): boolean {
  return (raft?.status().lastIndex ?? 0) >= FIRST_LED_INDEX;
}
