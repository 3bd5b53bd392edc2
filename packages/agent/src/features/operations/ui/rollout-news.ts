import { isActive, type Rollout } from '../../governance/rollouts/model.js';

/** How long a halted rollout is shown on the web interface's start page. */
const HALT_SHOWN_MS = 3_600_000;

type Facts = Pick<Rollout, 'state' | 'endedAtMs'> & {
  readonly changes: readonly { readonly key: string }[];
};

/**
 * The rollouts for the start page: those under way, and those that halted lately. A halt needs no
 * more attention once later rollouts have changed all its items successfully.
 */
export function rolloutNews<One extends Facts>(all: readonly One[], nowMs: number): readonly One[] {
  const doneAtMs = new Map<string, number>();
  for (const { changes, endedAtMs } of all.filter(({ state }) => state === 'done')) {
    for (const { key } of changes) doneAtMs.set(key, Math.max(endedAtMs, doneAtMs.get(key) ?? 0));
  }
  const isOpenHalt = ({ state, endedAtMs, changes }: Facts): boolean =>
    state === 'halted' &&
    nowMs - endedAtMs < HALT_SHOWN_MS &&
    // The list is empty if the caller may see none of the changes.
    (changes.length === 0 || changes.some(({ key }) => (doneAtMs.get(key) ?? 0) <= endedAtMs));
  return all.filter((rollout) => isActive(rollout) || isOpenHalt(rollout));
}
