import { covers, isSameVersion } from '@konsul/replicator/core/internal';
import { type Clock, sleep } from '@konsul/runtime/internal';
import type { State } from '../../../../../store/state.js';
import { roleOf } from '../../../../global/federation/table.js';
import type { TokenChanges } from '../../token-changes.js';
import type { Question } from './token-overlay.js';

/** After an answer without news, the other members have this long to bring some. */
const NEWS_MS = 500;

/** An answer about changed tokens, and the datacenter that gave it. */
export interface SourcedAnswer {
  readonly source: string;
  readonly answer: TokenChanges;
}

/** Whether this datacenter is a restored primary that takes no writes yet, and so has no primary to ask. */
export function isRestoredPrimary(state: State): boolean {
  return roleOf(state).closed?.reason === 'restored';
}

/** The other members, except those that are known to have no write that this datacenter lacks. */
export function membersWithNews(state: State, datacenter: string): readonly string[] {
  const { record, closed, line } = roleOf(state);
  const known = closed?.heard.filter(({ seen }) => seen.every((one) => covers(line, one))) ?? [];
  const skipped = new Set([datacenter, ...known.map((one) => one.datacenter)]);
  return record?.members.filter((name) => !skipped.has(name)) ?? [];
}

/**
 * The first answer that is newer than all that the question knows, or else any. Only members that have
 * all of that answer, so repeated questions find the newest one. Rejects if none answers.
 */
export function firstNews(
  answers: readonly Promise<SourcedAnswer>[],
  { held, cursors }: Question,
  clock: Clock,
): Promise<SourcedAnswer> {
  return Promise.any(
    answers.map(async (pending) => {
      const found = await pending;
      const isKnown = isSameVersion(found.answer.cursors.asOf, cursors?.asOf ?? held);
      if (isKnown && answers.length > 1) await sleep(clock, NEWS_MS);
      return found;
    }),
  );
}
