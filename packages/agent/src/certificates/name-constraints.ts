import { BlockList, isIP } from 'node:net';
import { AsnConvert } from '@peculiar/asn1-schema';
import { GeneralName, GeneralSubtree, GeneralSubtrees, NameConstraints } from '@peculiar/asn1-x509';
import { decodeCertificate, x509 } from './x509.js';

const NAME_CONSTRAINTS = '2.5.29.30';

/** A certificate extension that allows an authority to sign only for these DNS domains. */
export function permitDomains(domains: readonly string[]): x509.Extension {
  const subtrees = domains.map(
    (dNSName) => new GeneralSubtree({ base: new GeneralName({ dNSName }) }),
  );
  const constraints = new NameConstraints({ permittedSubtrees: new GeneralSubtrees(subtrees) });
  return new x509.Extension(NAME_CONSTRAINTS, true, AsnConvert.serialize(constraints));
}

/** The names that a new certificate should contain. */
export interface WantedNames {
  readonly dns?: readonly string[];
  readonly ips?: readonly string[];
}

/**
 * Returns the reason why an authority, in PEM or decoded, may not sign for these names, or undefined
 * if it may. One forbidden name would make programs refuse the whole certificate. Source: RFC 5280,
 * section 4.2.1.10.
 */
export function constraintProblem(
  authority: string | x509.X509Certificate,
  { dns = [], ips = [] }: WantedNames,
): string | undefined {
  const certificate = typeof authority === 'string' ? decodeCertificate(authority) : authority;
  const extension = certificate.getExtension(NAME_CONSTRAINTS);
  if (extension === null) return undefined;
  const constraints = AsnConvert.parse(extension.value, NameConstraints);
  const [permitted, excluded] = [constraints.permittedSubtrees, constraints.excludedSubtrees].map(
    (subtrees) => (subtrees ?? []).map(({ base }) => base),
  ) as [GeneralName[], GeneralName[]];
  const kinds = [
    { names: dns, rootOf: (base: GeneralName) => base.dNSName, isBelow: isInDomain },
    { names: ips, rootOf: (base: GeneralName) => base.iPAddress, isBelow: isInNetwork },
  ];
  for (const { names, rootOf, isBelow } of kinds) {
    const rootsOf = (bases: readonly GeneralName[]): readonly string[] =>
      bases.map(rootOf).filter((root) => root !== undefined);
    const [allowed, forbidden] = [rootsOf(permitted), rootsOf(excluded)];
    for (const name of names) {
      const isAllowed = allowed.length === 0 || allowed.some((root) => isBelow(name, root));
      if (!isAllowed) return `it may sign for ${allowed.join(', ')} only, not for ${name}`;
      const isForbidden = forbidden.some((root) => isBelow(name, root));
      if (isForbidden) return `it may not sign for ${forbidden.join(', ')}, as ${name} is`;
    }
  }
  return undefined;
}

/**
 * Whether a name is in a domain. A domain that begins with a dot only contains the names below it.
 */
function isInDomain(name: string, domain: string): boolean {
  const [lower, end] = [name.toLowerCase(), domain.toLowerCase()];
  return lower === end || end === '' || lower.endsWith(end.startsWith('.') ? end : `.${end}`);
}

function isInNetwork(address: string, network: string): boolean {
  const [start = '', length] = network.split('/');
  const [family, ownFamily] = [start, address].map((ip) => (isIP(ip) === 6 ? 'ipv6' : 'ipv4'));
  if (family !== ownFamily) return false;
  const list = new BlockList();
  list.addSubnet(start, Number(length), family);
  return list.check(address, family);
}
