import type { CancelSignal } from '@konsul/runtime';
import { chooseGroupOfCopy, isRestoreBesideCopy, withoutDeadGroups } from '../../core/copy-role.js';
import {
  abandonValue,
  chooseGroup,
  type GroupChoice,
  isRestored,
  withoutAbandoned,
} from '../../core/founding.js';
import { type GroupKind, OPENERS } from '../../core/group-kind.js';
import { FIRST_LED_INDEX, type GroupView } from '../../core/group-view.js';
import {
  isCopy,
  isOnLoopback,
  type Member,
  serversOf,
  someOf,
  withoutCopies,
} from '../../core/member.js';
import type { CheckedBackup } from '../backup/restore.js';
import type { GroupLinks } from '../links.js';
import { CopyWitnesses } from './copy-witnesses.js';
import { hasLivingServer, haveAllNoGroup } from './founder-check.js';
import type { LocalServer, LocalServerParts } from './local-server.js';
import type { Reports } from './reports.js';
import { groupIdOf } from './server-directory.js';

export interface GroupEntryParts extends LocalServerParts {
  readonly links: GroupLinks;
  readonly recover: string | undefined;
  /** The file of `restoreFrom`, if it is here and may be needed. */
  readonly backup: CheckedBackup | undefined;
  /** Whether a group of this member has the option `restoreFrom`. */
  readonly isRestoring: (kind: GroupKind) => boolean;
  readonly silentPeers: () => readonly string[];
}

/** Chooses a server's group, and enters, founds or restores it. */
export class GroupEntry {
  readonly #local: LocalServer;
  readonly #parts: GroupEntryParts;
  readonly #stopping: CancelSignal;
  readonly #witnesses: CopyWitnesses;
  /** The group of which no server has answered the last question whether it still runs. */
  #doubtedGroup: string | undefined;
  /** The members that have not answered the last attempt to found a group. */
  #silentNames: readonly string[] = [];

  constructor(
    local: LocalServer,
    reports: Reports,
    parts: GroupEntryParts,
    stopping: CancelSignal,
  ) {
    this.#witnesses = new CopyWitnesses(reports, parts.membership, parts.host.clock);
    this.#local = local;
    this.#parts = parts;
    this.#stopping = stopping;
  }

