import ipaddr from 'ipaddr.js';
import type { ConfigHost, HostAddress } from './config-host.js';

/** The value that one stage of a template passes to the next: addresses of the machine, or text. */
export type TemplateValue = readonly HostAddress[] | string;

/** Argument of a function: a text or a number. */
export type TemplateArgument = string | number;

/** Thrown when a template uses an unknown name, or has no result. */
export class TemplateProblem extends Error {}

type Source = (host: ConfigHost, args: readonly TemplateArgument[]) => TemplateValue;
type Step = (
  input: readonly HostAddress[],
  args: readonly TemplateArgument[],
  host: ConfigHost,
) => TemplateValue;

/**
 * Functions that can begin a template.
 *
 * Source: github.com/hashicorp/go-sockaddr/template.
 */
export const SOURCES: Readonly<Record<string, Source>> = {
  GetAllInterfaces: (host) => allOf(host),
  GetDefaultInterfaces: (host) => allOf(host).filter((entry) => isDefault(host, entry)),
  GetPrivateInterfaces: (host) => routed(host).filter(isPrivate),
  GetPublicInterfaces: (host) => routed(host).filter((entry) => !isPrivate(entry)),
  GetPrivateIP: (host) => firstText(preferred(host).filter(isPrivate)),
  GetPrivateIPs: (host) => textOf(preferred(host).filter(isPrivate), ' '),
  GetPublicIP: (host) => firstText(preferred(host).filter((entry) => !isPrivate(entry))),
  GetPublicIPs: (host) =>
    textOf(
      preferred(host).filter((entry) => !isPrivate(entry)),
      ' ',
    ),
  GetInterfaceIP: (host, args) => firstText(ofInterface(host, args)),
  GetInterfaceIPs: (host, args) => textOf(ofInterface(host, args), ' '),
};

/** Functions that take the value in front of a pipe. */
export const STEPS: Readonly<Record<string, Step>> = {
  include: (input, args) => input.filter(selector(args)),
  exclude: (input, args) => {
    const isChosen = selector(args);
    return input.filter((entry) => !isChosen(entry));
  },
  sort: (input, [by = ''], host) => sorted(input, String(by), host),
  unique: (input, [by = '']) => {
    const seen = new Set<string>();
    return input.filter((entry) => {
      const value = attribute(entry, String(by));
      return !seen.has(value) && seen.add(value);
    });
  },
  limit: (input, [count = 0]) => input.slice(0, Number(count)),
  offset: (input, [count = 0]) => input.slice(Number(count)),
  attr: (input, [name = 'address']) => {
    const [first] = input;
    return first === undefined ? '' : attribute(first, String(name));
  },
  join: (input, [name = 'address', separator = ' ']) =>
    input.map((entry) => attribute(entry, String(name))).join(String(separator)),
};

/** The addresses that other machines can reach, those of the default route's interface first. */
export function routedAddresses(host: ConfigHost): readonly string[] {
  return routed(host).map(({ address }) => address);
}

/** Lists the machine's addresses, for an error about a template that matches none of them. */
export function describeAddresses(host: ConfigHost): string {
  const all = allOf(host).map(({ address }) => address);
  return all.length === 0 ? 'this machine has no address' : `this machine has ${all.join(', ')}`;
}

/** The machine with its interfaces that have no carrier, for a template that names an interface. */
export function withIdleInterfaces(host: ConfigHost): ConfigHost {
  const addresses: ConfigHost['addresses'] = (options) =>
    host
      .addresses({ hasLoopback: false, ...options, includesIdle: true })
      .filter(({ interfaceName }) => interfaceName !== '');
  return { ...host, addresses, defaultInterface: () => host.defaultInterface?.() };
}

function allOf(host: ConfigHost): readonly HostAddress[] {
  return host.addresses({ hasLoopback: true });
}

function isDefault(host: ConfigHost, { interfaceName }: HostAddress): boolean {
  const name = host.defaultInterface?.();
  return name === undefined || name === interfaceName;
}

/**
 * Addresses that other machines can reach. The interface with the default route comes first, and IPv4
 * before IPv6.
 */
function routed(host: ConfigHost): readonly HostAddress[] {
  const rank = (entry: HostAddress): number =>
    (isDefault(host, entry) ? 0 : 2) + (entry.isIpv6 ? 1 : 0);
  return host
    .addresses()
    .filter(({ address }) => rangeOf(address) !== 'linkLocal')
    .sort((one, other) => rank(one) - rank(other));
}

/** The IPv4 addresses that other machines can reach, or the IPv6 ones if there are none. */
function preferred(host: ConfigHost): readonly HostAddress[] {
  const all = routed(host);
  return all.every(({ isIpv6 }) => isIpv6) ? all : all.filter(({ isIpv6 }) => !isIpv6);
}

function ofInterface(
  host: ConfigHost,
  [name]: readonly TemplateArgument[],
): readonly HostAddress[] {
  const all = allOf(withIdleInterfaces(host));
  const found = all.filter(({ interfaceName }) => interfaceName === name);
  if (found.length === 0) {
    const names = [...new Set(all.map(({ interfaceName }) => interfaceName))].join(', ');
    throw new TemplateProblem(`there is no interface ${JSON.stringify(name)}; there are ${names}`);
  }
  const ipv4 = found.filter(({ isIpv6 }) => !isIpv6);
  return ipv4.length > 0 ? ipv4 : found;
}

