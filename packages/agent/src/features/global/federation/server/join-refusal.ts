import { isReplicatorError } from '@konsul/replicator';
import { RequestError } from '../../../../request/request-error.js';

/**
 * Builds the error text for a failed attempt to join another datacenter's federation, or to preview
 * such a join.
 */
export function joinRefusal(error: unknown, datacenter: string): string {
  if (isUnfounded(error)) {
    return `"${datacenter}" belongs to no federation yet: run "konsul datacenter federate -primary=${datacenter}" there to bootstrap one`;
  }
  return denialIn(error) ?? (error instanceof Error ? error.message : String(error));
}

/** Whether a join has failed because the other datacenter belongs to no federation. */
export function isUnfounded(error: unknown): boolean {
  return isReplicatorError(error, 'REFUSED') && error.refusal === 'not-federated';
}

/**
 * The part of an error that says that access was denied. The other datacenter checks the token of
 * the calling servers, not that of the operator who typed the command.
 */
function denialIn(error: unknown): string | undefined {
  const { cause } = error instanceof Error ? error : {};
  if (!(cause instanceof RequestError) || cause.code !== 'DENIED') return undefined;
  const token = 'the token acl.tokens.replication of the servers here needs acl:write there';
  const fix =
    'run "konsul acl set-agent-token replication TOKEN" at each server here, with such a token. With security files, also write it to their management_token';
  return `the other datacenter refuses: ${cause.detail}; ${token}: ${fix}`;
}

/**
 * Awaits a call to another datacenter. If it fails, throws a RequestError whose text explains the
 * failure to operators.
 */
export async function reasoned<T>(datacenter: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw new RequestError('INVALID', joinRefusal(error, datacenter), { cause: error });
  }
}
