import { addressOfHex, addressOfReverseName, isReverseBranch } from './address.js';
import { labelsOf } from './wire-name.js';

/**
 * The question that a DNS name stands for. All names are in lower case. Without a datacenter, the agent's own is
 * used.
 */
export type DnsLookup =
  | { readonly type: 'node'; readonly node: string; readonly datacenter: string | undefined }
  | {
      readonly type: 'service';
      readonly service: string;
      /** The tag that instances must have; undefined: any. */
      readonly tag: string | undefined;
      /** The name of a port; absent: the default port. */
      readonly port?: string;
      /**
       * Whether to return the service's mesh endpoints, such as its proxies, instead of its
       * ordinary instances.
       */
      readonly isConnect?: true;
      readonly datacenter: string | undefined;
    }
  | { readonly type: 'query'; readonly query: string; readonly datacenter: string | undefined }
  /**
   * An `addr` name, which encodes an address. `address` is undefined if the encoding is invalid.
   */
  | { readonly type: 'address'; readonly address: string | undefined }
  | { readonly type: 'pointer'; readonly address: string }
  /** The agent's domain itself. */
  | { readonly type: 'apex' }
  /**
   * An empty non-terminal: a name that is only a suffix of longer names, so it exists but has no
   * records. It must not be reported as missing, or resolvers that ask label by label would treat
   * all longer names as missing, too. Source: RFC 8020, RFC 9156.
   */
  | { readonly type: 'branch'; readonly datacenter: string | undefined }
  /** A name that is only a suffix of reverse lookup names. */
  | { readonly type: 'reverse-branch' }
  /** A name in the agent's domain, but in no known form. */
  | { readonly type: 'unknown' }
  /** A name outside the agent's domains. */
  | { readonly type: 'outside' };

/** The question that a name stands for, and the domain in it. */
export interface ParsedDnsName {
  readonly lookup: DnsLookup;
  /**
   * The agent's domain that the name ends in. For reverse names and names outside the agent's
   * domains, it is the agent's first domain.
   */
  readonly domain: string;
}

const KINDS: readonly string[] = [
  'service',
  'node',
  'query',
  'addr',
  // The following kinds of names come from Consul. They are listed so that the parser does not
  // mistake them for datacenter names.
  'connect',
  'virtual',
  'ingress',
];

/**
 * Reads the name in a query.
 *
 * @param domains - the agent's domains, each in lower case and ending in a dot; the first is its
 * own.
 * @param isSrv - whether the query is for SRV records, where the word `service` may be left out.
 *
 * Source: Consul's documentation of DNS lookups; RFC 2782 for `_service._tag`.
 */
export function parseDnsName(
  name: string,
  domains: readonly string[],
  isSrv: boolean,
): ParsedDnsName {
  const labels = labelsOf(name.toLowerCase());
  const own = domains[0] ?? '.';
  const address = addressOfReverseName(labels);
  if (address !== undefined) return { lookup: { type: 'pointer', address }, domain: own };
  if (isReverseBranch(labels)) return { lookup: { type: 'reverse-branch' }, domain: own };
  for (const domain of domains) {
    const suffix = labelsOf(domain);
    const inside = labels.slice(0, Math.max(0, labels.length - suffix.length));
    if (labels.slice(inside.length).join('.') !== suffix.join('.')) continue;
    return { lookup: parseInside(inside, isSrv), domain };
  }
  return { lookup: { type: 'outside' }, domain: own };
}

function parseInside(labels: readonly string[], isSrv: boolean): DnsLookup {
  if (labels.length === 0) return { type: 'apex' };
  // Search for the kind (such as `service`) from the right: the part before it is a name, and may
  // contain dots.
  for (let index = labels.length - 1; index >= 0; index -= 1) {
    const label = labels[index] ?? '';
    if (KINDS.includes(label)) {
      return parseKind(label, labels.slice(0, index), labels.slice(index + 1));
    }
    if (isSrv && label.startsWith('_')) {
      return parseKind('service', labels.slice(0, index + 1), labels.slice(index + 1));
    }
  }
  return parseBranch(labels);
}

