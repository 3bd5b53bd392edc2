import { type Committed, type Data, numberOf, type Truth } from './datacenter.js';

function valuesOf({ items }: Data): string {
  const live = [...items.values()].filter(({ value }) => value !== undefined);
  return `{${live.map((item) => `${item.key}=${numberOf(item)}`).sort()}}`;
}

/**
 * Describes the state after a copy or a merge, unless it is that of the source or the former one. A
 * merge may unite two histories, and may follow a restore that has mixed them already.
 */
export function findMixture(
  { proposal, before, after }: Committed,
  { from, data: source }: Truth,
  isHurt: boolean,
): string | undefined {
  const isBehind =
    before.known.size > 0 && [...before.known].every((write) => source.known.has(write));
  if (proposal.command.action.type === 'merge' && (isHurt || !isBehind)) return undefined;
  const shown = valuesOf(after);
  if (shown === valuesOf(source) || shown === valuesOf(before)) return undefined;
  return `${shown}, a mixture of its own ${valuesOf(before)} and ${valuesOf(source)} of ${from}`;
}
