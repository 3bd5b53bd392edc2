import { isSameClaim } from '../claim.js';
import { compareHomes, type Home, type HomeSource } from '../home.js';
import { compareGroups, type FederationRecord, hasElections } from '../record.js';
import type { RoleChange } from '../role-change.js';
import type { RoleAction } from '../role-command.js';
import { isPrimary, type RoleState } from '../role-state.js';

/**
 * Sets the home after a command has been applied to the state `before`.
 *
 * No other part of the reducer reads the home. A federation has no home until a command brings one,
 * so logs from before the home give the states that they gave when they were written.
 */
export function settleHome(change: RoleChange, before: RoleState): void {
  const { record } = change.state;
  if (record === undefined) return;
  const known = highestOf(knownHomes(change, before, record));
  if (known === undefined) return;
  const decided = change.refusal === undefined ? decidedHome(change, before, known) : undefined;
  const home = highestOf([known, decided]) ?? known;
  if (record.home === undefined || compareHomes(home, record.home) !== 0) {
    change.update({ record: { ...record, home } });
  }
}

function highestOf(homes: readonly (Home | undefined)[]): Home | undefined {
  return homes
    .filter((home) => home !== undefined)
    .sort(compareHomes)
    .at(-1);
}

function knownHomes(
  { command: { action, home } }: RoleChange,
  before: RoleState,
  record: FederationRecord,
): readonly (Home | undefined)[] {
  // The former record is that of a backup, or of a federation that this datacenter has left.
  if (action.type === 'restore' || action.type === 'join') return [record.home];
  const heard = heardRecord(action);
  const isAgreed = heard?.id === record.id && isSameClaim(heard, record);
  return [record.home, home, before.record?.home, isAgreed ? heard.home : undefined];
}

function heardRecord(action: RoleAction): FederationRecord | undefined {
  return action.type === 'hear' && 'record' in action.message ? action.message.record : undefined;
}

/** The home under the present claim, if the command has decided it. */
function decidedHome(change: RoleChange, before: RoleState, known: Home): Home | undefined {
  const { record } = change.state;
  if (record === undefined) return undefined;
  const { cuts, epoch, primary } = record;
  const homeAt = (datacenter: string, source: HomeSource): Home => ({
    ...(datacenter === known.datacenter ? known : { datacenter, revision: 0 }),
    ...{ source, cuts, epoch },
  });
  const isOwn = isPrimary(change.state, change.context.datacenter);
  const isRemoved = isOwn && record.gone.includes(known.datacenter);
  if (isRemoved || isOperatorsChoice(change, before, known)) return homeAt(primary, 'named');
  // A removal beats a promotion on the other side of a split, so its home must beat that one's, too.
  return change.command.action.type === 'remove' ? homeAt(known.datacenter, 'kept') : undefined;
}

/** Whether the command shows that an operator has chosen the present primary. */
function isOperatorsChoice(change: RoleChange, before: RoleState, known: Home): boolean {
  const { action } = change.command;
  if (action.type === 'promote-without-majority') return true;
  if (action.type === 'lead') return action.isPlanned;
  if (action.type === 'promote' && isPrimary(change.state, change.context.datacenter)) return true;
  const [former, { record }] = [before.record, change.state];
  if (action.type === 'restore' || action.type === 'join') return false;
  if (former === undefined || record === undefined || isSameClaim(former, record)) return false;
  if (before.freeze?.to === record.primary && record.epoch === former.epoch + 1) return true;
  // Without elections only an operator moves the primary. In old logs, that news has no home.
  if (heardRecord(action)?.home !== undefined) return false;
  const isElected = hasElections(record) || compareGroups(former, record) !== 0;
  return !isElected && (record.primary !== former.primary || record.primary === known.datacenter);
}
