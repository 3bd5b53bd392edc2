import type { RequestError } from '../../../../request/request-error.js';
import { explanationOf, withEvidence } from '../explanation.js';
import type { Explanation } from '../messages.js';
import { gather, type Inquiry } from './inquiry.js';
import { lookupCause } from './lookup-causes.js';

/** Names the setting for a datacenter with tokens of its own, unless the agent has it. */
export function foreignTokenHint({ context, datacenter }: Inquiry): readonly string[] {
  const { config, local } = context;
  if (datacenter === config.datacenter || local.dns.hasTokenOf(datacenter)) return [];
  return [
    `if ${datacenter} has tokens of its own, set one as acl.tokens.dns_by_datacenter.${datacenter}`,
  ];
}

/**
 * Explains a name in a datacenter that refuses to explain it to the caller, as a hub does to its
 * tenants. A lookup with the token of DNS still shows whether this machine finds the name.
 */
export async function explainByLookup(
  inquiry: Inquiry,
  dnsName: string | undefined,
  refusal: RequestError,
): Promise<Explanation> {
  const { context, name, datacenter } = inquiry;
  const { config, local } = context;
  const host = dnsName ?? `${name}.service.${datacenter}.${config.domain.replace(/\.$/, '')}`;
  let isFound = false;
  const evidence = await gather(inquiry, `the lookup of ${host}`, async () => {
    const { instances, failure } = await local.dns.lookUp(host);
    isFound = instances.length > 0;
    // The caller's token has not found these addresses, so they are neither shown nor dialled.
    if (isFound)
      return {
        checked: [`the lookup of ${host}, which has an answer`],
        unchecked: [
          'whether the instances accept connections, since this token may not examine them',
        ],
      };
    const uses = `DNS on ${config.nodeName} uses ${local.dns.tokenName(datacenter)}: ${failure ?? 'it finds no instance'}`;
    const cause = local.dns.hasTokenOf(datacenter) ? 'dns-foreign-empty' : 'dns-token-missing';
    return { causes: [lookupCause(cause, host, uses, ...foreignTokenHint(inquiry))] };
  });
  const unchecked = [`everything inside of ${datacenter} (${refusal.detail})`];
  const kind = /\.node\./i.test(host) ? 'node' : 'service';
  const diagnosis = { isWorking: isFound, causes: [], unchecked };
  return withEvidence(explanationOf(name, [kind], [diagnosis]), [evidence]);
}
