/** The service, node or datacenter to explain, and the datacenter in which to look for it. */
export interface Subject {
  readonly name: string;
  /** Absent if the name does not say it. */
  readonly datacenter?: string;
}

/** `[TAG.]SERVICE.service[.DATACENTER[.dc]]` or `NODE.node[.DATACENTER[.dc]]`. */
const DNS_NAME =
  /^(?:(?:.+\.)?(?<service>[^.]+)\.service|(?<node>.+)\.node)(?:\.(?<place>[^.]+)(?:\.dc)?)?$/i;

/**
 * Reads the name that a user asks about. It may be a DNS name, such as `web.service.dc2.consul`,
 * or the host `web.service.global` of `fetch`.
 */
export function subjectOf(
  asked: string,
  { domain, altDomain }: { readonly domain: string; readonly altDomain?: string | undefined },
): Subject {
  const host = withoutDot(asked);
  const suffixes = [domain, altDomain ?? domain].map((one) => `.${withoutDot(one).toLowerCase()}`);
  const suffix = suffixes.find((one) => host.toLowerCase().endsWith(one));
  if (suffix === undefined && !/\.service\.global$/i.test(host)) return { name: asked };
  const inside = host.slice(0, host.length - (suffix?.length ?? 0));
  // The form of RFC 2782, `_SERVICE._TAG`, has the two names in the other order.
  const usual = inside.replace(/^_([^.]+)\._[^.]+(?:\.service)?(?=\.|$)/i, '$1.service');
  const { service, node, place } = DNS_NAME.exec(usual)?.groups ?? {};
  const name = service ?? node ?? asked;
  const datacenter = place?.toLowerCase() ?? 'global';
  return datacenter === 'global' ? { name } : { name, datacenter };
}

function withoutDot(name: string): string {
  return name.replace(/\.$/, '');
}
