import type { AclTokenSettings } from './access-settings.js';
import type { SecurityFile } from './security-file-fields.js';

/**
 * A part of the configuration that contains the agent's tokens. Tokens change at run time, so read them
 * from here each time.
 */
export interface TokenHolder<Name extends keyof AclTokenSettings> {
  readonly acl: { readonly tokens: Pick<AclTokenSettings, Name> };
}

/** Secret for the agent's own requests; empty: none. */
export function agentTokenOf({ acl: { tokens } }: TokenHolder<'agent' | 'default'>): string {
  return tokens.agent || tokens.default || '';
}

/** Secret for requests and registrations without a token; empty: none. */
export function defaultTokenOf({ acl: { tokens } }: TokenHolder<'default'>): string {
  return tokens.default ?? '';
}

/** Secret for the lookups of DNS; empty: none. */
export function dnsTokenOf({ acl: { tokens } }: TokenHolder<'dns' | 'default'>): string {
  return tokens.dns || tokens.default || '';
}

/** The token that another datacenter has issued for the DNS names there; undefined if there is none. */
export function foreignDnsTokenOf(
  { acl: { tokens } }: TokenHolder<'dnsByDatacenter'>,
  datacenter: string,
): string | undefined {
  const { dnsByDatacenter: all = {} } = tokens;
  return (Object.hasOwn(all, datacenter) && all[datacenter]) || undefined;
}

/** The secrets that a client agent has from its enrolment; empty: none. Settings take precedence. */
export interface GivenTokens {
  readonly agent: string;
  readonly dns: string;
  /** The machine's own token, which also registers the services in configuration files. */
  readonly machine: string;
}

/** Whether an agent is a client that gets its token and certificate by enrolment. */
export function isEnrolling({
  security,
}: {
  readonly security?: SecurityFile | undefined;
}): boolean {
  return security?.format === 2 && security.role === 'client';
}
