import type * as api from '@konsul/client/api';
import type { Answer } from '@konsul/client/fetch';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { notesOf, progressOf } from './render.js';

const RETRY_INTERVAL_MS = 1000;
/** Failures in a row that are tolerated, for example during the election of a leader. */
const FAILURES_MAX = 30;
const ROLLED_BACK =
  'The rollout is rolled back automatically. Do not run "konsul global undo": it would revert the change before this rollout.';

/**
 * Prints each step of a rollout until it ends.
 *
 * @returns the exit code: 0 if the rollout is done, 1 if it was rolled back.
 */
export async function follow(
  context: CommandContext,
  id: string,
  report: (line: string) => void,
): Promise<number> {
  context.host.progress?.describe('Waiting for the next step of the rollout');
  let index: number | undefined;
  let reported = '';
  for (;;) {
    const answer = await attempt('Error following the rollout', nextList(context, index));
    index = answer.index || 1;
    const all = answer.json();
    const rollout = all.find((one) => one.ID === id);
    if (rollout === undefined) {
      throw new AgentError('UNEXPECTED_RESPONSE', `There is no rollout ${id} in this datacenter`);
    }
    const state = rollout.State;
    const line = [`Rollout ${id} is ${state} at wave ${progressOf(rollout)}`, ...notesOf(rollout)];
    if (line.join('; ') !== reported) report(line.join('; '));
    reported = line.join('; ');
    if (state === 'halted') report(ROLLED_BACK);
    if (state !== 'open' && state !== 'paused') return state === 'done' ? 0 : 1;
  }
}

/**
 * Returns the list of rollouts: at once without `index`, otherwise by a blocking query, which is
 * retried if it fails. Unlike the answer for a single rollout, the list does not contain the
 * changed values.
 */
async function nextList(
  { client, host }: CommandContext,
  index?: number,
): Promise<Answer<readonly api.Rollout[]>> {
  for (let failures = 1; ; failures += 1) {
    try {
      return await client.request('GET /v1/rollouts', { query: { index } });
    } catch (error) {
      if (index === undefined || failures >= FAILURES_MAX) throw error;
      await host.pause(RETRY_INTERVAL_MS);
    }
  }
}
