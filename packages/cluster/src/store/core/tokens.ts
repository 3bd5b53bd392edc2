import type { Draft } from './rows.js';

// A fencing token must also be higher than those that a lost history gave out: the one after a backup,
// that of an earlier restore, or a whole former store. Only the wall clock outlives all of them.

/** A restore from a backup skips many terms, and so the tokens that the lost cluster gave out later. */
const TOKENS_OF_A_TERM = 10_000_000;
/** No store gives out tokens this fast, so they stay below the clock. */
const TOKENS_OF_A_MS = 1_000;
/** In the year 2223. It keeps tokens safe integers, whatever the clocks show. */
const WALL_MS_MAX = 8e12;

export function nextToken(draft: Pick<Draft, 'token'>, term: number): number {
  return Math.max(draft.token + 1, term * TOKENS_OF_A_TERM);
}

/**
 * The last token for a leader's first command, from version 2 on: the wall clock in microseconds. If the
 * clocks are behind the tokens, the terms since the last leader count instead.
 *
 * @param wallMs - the time that a majority of the voters' clocks has reached.
 */
export function tokenAtTermStart(
  { token, wallTerm }: Pick<Draft, 'token' | 'wallTerm'>,
  term: number,
  wallMs: number,
): number {
  const byClock = Math.min(wallMs, WALL_MS_MAX) * TOKENS_OF_A_MS;
  return byClock > token ? byClock : token + (term - wallTerm) * TOKENS_OF_A_TERM;
}
