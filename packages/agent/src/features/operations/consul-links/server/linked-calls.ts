import { type AclPermissions, denial } from '../../../../request/access-rule.js';
import type { Answer } from '../../../../request/answer.js';
import type { Authorizer } from '../../../../request/authorizer.js';
import type { Call } from '../../../../request/call.js';
import type { Endpoint } from '../../../../request/endpoint.js';
import type { AnswerMetadata } from '../../../../request/envelope.js';
import { RequestError } from '../../../../request/request-error.js';
import type { ServerRole } from '../../../../request/server-role.js';
import { type PartOptions, showAnswer } from '../../../../request/show-answer.js';
import { PART_WEIGHT_MAX } from '../../../../request/weight.js';
import { isTenant } from '../../../links/areas/trust.js';
import { outsideName, residencyOf } from '../../../residency.js';

/** Consul's answer to a read, as the endpoint would give it. */
export interface LinkedAnswer {
  readonly value: unknown;
  readonly metadata: AnswerMetadata;
}

/** A server's links to datacenters that still run Consul. */
export interface ConsulLinks {
  /** Whether a datacenter has a link, and has not moved yet. */
  has(datacenter: string): boolean;
  /** Whether Consul can answer an endpoint. */
  takes(endpoint: Endpoint): boolean;
  /** Asks Consul with the call's token. Rejects with a RequestError. */
  read(call: Call, datacenter: string): Promise<LinkedAnswer>;
}

export interface LinkedCallParts {
  readonly links: ConsulLinks;
  readonly role: ServerRole;
  readonly authorizer: Authorizer;
  readonly turns: PartOptions['turns'];
}

/** Creates a function that answers for a datacenter that still runs Consul, and for no other. */
export function linkedCalls(parts: LinkedCallParts): (call: Call) => Promise<Answer> | undefined {
  return (call) => {
    const { datacenter } = call.options;
    return parts.links.has(datacenter) && !isTenant(parts.role.state, datacenter)
      ? answerByLink(call, datacenter, parts)
      : undefined;
  };
}

/**
 * Answers a call for a datacenter that still runs Consul. Revocations do not reach Consul, so the
 * caller's rights are checked here before its token is sent, and again on the answer.
 */
async function answerByLink(
  call: Call,
  datacenter: string,
  { links, role, authorizer, turns }: LinkedCallParts,
): Promise<Answer> {
  const { endpoint, options } = call;
  if (!links.takes(endpoint) || options.route?.length) {
    const text = `"${datacenter}" still runs Consul; its link carries only reads of services, nodes and keys. Send other calls to an agent there`;
    throw new RequestError('INVALID', text, { reason: 'RUNS_CONSUL' });
  }
  // The tokens may be part of the data that this datacenter still waits for.
  for (const rule of role.callRules) rule.requireReady?.(endpoint);
  const judge = (): AclPermissions => {
    const residency = residencyOf(role.state, role.facts?.datacenter ?? '');
    const may =
      authorizer.permissionsIn?.(options.token, datacenter) ??
      authorizer.permissionsOf(options.token);
    const refusal =
      residency?.exitRefusal(call, outsideName(datacenter)) ??
      endpoint.rule.authorise(call.request, role.state, may);
    if (refusal !== undefined) throw denial(refusal, may);
    return may;
  };
  judge();
  const token = authorizer.tokenAbroad?.(options.token) ?? options.token;
  const found = await links.read(call.with({ token }), datacenter);
  return await showAnswer(call, found, {
    may: judge(),
    parts: { turns, partWeightMax: PART_WEIGHT_MAX },
  });
}