/**
 * Reads a name without a kind such as `service`. Such a name can only be a suffix of longer names.
 */
function parseBranch(labels: readonly string[]): DnsLookup {
  // Remove leading labels with an underscore, which only SRV names have. SRV names may omit the
  // word `service`, and a resolver that looks up `_web._tcp` may first ask for `_tcp` alone.
  const place = labels.filter((label, at) => at > 1 || !label.startsWith('_'));
  const isWordAlone = place.length % 2 === 1 && (place[0] === 'dc' || place[0] === 'port');
  const parsed = parseLocality(isWordAlone ? place.slice(1) : place);
  return parsed ? { type: 'branch', datacenter: parsed.datacenter } : { type: 'unknown' };
}

function parseKind(kind: string, parts: readonly string[], locality: readonly string[]): DnsLookup {
  const place = parseLocality(locality);
  if (place === undefined) return { type: 'unknown' };
  const { datacenter, port } = place;
  if (port !== undefined && kind !== 'service') return { type: 'unknown' };
  const isTagAlone = kind === 'service' && parts.length === 1 && parts[0]?.startsWith('_') === true;
  if (parts.length === 0 || isTagAlone) return { type: 'branch', datacenter };
  switch (kind) {
    case 'node':
      return { type: 'node', node: parts.join('.'), datacenter };
    case 'service': {
      const lookup = parseService(parts, datacenter);
      if (port === undefined) return lookup;
      return lookup.port === undefined ? { ...lookup, port } : { type: 'unknown' };
    }
    case 'query':
      return parseQuery(parts, datacenter);
    case 'addr':
      return parseAddress(parts);
    case 'connect':
      return {
        type: 'service',
        service: parts.at(-1) ?? '',
        tag: undefined,
        isConnect: true,
        datacenter,
      };
    default:
      return { type: 'unknown' };
  }
}

/**
 * Reads the end of a name: nothing, `<dc>`, or `<dc>.dc` and `<name>.port` in any order. Returns
 * undefined for any other form, including Consul's forms with peers.
 */
function parseLocality(
  labels: readonly string[],
): { readonly datacenter: string | undefined; readonly port?: string | undefined } | undefined {
  if (labels.length < 2) return { datacenter: labels[0] };
  const given: { dc?: string; port?: string } = {};
  for (let at = 0; at < labels.length; at += 2) {
    const [value = '', word] = labels.slice(at, at + 2);
    if ((word !== 'dc' && word !== 'port') || word in given) return undefined;
    given[word] = value;
  }
  return { datacenter: given.dc, port: given.port };
}

function parseService(
  parts: readonly string[],
  datacenter: string | undefined,
): Extract<DnsLookup, { type: 'service' }> {
  const [first = '', second = ''] = parts;
  if (parts.length === 2 && first.startsWith('_') && second.startsWith('_')) {
    const tag = second.slice(1);
    return {
      type: 'service',
      service: first.slice(1),
      tag: tag === 'tcp' ? undefined : tag,
      datacenter,
    };
  }
  if (parts.length === 3 && second === 'port') {
    return { type: 'service', service: parts[2] ?? '', tag: undefined, port: first, datacenter };
  }
  const tag = parts.slice(0, -1).join('.');
  return {
    type: 'service',
    service: parts.at(-1) ?? '',
    tag: tag === '' ? undefined : tag,
    datacenter,
  };
}

function parseQuery(parts: readonly string[], datacenter: string | undefined): DnsLookup {
  const [first = '', second = ''] = parts;
  const isRfc2782 = parts.length === 2 && first.startsWith('_') && second === '_tcp';
  return { type: 'query', query: isRfc2782 ? first.slice(1) : parts.join('.'), datacenter };
}

function parseAddress(parts: readonly string[]): DnsLookup {
  const [hex = ''] = parts;
  if (parts.length !== 1 || !/^[0-9a-f]+$/.test(hex)) return { type: 'unknown' };
  return { type: 'address', address: addressOfHex(hex) };
}
