import { type GroupView, reportOf } from './group-view.js';

const ACCEPT_PREFIX = 'accept-';
/** The value of `recover` that accepts the outcomes of every replay. */
export const ACCEPT_ALWAYS = 'accept-always';

export function isAcceptValue(value: string): boolean {
  return value === ACCEPT_ALWAYS || /^accept-\w+-i\d+$/.test(value);
}

/**
 * The value of `recover` that accepts one replay of one group. No entry is audited while the group
 * refuses, so the value outlasts a restart, and it fits no later replay.
 */
export function acceptValue(group: string, differsAt: number): string {
  return `${ACCEPT_PREFIX}${group.slice(0, 6)}-i${differsAt}`;
}

/** Says why a server whose replica differs cannot expect a repair; undefined if its leader does not refuse. */
export function replayProblem(view: GroupView): string | undefined {
  const refusal = reportOf(view, view.log.leaderId ?? '')?.refusedReplay;
  if (refusal === undefined) return undefined;
  const head =
    'apply has run old commands again after a restart, with other outcomes than their callers were told, on every voter that is here';
  const back = refusal.isOnDisk
    ? 'To keep the old outcomes, start a voter that has them, or restore a backup'
    : 'To keep the old outcomes, start the earlier program on all members, and let it close before you deploy this one';
  const forward = `To accept the new outcomes, restart all members with the option recover: '${refusal.value}'`;
  return `${head}. ${back}. ${forward}`;
}
