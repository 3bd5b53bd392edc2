import { createDatacenterRules } from '../../src/agent/datacenter-rules.js';
import type { Relays } from '../../src/features/links/reach/server/relays.js';
import { openAuthorizer } from '../../src/request/authorizer.js';
import type { RequestPathOptions } from '../../src/request/request-path.js';

/** The routes of a server that knows only its direct links, and passes no call on. */
export const noRelays: Relays = {
  relaysTo: () => [],
  pathsTo: () => [],
  isInWanPool: () => false,
  mayRelay: () => false,
  isExpected: () => false,
  isStopped: () => false,
  wasRelayed: () => false,
  mayExist: () => false,
  failuresOf: () => [],
  onChanged: () => () => undefined,
  noteCall: () => undefined,
};

/** Gives a server's request path the rules that an agent has for calls between datacenters. */
export function withDatacenterRules(
  options: RequestPathOptions,
  relays: Relays = noRelays,
): RequestPathOptions {
  const { role, authorizer = openAuthorizer } = options;
  if (role === undefined) return options;
  const datacenterRules = createDatacenterRules({ ...options, role, authorizer, relays });
  return { ...options, datacenterRules };
}
