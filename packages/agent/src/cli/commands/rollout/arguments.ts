import type * as api from '@konsul/client/api';
import {
  type FlagSpec,
  type FlagValues,
  listFlags,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import { parseGoDuration } from '@konsul/runtime/internal';
import { AgentError } from '../../../errors.js';
import { refuseMore } from '../../attempt.js';

/** The flags that describe waves. */
export const scheduleFlags: readonly FlagSpec[] = [
  ...listFlags({
    wave: 'Datacenters of the next wave, separated by commas; * is a wildcard. Repeatable. All other datacenters form a last wave.',
  }),
  ...valueFlags({ hold: 'How long each wave must be healthy before the next opens. Default 1m.' }),
];

/** The fields of a request that {@link scheduleFlags} set. */
export function scheduleOf(flags: FlagValues): api.RolloutSchedule {
  const hold = flags.text('hold')?.trim();
  if (hold !== undefined && parseGoDuration(hold) === undefined) {
    const detail = `-hold must be a duration with a unit of ms, s, m or h, such as 30s or 24h, got ${JSON.stringify(hold)}`;
    throw new AgentError('INVALID_USAGE', detail);
  }
  return {
    Waves: flags.list('wave'),
    ...(hold === undefined ? {} : ({ Hold: hold } satisfies api.RolloutSchedule)),
  };
}

/** The id of a rollout, which is the command's only argument. */
export function rolloutId(positionals: readonly string[]): string {
  refuseMore(positionals, 1);
  const id = positionals[0]?.trim() ?? '';
  if (id !== '') return id;
  throw new AgentError('INVALID_USAGE', 'Missing the ID of the rollout; see "rollout list"');
}
