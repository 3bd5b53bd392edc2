/** An agent that reaches no server answers 403 with this text, although nobody refused the token. */
const UNKNOWN_RIGHTS = 'no server says what the token may do';

/**
 * Whether an answer of the agent means that the token is unknown or lacks a right. Every other
 * failure means only that the agent cannot answer for the moment.
 */
export function isRefusal({
  status,
  text,
}: {
  readonly status: number;
  readonly text: string;
}): boolean {
  return status === 403 && !text.includes(UNKNOWN_RIGHTS);
}
