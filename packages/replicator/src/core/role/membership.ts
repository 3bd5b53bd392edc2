import { enlist, hasElections, isOneFederation, SECRETS_MAX, uniteNames } from '../record.js';
import type { RoleChange } from '../role-change.js';
import type { RoleAction, RoleRefusal } from '../role-command.js';
import { abandonMerge, beginAnew, isBeforeRemoval, isOpen, isPrimary } from '../role-state.js';
import { beatOf } from './hearing.js';
import { close, openRun } from './opening.js';

type Action<Type extends RoleAction['type']> = Extract<RoleAction, { readonly type: Type }>;

export function found(change: RoleChange, { secret }: Action<'found'>): RoleRefusal | undefined {
  const { datacenter } = change.context;
  if (change.state.record !== undefined) return 'already-federated';
  const claim = { cuts: 0, epoch: 1, primary: datacenter };
  const id = change.command.random;
  change.update({ record: { ...claim, id, secrets: [secret], members: [datacenter], gone: [] } });
  openRun(change);
  return undefined;
}

/**
 * Adds a datacenter to the federation. Only a primary that accepts writes does so; any other
 * datacenter refuses. Repeating this changes nothing.
 */
export function admit(
  change: RoleChange,
  { datacenter }: Action<'admit'>,
): RoleRefusal | undefined {
  const { record } = change.state;
  if (record === undefined) {
    change.reply = { type: 'stranger', question: '' };
    return 'not-federated';
  }
  if (!isOpen(change.state, change.context.datacenter)) {
    // Answer with a heartbeat, which names the primary.
    change.reply = beatOf(change.state);
    return 'not-primary';
  }
  const enlisted = enlist(record, [datacenter]);
  if (enlisted !== record) change.update({ record: enlisted });
  change.reply = { type: 'joined', record: enlisted };
  return undefined;
}

/**
 * Makes this datacenter a member. Its own items stay until the first comparison with the primary
 * sets them aside. Its history of runs is dropped, since it means nothing in the new federation.
 */
export function join(change: RoleChange, action: Action<'join'>): RoleRefusal | undefined {
  const { record } = change.state;
  if (record !== undefined) {
    if (record.id !== action.record.id) {
      if (record.members.length > 1) return 'already-federated';
    } else if (isOneFederation(record, action.record)) return undefined;
  }
  if (action.record.primary === change.context.datacenter) return 'outdated';
  if (isBeforeRemoval(change.state, action.record)) return 'outdated';
  change.state = beginAnew(change.state, action.record);
  return undefined;
}

export function remove(
  change: RoleChange,
  { datacenter, epoch, secret }: Action<'remove'>,
): RoleRefusal | undefined {
  const { record } = change.state;
  if (record === undefined) return 'not-federated';
  if (!isOpen(change.state, change.context.datacenter)) return 'not-primary';
  if (epoch !== record.epoch) return 'other-claim';
  if (datacenter === change.context.datacenter || !record.members.includes(datacenter)) {
    return 'unknown-datacenter';
  }
  change.update({
    record: {
      ...record,
      secrets: [secret, ...record.secrets].slice(0, SECRETS_MAX),
      members: record.members.filter((name) => name !== datacenter),
      gone: uniteNames(record.gone, [datacenter]),
      cuts: record.cuts + 1,
      epoch: record.epoch + 1,
    },
  });
  if (hasElections(record)) close(change, 'election');
  else openRun(change);
  return undefined;
}

/**
 * Begins a new run (a period as primary) when the primary's process has restarted. Its data
 * directory may be an old copy, and there is no way to detect that. The new run keeps new writes
 * from reusing the versions of lost ones.
 */
export function coldStart(change: RoleChange): void {
  const { closed } = change.state;
  if (isPrimary(change.state, change.context.datacenter) && closed === undefined) openRun(change);
}

/**
 * Handles a state that was replaced by a backup. The datacenter keeps its present role, not that of
 * the backup.
 */
export function restore(change: RoleChange, action: Action<'restore'>): void {
  const { datacenter } = change.context;
  const record = action.record ?? change.state.record;
  const revision = Math.max(action.revision, change.state.revision) + 1;
  if (record === undefined || !record.members.includes(datacenter)) {
    // This datacenter had no federation, and the backup's federation does not list it: it may be a
    // copy for tests. Stay outside, so that the copy does not act for the original datacenter.
    change.state = { ...beginAnew(change.state, undefined), revision };
    return;
  }
  const catchUp = abandonMerge(change.state);
  change.update({ record, freeze: undefined, closed: undefined, catchUp, revision });
  // The backup may lack votes and writes that the group relies on.
  if (change.state.voter !== undefined) change.update({ voter: undefined });
  if (record.primary === datacenter) close(change, 'restored');
}
