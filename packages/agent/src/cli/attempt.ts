import { type ApiError, isApiError } from '@konsul/client/fetch';
import { AgentError } from '../errors.js';

/** The API has Consul's words for this error, which blame the id alone. */
const UNKNOWN_ID = /Unknown (service|check) ID ".*Ensure that/;
const OWN_IDS =
  'An agent knows only what was registered with it. If the id is right, ask the agent of its node with -http-addr; "konsul service get NAME" shows the nodes. For an instance without a local agent, ask the load balancer, and add -address.';

/**
 * Awaits a call. If it fails with an `AgentError` other than `INVALID_USAGE`, the error text is
 * prefixed with `words` and a colon.
 */
export async function attempt<T>(words: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof AgentError) || error.code === 'INVALID_USAGE') throw error;
    const advice = UNKNOWN_ID.test(error.detail) ? `\n${OWN_IDS}` : '';
    throw new AgentError(error.code, `${words}: ${error.detail}${advice}`, { cause: error });
  }
}

/** The agent's error answer that has caused an error; undefined if it has another cause. */
export function apiErrorOf(error: unknown): ApiError | undefined {
  if (isApiError(error) && error.status !== undefined) return error;
  return error instanceof Error ? apiErrorOf(error.cause) : undefined;
}

/**
 * Passes a user's input, such as the text of a flag or the content of a file, as a part of a request.
 * The agent validates it, and its error names the cause.
 */
export function unchecked<Part>(input: unknown): Part {
  return input as Part;
}

/** Refuses more arguments than a command accepts. @throws AgentError `INVALID_USAGE`. */
export function refuseMore(positionals: readonly string[], countMax: number): void {
  if (positionals.length <= countMax) return;
  const detail = `Too many arguments (expected ${countMax}, got ${positionals.length})`;
  throw new AgentError('INVALID_USAGE', detail);
}

/**
 * Refuses addresses that begin with a dash: they are most likely misplaced flags. @throws AgentError
 * `INVALID_USAGE`.
 */
export function refuseDashes(addresses: readonly string[]): void {
  const flag = addresses.find((address) => address.startsWith('-'));
  if (flag === undefined) return;
  throw new AgentError('INVALID_USAGE', `${JSON.stringify(flag)} is not an address`);
}
