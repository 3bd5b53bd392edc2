import { type BlockingParameters, blockingQuery, isApiError } from '@konsul/client/fetch/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { notesOf, progressOf } from './render.js';

const PACE = { retryDelayMs: (): number => 1000, answerMsMax: 60_000 };
/** Failures in a row that are tolerated, for example during the election of a leader. */
const FAILURES_MAX = 30;
const FAILED = 'Error following the rollout';
const ROLLED_BACK =
  'The rollout is rolled back automatically. Do not run "konsul global undo": it would revert the change before this rollout.';

/**
 * Prints each step of a rollout until it ends.
 *
 * @returns the exit code: 0 if the rollout is done, 1 if it was rolled back.
 */
export async function follow(
  { client, host }: CommandContext,
  id: string,
  report: (line: string) => void,
): Promise<number> {
  host.progress?.describe('Waiting for the next step of the rollout');
  // Unlike the answer for a single rollout, the list does not contain the changed values.
  const read = (query: BlockingParameters, signal: AbortSignal) =>
    attempt(FAILED, client.request('GET /v1/rollouts', { query, signal }));
  const { signal } = new AbortController();
  let reported = '';
  for await (const outcome of blockingQuery(read, {
    signal,
    clock: host,
    rng: host.rng,
    ...PACE,
  })) {
    if (outcome.type === 'error') {
      const { error, failureCount } = outcome;
      if (reported !== '' && failureCount < FAILURES_MAX) continue;
      throw isApiError(error) ? new AgentError('UNREACHABLE', `${FAILED}: ${error.detail}`) : error;
    }
    const rollout = outcome.answer.json().find((one) => one.ID === id);
    if (rollout === undefined) {
      throw new AgentError(
        'UNEXPECTED_RESPONSE',
        `There is no rollout ${id} in this datacenter; see "konsul rollout list"`,
      );
    }
    const state = rollout.State;
    const line = [`Rollout ${id} is ${state} at wave ${progressOf(rollout)}`, ...notesOf(rollout)];
    if (line.join('; ') !== reported) report(line.join('; '));
    reported = line.join('; ');
    if (state === 'halted') report(ROLLED_BACK);
    if (state !== 'open' && state !== 'paused') return state === 'done' ? 0 : 1;
  }
  return 1;
}