function rangeOf(address: string): string {
  return ipaddr.isValid(address) ? ipaddr.parse(address).range() : 'none';
}

/**
 * Whether an address is private: in RFC 1918, the shared space of RFC 6598, or IPv6's unique local
 * addresses.
 */
function isPrivate({ address }: HostAddress): boolean {
  return ['private', 'carrierGradeNat', 'uniqueLocal'].includes(rangeOf(address));
}

function firstText(entries: readonly HostAddress[]): string {
  return entries[0]?.address ?? '';
}

function textOf(entries: readonly HostAddress[], separator: string): string {
  return entries.map(({ address }) => address).join(separator);
}

function attribute(entry: HostAddress, name: string): string {
  switch (name.toLowerCase()) {
    case 'address':
    case 'string':
      return entry.address;
    case 'name':
      return entry.interfaceName;
    case 'type':
      return entry.isIpv6 ? 'IPv6' : 'IPv4';
    default:
      throw new TemplateProblem(`"${name}" is not a known attribute; use address, name or type`);
  }
}

type Order = (one: HostAddress, other: HostAddress) => number;

/** Sorts by a list of orders such as `default,-size`; each later order breaks the ties so far. */
function sorted(input: readonly HostAddress[], by: string, host: ConfigHost): HostAddress[] {
  const orders = by.split(',').map((word) => orderOf(word.trim(), host));
  return [...input].sort((one, other) =>
    orders.reduce((difference, order) => difference || order(one, other), 0),
  );
}

/** The order that a word names. A `-` before the name reverses it. */
function orderOf(word: string, host: ConfigHost): Order {
  const name = word.replace(/^[+-]/, '').toLowerCase();
  const sign = word.startsWith('-') ? -1 : 1;
  const firstIf =
    (isFirst: (entry: HostAddress) => boolean): Order =>
    (one, other) =>
      sign * (Number(isFirst(other)) - Number(isFirst(one)));
  switch (name) {
    case 'default':
      return firstIf((entry) => isDefault(host, entry));
    case 'private':
      // This order counts every special range of RFC 6890 as private, even loopback.
      return firstIf(({ address }) => rangeOf(address) !== 'unicast');
    case 'size':
      // The largest network comes first. Sizes of IPv4 and IPv6 networks cannot be compared, so
      // IPv4 comes first in both directions.
      return (one, other) =>
        Number(one.isIpv6) - Number(other.isIpv6) ||
        sign * ((one.prefixLength ?? 0) - (other.prefixLength ?? 0));
    case 'port':
      // The addresses of interfaces have no port, so they are all equal in this order.
      return () => 0;
    case 'address':
    case 'string':
    case 'name':
    case 'type':
      return (one, other) =>
        sign * attribute(one, name).localeCompare(attribute(other, name), 'en', { numeric: true });
    default:
      throw new TemplateProblem(
        `"${word}" is not a known sort order; use address, default, name, port, private, size or type`,
      );
  }
}

/** Networks by the RFC numbers that templates use. */
const RFC_NETWORKS: Readonly<Record<string, readonly string[]>> = {
  '1918': ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'],
  '3927': ['169.254.0.0/16'],
  '4193': ['fc00::/7'],
  '6598': ['100.64.0.0/10'],
  '6890': ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', '127.0.0.0/8'],
};

function isInNetwork(address: string, network: string): boolean {
  if (!ipaddr.isValidCIDR(network)) throw new TemplateProblem(`"${network}" is not a network`);
  const [base, bits] = ipaddr.parseCIDR(network);
  const parsed = ipaddr.parse(address);
  return parsed.kind() === base.kind() && parsed.match([base, bits]);
}

function selector([by = '', what = '']: readonly TemplateArgument[]): (
  entry: HostAddress,
) => boolean {
  const wanted = String(what);
  switch (String(by).toLowerCase()) {
    case 'name':
    case 'address': {
      const pattern = new RegExp(wanted);
      return (entry) => pattern.test(attribute(entry, String(by)));
    }
    case 'type':
      return (entry) =>
        /^ip$/i.test(wanted) || attribute(entry, 'type').toLowerCase() === wanted.toLowerCase();
    case 'network':
      return ({ address }) => isInNetwork(address, wanted);
    case 'rfc': {
      const networks = wanted
        .split('|')
        .map((number) => RFC_NETWORKS[number] ?? unknownRfc(number));
      return ({ address }) => networks.flat().some((network) => isInNetwork(address, network));
    }
    case 'flag':
    case 'flags':
      return (entry) =>
        wanted.split('|').every((flag) => FLAGS[flag]?.(entry) ?? unknownFlag(flag));
    default:
      throw new TemplateProblem(`addresses cannot be chosen by "${by}"`);
  }
}

/** Flags of interfaces. `up` is always true, because only such interfaces are listed. */
const FLAGS: Readonly<Record<string, (entry: HostAddress) => boolean>> = {
  up: () => true,
  loopback: ({ address }) => rangeOf(address) === 'loopback',
  forwardable: ({ address }) => !['loopback', 'linkLocal'].includes(rangeOf(address)),
};

function unknownFlag(flag: string): never {
  throw new TemplateProblem(
    `"${flag}" is not a known flag; use one of ${Object.keys(FLAGS).join(', ')}`,
  );
}

function unknownRfc(number: string): never {
  throw new TemplateProblem(`the networks of RFC ${number} are not known here`);
}
