import type { SentCause } from '../messages.js';

/** The causes that the asked agent finds by looking a service up. */
export const lookupCauses = {
  'catalogue-differs': {
    text: 'is not in the catalog as its agent has it',
    cure: 'Look for a program that writes to /v1/catalog for this node, and for refusals in the log of the agent. The agent repairs the catalog every few minutes.',
  },
  'no-dns-name': {
    text: 'has no name in DNS',
    cure: 'Register it under a name of at most 63 letters, digits and dashes. The HTTP API finds it under any name.',
  },
  'dns-off': {
    text: 'answers no DNS queries',
    cure: 'Set ports.dns to a port, and start the agent again.',
  },
  'dns-denied': {
    text: 'has instances that the token of DNS may not read',
    cure: "Create a token for DNS (konsul acl token create -templated-policy=builtin/dns), set it as acl.tokens.dns in the agent's configuration, and load that (konsul reload). If nobody uses DNS, set ports.dns to -1 and restart the agent.",
  },
  'dns-token-missing': {
    text: 'gives no address, and DNS has no token of the datacenter that it asks',
    cure: "Get a token from the operator of that datacenter that may read the service and its nodes. Set it under the datacenter's name in acl.tokens.dns_by_datacenter, and load that (konsul reload).",
  },
  'dns-foreign-empty': {
    text: 'gives no address with the token that DNS has for its datacenter',
    cure: 'Ask the operator of that datacenter whether the service has a working instance, and whether the token exists and may read the service and its nodes.',
  },
  'dns-empty': {
    text: 'gives no address, although the service has working instances',
    cure: 'Correct the name, or the setting, query or config entry that the evidence names.',
  },
  'dns-failing': {
    text: 'cannot be looked up, so DNS answers SERVFAIL',
    cure: 'Fix the problem that the evidence names.',
  },
  'instance-unreachable': {
    text: 'is given to callers, but accepts no TCP connection from this agent',
    cure: 'Compare its registered address and port with those that it listens on, and with the firewalls. Give it a check of that address.',
  },
  'sidecar-absent': {
    text: 'is not connected to its agent; if it still runs, it hears of no new address, intention or certificate',
    cure: "Start the proxy. If it runs, read its log, and compare its token and the agent's address with those that it was given.",
  },
  'upstream-denied': {
    text: 'has an upstream that it may not connect to',
    cure: 'Allow the connection (konsul intention create -replace SOURCE DESTINATION), or remove the upstream.',
  },
} as const;

export function lookupCause(
  cause: keyof typeof lookupCauses,
  subject: string,
  ...evidence: readonly string[]
): SentCause {
  const { text, cure } = lookupCauses[cause];
  return { cause, subject, text: `${subject} ${text}`, cure, evidence };
}
