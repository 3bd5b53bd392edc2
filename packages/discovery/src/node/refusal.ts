import { errorCodeOf } from '@konsul/client/internal';

/**
 * Whether an answer of the agent means that the token is unknown or lacks a right. Every other
 * failure means only that the agent cannot answer for the moment.
 */
export function isRefusal(answer: {
  readonly status: number;
  readonly text: string;
  readonly code?: string | undefined;
}): boolean {
  return answer.status === 403 && errorCodeOf(answer) !== 'RIGHTS_UNKNOWN';
}
