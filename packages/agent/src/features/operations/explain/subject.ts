/** The service, node or datacenter to explain, and the datacenter in which to look for it. */
export interface Subject {
  readonly name: string;
  /** Absent if the name does not say it. */
  readonly datacenter?: string;
}

interface Domains {
  readonly domain: string;
  readonly altDomain?: string | undefined;
}

/** `[TAG.]SERVICE.service[.DATACENTER[.dc]]`, and likewise `connect`, `query` and `node`. */
const DNS_NAME =
  /^(?:(?:.+\.)?(?<service>[^.]+)\.(?:service|connect)|.+\.query|(?<node>.+)\.node)(?:\.(?<place>[^.]+)(?:\.dc)?)?$/i;

/**
 * Reads the name that a user asks about. It may be a DNS name, such as `web.service.dc2.consul`,
 * or the host `web.service.global` of `fetch`.
 */
export function subjectOf(asked: string, domains: Domains): Subject {
  const host = withoutDot(asked);
  const suffix = suffixOf(host, domains);
  if (suffix === undefined && !/\.service\.global$/i.test(host)) return { name: asked };
  const inside = host.slice(0, host.length - (suffix?.length ?? 0));
  // The form of RFC 2782, `_SERVICE._TAG`, has the two names in the other order.
  const usual = inside.replace(/^_([^.]+)\._[^.]+(?:\.service)?(?=\.|$)/i, '$1.service');
  const { service, node, place } = DNS_NAME.exec(usual)?.groups ?? {};
  const name = service ?? node ?? asked;
  const datacenter = place?.toLowerCase() ?? 'global';
  return datacenter === 'global' ? { name } : { name, datacenter };
}

/** The asked name without its last dot, if it lies in the agent's domains. */
export function dnsNameOf(asked: string, domains: Domains): string | undefined {
  const host = withoutDot(asked);
  return suffixOf(host, domains) === undefined ? undefined : host;
}

function suffixOf(host: string, { domain, altDomain = domain }: Domains): string | undefined {
  const suffixes = [domain, altDomain].map((one) => `.${withoutDot(one).toLowerCase()}`);
  return suffixes.find((one) => host.toLowerCase().endsWith(one));
}

function withoutDot(name: string): string {
  return name.replace(/\.$/, '');
}
