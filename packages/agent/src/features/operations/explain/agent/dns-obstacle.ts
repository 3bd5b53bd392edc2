import { answerWithin } from '../../../../cluster/promises.js';
import { AGENT_SERVICES } from '../../../../config/agent-services.js';
import { dnsNameProblem } from '../../../../config/dns-name.js';
import { RequestError } from '../../../../request/request-error.js';
import type { ExplainContext } from './inquiry.js';

/** The pages must also answer while no server can tell the rights of a token. */
const TIMEOUT_MS = 1000;

export const NO_DNS_NAME = 'Its name is not a valid DNS label.';

export function deniedDnsText(node: string): string {
  return `The token of DNS on ${node} may not read it.`;
}

/**
 * Tells for many services why this agent's DNS has no answer for them, from their names and the
 * rights of its token. `explain` makes a real lookup instead.
 *
 * @param datacenter that of the services. The token's rights in another one are not known here.
 */
export async function dnsObstacles(
  { config, local, clock }: ExplainContext,
  datacenter: string,
): Promise<(service: string) => string | undefined> {
  const mayRead = datacenter === config.datacenter ? await readRight() : () => true;
  return (service) => {
    if (!local.dns.isOn || AGENT_SERVICES.includes(service)) return undefined;
    if (dnsNameProblem(service) !== undefined) return NO_DNS_NAME;
    return mayRead(service) ? undefined : deniedDnsText(config.nodeName);
  };

  async function readRight(): Promise<(service: string) => boolean> {
    try {
      const may = await answerWithin(
        TIMEOUT_MS,
        clock,
        async () => await local.authorizer.permissionsOf(local.dns.token()),
      );
      const mayReadNode = may({ resource: 'node', name: config.nodeName, access: 'read' });
      return (name) => mayReadNode && may({ resource: 'service', name, access: 'read' });
    } catch (error) {
      const isDenied = error instanceof RequestError && error.code === 'DENIED';
      return () => !isDenied;
    }
  }
}
