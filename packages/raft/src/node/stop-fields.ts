import type { LogFields } from '@konsul/runtime';
import { isRaftError } from '../errors.js';

const STATE_MACHINE_CURE =
  'correct the state machine and restart; a committed command on which apply throws stops every server, also after a restart, so apply must return a result for a bad command too';

/** The fields of the line with which a server stops because of an error. */
export function stopFields(error: unknown, appliedIndex: number): LogFields {
  if (!isRaftError(error, 'STATE_MACHINE_FAILED')) return { error };
  return { error, appliedIndex, cure: STATE_MACHINE_CURE };
}
