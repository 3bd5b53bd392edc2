import { checkOf } from './check-probe.js';
import type { CheckDefinition, CheckStatus } from './model.js';

const RANKS: Readonly<Record<CheckStatus, number>> = { critical: 0, warning: 1, passing: 2 };

/**
 * Begins the output of a check that its node has made worse, and holds the status that the service's
 * token last wrote. Outputs are stored anyway, so this needs no new log format. Logs and backups
 * contain these words: never change them.
 */
const NOTES = /^(?:\[lowered from (passing|warning) with the node's token\] )+/;

/** Removes the note from a check that anybody but the leader has made, so that none is forged. */
export function withoutLoweringNote<Check extends Pick<CheckDefinition, 'output'>>(
  check: Check,
): Check {
  return NOTES.test(check.output) ? { ...check, output: check.output.replace(NOTES, '') } : check;
}

/**
 * Applies a result that was reported with rights on the node alone. Only status and output change,
 * and the status never rises above the one that the service's token last wrote. A missing check
 * counts as passing, as it does for its service's health. It is added without its probe, which an
 * external monitor would run.
 *
 * @returns the check to store; `stored` itself if nothing changes.
 */
export function loweredCheck(
  stored: CheckDefinition | undefined,
  reported: CheckDefinition,
): CheckDefinition | undefined {
  const { node, checkId, name, notes, serviceId, type } = reported;
  const before =
    stored ?? checkOf({ node, checkId, name, notes, serviceId, type, status: 'passing' });
  const best = (NOTES.exec(before.output)?.[1] ?? before.status) as CheckStatus;
  const { status, output } = withoutLoweringNote(reported);
  if (RANKS[status] >= RANKS[best]) {
    return before.status === best ? stored : { ...before, status: best, output };
  }
  const noted = `[lowered from ${best} with the node's token] ${output}`;
  const isSame = before.status === status && before.output === noted;
  return isSame ? stored : { ...before, status, output: noted };
}
