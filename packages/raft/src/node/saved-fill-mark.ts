// The mark of a filling lies among the known logs, under a key that is no server's id. Release 0.11 keeps that
// entry, whereas it refuses a hard state whose commit index lies beyond the log.
import type { FillMark } from '../core/filling.js';
import type { LogState } from '../storage/raft-storage.js';

export const FILL_MARK_KEY = '';

export function encodeFillMark({ term, index }: FillMark, logId: string | undefined): string {
  return `${term} ${index} ${logId ?? ''}`;
}

/** The mark of an earlier log in the same directory does not count. */
export function decodeFillMark({ knownLogs, logId = '' }: LogState): FillMark | undefined {
  const [, term, index, id] = /^(\d+) (\d+) (.*)$/.exec(knownLogs?.[FILL_MARK_KEY] ?? '') ?? [];
  return id === logId ? { term: Number(term), index: Number(index) } : undefined;
}
