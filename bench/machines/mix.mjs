// The calls of one machine, as packages/agent/test/sim/machine-calls.test.ts counts them.
import { readFileSync } from 'node:fs';

const FILE = new URL('../../test/support/load/machines/call-mixes.json', import.meta.url);

/** By the release whose client agents were counted; `current` is this checkout. */
export const MIXES = JSON.parse(readFileSync(FILE, 'utf8'));

/**
 * The rates of one machine, a second.
 *
 * @param churn - 0 if nothing changes, and 1 if each instance changes every five minutes. Other
 *   values are interpolated.
 * @returns {{ moves: number, calls: Record<string, number> }}
 */
export function ratesAt({ calm, changing }, churn) {
  const between = (low = 0, high = 0) => low + churn * (high - low);
  const kinds = Object.keys({ ...calm.calls, ...changing.calls });
  const calls = kinds.map((kind) => [kind, between(calm.calls[kind], changing.calls[kind])]);
  return { moves: between(calm.moves, changing.moves), calls: Object.fromEntries(calls) };
}
