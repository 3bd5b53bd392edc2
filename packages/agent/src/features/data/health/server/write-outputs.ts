import type { ServerParts } from '../../../../cluster/server-module.js';
import type { AclPermissions } from '../../../../request/access-rule.js';
import { commandError } from '../../../../request/command-error.js';
import { RequestError } from '../../../../request/request-error.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { isFailure } from '../../../../store/apply-entry.js';
import { catalogRegister } from '../../catalog/endpoints.js';
import type { CheckDefinition } from '../../catalog/model.js';
import {
  type CheckOutputs,
  healthCheckOutputs,
  isOutputWritable,
  OUTPUT_BYTES_MAX,
  OUTPUT_COUNT_MAX,
} from '../check-outputs.js';

interface OutputParts {
  readonly holder: Pick<ServerParts['holder'], 'state'>;
  readonly consensus: Pick<ServerParts['consensus'], 'propose'>;
}

/** Writes the permitted outputs with one entry. @returns the ids of the other checks. */
export async function writeOutputs(
  { holder: { state }, consensus }: OutputParts,
  request: CheckOutputs,
  caller: Pick<RequestCaller, 'neighbour' | 'permissionsOf'>,
): Promise<readonly string[]> {
  if (caller.neighbour !== undefined)
    throw new RequestError(
      'INVALID',
      'outputs of checks from another datacenter are refused; send them to a server in the same datacenter as the agent',
    );
  if (request.outputs.length > OUTPUT_COUNT_MAX)
    throw new RequestError('TOO_LARGE', `a request has at most ${OUTPUT_COUNT_MAX} outputs`);
  const bytes = healthCheckOutputs.request.encode(request).length;
  if (bytes > OUTPUT_BYTES_MAX)
    throw new RequestError('TOO_LARGE', `a request has at most ${OUTPUT_BYTES_MAX} bytes`);
  const { node, outputs } = request;
  const tokens = new Set(outputs.map(({ token }) => token));
  const rights = new Map(Array.from(tokens, (token) => [token, rightsOf(token, caller)]));
  const checks: CheckDefinition[] = [];
  const leftOut: string[] = [];
  for (const { check, token } of outputs) {
    const may = rights.get(token);
    if (may !== undefined && isOutputWritable(state, node.node, check, may)) checks.push(check);
    else leftOut.push(check.checkId);
  }
  if (checks.length === 0) return leftOut;
  const registration = { type: 'register', node, skipNodeUpdate: true, checks } as const;
  const entry = catalogRegister.command(registration, undefined, state);
  if (isFailure(entry)) throw commandError(entry);
  const outcome = catalogRegister.answer(await consensus.propose(entry));
  if (isFailure(outcome)) throw commandError(outcome);
  return leftOut;
}

/** Returns undefined for a refused token. Its own registration will tell the agent the reason. */
function rightsOf(
  token: string,
  caller: Pick<RequestCaller, 'permissionsOf'>,
): AclPermissions | undefined {
  try {
    return caller.permissionsOf?.(token);
  } catch (error) {
    if (error instanceof RequestError) return undefined;
    throw error;
  }
}
