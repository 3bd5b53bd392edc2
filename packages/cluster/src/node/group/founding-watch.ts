import { isRestored } from '../../core/founding.js';
import { isMajority } from '../../core/group-view.js';
import type { GroupServer, GroupServerParts } from './group-server.js';

/** A server announces its stage while it writes that to its disk. */
const SAVE_MS = 1_000;

/**
 * Finds out when a founding is complete, so that any majority would go on after a crash of all. The
 * leader's own stage is too early for that. A committed command proves it, since every majority holds
 * that. In a group without commands, a majority must have stored the stage.
 */
export function watchFounding(
  server: GroupServer,
  { state, host }: GroupServerParts,
): () => boolean {
  let isComplete = false;
  let sinceMs: number | undefined;
  server.onChange(({ own, view }) => {
    if (isComplete || view === undefined || own.stage !== 'working') return;
    const nowMs = host.clock.nowMs();
    const works = (id: string): boolean => view.servers.get(id)?.server.stage === 'working';
    sinceMs = isMajority(view.log.voters, works) ? (sinceMs ?? nowMs) : undefined;
    const hasCommands = isRestored(view.own.group) ? state.commandIndex > 0 : state.hasCommands();
    isComplete = hasCommands || nowMs - (sinceMs ?? nowMs) >= SAVE_MS;
  });
  return () => isComplete;
}