  choice(view: GroupView | undefined, stillForMs: number): GroupChoice {
    const { own } = this.#local;
    if (isCopy(own)) return chooseGroupOfCopy(this.#members());
    const choice = chooseGroup({
      own,
      members: this.#members(),
      silentPeers: own.group === undefined ? this.#parts.silentPeers() : [],
      stillForMs,
      hasFirstConfiguration: (view?.log.configurationIndex ?? 0) < FIRST_LED_INDEX,
    });
    if (choice.type === 'stay') {
      this.#doubtedGroup = undefined;
      this.#silentNames = [];
    }
    if (choice.type === 'stay' || choice.type === 'enter') return choice;
    const blocker = this.#witnesses.blocker();
    if (blocker === undefined || (choice.type === 'wait' && !blocker.hasLeader)) return choice;
    return { type: 'wait', reason: blocker.reason };
  }

  /** Says why `enter` or `found` gets no further, and is tried again; undefined if nothing holds it up. */
  delayReason(): string | undefined {
    if (this.#silentNames.length > 0)
      return `this server bootstraps the group once ${someOf(this.#silentNames)} answers. If that lasts, check this member's link to it, or stop it`;
    if (this.#doubtedGroup === undefined) return undefined;
    const blocker = this.#witnesses.blocker();
    if (blocker?.hasLeader === true) return blocker.reason;
    const names = [...serversOf(this.#members(), this.#doubtedGroup).values()].map(
      ({ name }) => name,
    );
    return `gossip shows a store at ${someOf(names.sort())}, which has not answered. To join that store, check this member's links to its voters. To replace it, stop them`;
  }

  #members(): readonly Member[] {
    const { membership, recover } = this.#parts;
    // A server that has entered the group again has seen its data.
    const isAbandoning = recover !== abandonValue(this.#local.own.group ?? '');
    const all = membership.all();
    const members = withoutAbandoned(withoutCopies(all), isAbandoning ? recover : undefined);
    return isRestoreBesideCopy(all) ? withoutDeadGroups(members) : members;
  }

  /** Whether the group may be the lost one that a restore is to replace. */
  #mayBeDead(group: string): boolean {
    if (isCopy(this.#local.own) || !isRestoreBesideCopy(this.#parts.membership.all())) return false;
    return this.#members().some(
      ({ server }) => server?.group === group && server.stage === 'working',
    );
  }

  async enter(group: string): Promise<void> {
    this.#silentNames = [];
    const mayBeDead = this.#mayBeDead(group);
    if (!mayBeDead || this.#doubtedGroup !== group) this.#doubtedGroup = undefined;
    if (mayBeDead) {
      const configurationIndex = (): unknown => this.#local.raft?.status().configurationIndex;
      const before = configurationIndex();
      const lives = await hasLivingServer(this.#members(), group, this.#parts.links);
      this.#doubtedGroup = lives ? undefined : group;
      // A leader may have counted on this disk meanwhile.
      if (!lives || this.#stopping.aborted || configurationIndex() !== before) return;
    }
    if (!(await this.#local.enter(group))) return;
    const fields = { id: this.#local.own.id, groupId: groupIdOf(group) };
    const { logger } = this.#parts.host;
    logger.info('this server has entered the group', fields);
    if (this.#local.own.backup === undefined) return;
    const servers = [...serversOf(this.#members(), group).values()];
    if (isRestored(group) && servers.every(({ server }) => server.stage !== 'working'))
      logger.info('restoreFrom has no effect here, since another member restores the group');
    else
      logger.warn(
        'restoreFrom has no effect, since this member has discovered an existing group; remove it',
      );
  }

  async found(group: string): Promise<void> {
    const { logger } = this.#parts.host;
    const members = this.#members();
    const silentNames: string[] = [];
    this.#doubtedGroup = undefined;
    const mayFound = await haveAllNoGroup(members, this.#parts, ({ name }) =>
      silentNames.push(name),
    );
    this.#silentNames = silentNames.sort();
    if (!mayFound) return;
    if (isRestored(group)) return this.#restore(group, this.#parts.backup as CheckedBackup);
    if (this.#stopping.aborted || !(await this.#local.enter(group))) return;
    const fields = { id: this.#local.own.id, groupId: groupIdOf(group) };
    logger.info('this server has bootstrapped the group', fields);
    // Nothing tells a first start from the loss of all disks. Groups on loopback are mostly trials.
    if (members.every(isOnLoopback)) return;
    const message =
      'a new group begins with an empty state. If this cluster had data, stop all members, and start them with their former directories';
    logger.warn(message, fields);
  }

  async #restore(group: string, backup: CheckedBackup): Promise<void> {
    const { logger } = this.#parts.host;
    const { file, info } = backup;
    const isStillDue = async (): Promise<boolean> => {
      await this.#witnesses.refresh();
      const choice = this.choice(undefined, Number.POSITIVE_INFINITY);
      if (choice.type !== 'found' || choice.group !== group) return false;
      return (await haveAllNoGroup(this.#members(), this.#parts)) && !this.#stopping.aborted;
    };
    if (!(await this.#local.restore(group, backup, { signal: this.#stopping, isStillDue }))) return;
    const { cluster, index, takenAtMs } = info;
    const fields = { groupId: groupIdOf(group), file, cluster, index, takenAtMs };
    logger.info('this server has bootstrapped the group from a backup', fields);
    for (const other of info.sections.filter((kind) => !this.#parts.isRestoring(kind)))
      logger.warn(`the backup also holds data of ${OPENERS[other]}, which lacks restoreFrom`);
  }
}
