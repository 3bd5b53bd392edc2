import type { DeclaredArea } from '../../../config/area-settings.js';
import { tableKey } from '../../../store/byte-string.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { type State, treeOf } from '../../../store/state.js';
import type { AreaCommand } from './commands.js';
import { type Area, areaTable } from './table.js';

type Settings = Partial<Pick<Area, 'retryJoin' | 'relayTo' | 'isTenant' | 'hasTokenInOverviews'>>;

const listText = (list: readonly string[] = []): string => JSON.stringify([...list].sort());

/** The value of each key of a block, in a form that is equal for equal settings. */
const VALUES: Readonly<Record<string, (settings: Settings) => string | boolean>> = {
  retry_join: ({ retryJoin }) => listText(retryJoin),
  relay_to: ({ relayTo }) => listText(relayTo),
  tenant: ({ isTenant }) => isTenant === true,
  token_in_overviews: ({ hasTokenInOverviews }) => hasTokenInOverviews === true,
};

function changedKeys(before: Settings, after: Settings): readonly string[] {
  return Object.entries(VALUES)
    .filter(([, of]) => of(before) !== of(after))
    .map(([key]) => key);
}

/** The keys of a block that an area does not follow. */
export function unmetKeys(declared: DeclaredArea, area: Settings): readonly string[] {
  const { hasTokenInOverviews = area.hasTokenInOverviews } = declared;
  return changedKeys(area, { ...declared, hasTokenInOverviews });
}

/** Equal for equal declarations, in any order of their lists. Servers exchange it, so it never changes. */
export function declarationText(declared: DeclaredArea): string {
  const { peerDatacenter, retryJoin, relayTo, isTenant, hasTokenInOverviews = null } = declared;
  const lists = [retryJoin, relayTo].map((list) => [...list].sort());
  return JSON.stringify([peerDatacenter, ...lists, isTenant, hasTokenInOverviews]);
}

/**
 * Refuses a command that the leader's blocks would undo within seconds. A key that the command leaves
 * as it is may differ from the block.
 */
export function declaredRefusal(
  command: AreaCommand,
  declarations: readonly DeclaredArea[],
  state: State,
): CommandFailure | undefined {
  if (command.type === 'area-update') return undefined;
  const existing = treeOf(state, areaTable).get(tableKey(command.id));
  const peer = 'peerDatacenter' in command ? command.peerDatacenter : existing?.peerDatacenter;
  const declared = declarations.find((one) => one.peerDatacenter === peer?.toLowerCase());
  if (declared === undefined) return undefined;
  const block = `an area block in the servers' configuration`;
  if (command.type === 'area-delete') {
    const text = `The area with "${peer}" is declared by ${block}: remove "${peer}" there, reload the servers, and try again`;
    return commandFailure('AREA_CONFLICT', text);
  }
  const after = settingsAfter(command, existing);
  const keys = unmetKeys(declared, after).filter(
    (key) => existing === undefined || changedKeys(existing, after).includes(key),
  );
  if (keys.length === 0) return undefined;
  const text = `The area with "${peer}" is declared by ${block}: change ${keys.join(' and ')} there, and reload the servers`;
  return commandFailure('AREA_CONFLICT', text);
}

function settingsAfter(
  command: Extract<AreaCommand, { readonly retryJoin: unknown }>,
  existing: Area | undefined,
): Settings {
  if (command.type !== 'area-change') return command;
  return { ...existing, retryJoin: command.retryJoin, relayTo: command.relayTo };
}
