import type { SoaSettings } from '../../config/network-settings.js';
import { addressHex, addressType } from './address.js';
import type { DnsInstance, DnsNode, DnsPointer } from './backend.js';
import type { DnsRecord } from './record.js';

/** The sections of an answer. */
export interface AnswerSections {
  readonly answers: readonly DnsRecord[];
  readonly additionals: readonly DnsRecord[];
}

/** The parts of a query that its answer depends on. */
export interface DnsAnswerContext {
  /** The name in the query, in its original letter case. */
  readonly name: string;
  /** The requested record type. */
  readonly type: string;
  /**
   * The agent's domain that the queried name ends in. Names in the answer end in the same domain.
   */
  readonly domain: string;
  readonly ttlSeconds: number;
  /** Whether to add node metadata as TXT records to answers of other types. */
  readonly hasNodeMetaTxt: boolean;
  /** Maximum number of A and AAAA records; 0: no limit. */
  readonly aRecordLimit: number;
  /** The most records that a UDP response has room for. */
  readonly recordCountMax?: number | undefined;
}

/**
 * The priority in SRV records. Other priorities only occur in answers that cover several
 * datacenters.
 */
const SRV_PRIORITY = 1;

/**
 * Maximum numbers of address records and of SRV records in an answer. If more exist, lookups return
 * one record beyond the limit, so that the answer gets marked as truncated.
 */
export const ADDRESS_COUNT_MAX = 4096;
export const SRV_COUNT_MAX = 1024;

const isAsked = (context: DnsAnswerContext, type: DnsRecord['type']): boolean =>
  context.type === type || context.type === 'ANY';

/** The answer for a node's name. */
export function nodeAnswer(node: DnsNode, context: DnsAnswerContext): AnswerSections {
  const { name, ttlSeconds } = context;
  const addresses = addressRecords(node.address, { name, ttlSeconds }).filter((record) =>
    record.type === 'CNAME' ? context.type !== 'TXT' : isAsked(context, record.type),
  );
  const meta = metaRecords(node, { name, ttlSeconds });
  if (isAsked(context, 'TXT')) return { answers: [...addresses, ...meta], additionals: [] };
  const hasMeta = context.hasNodeMetaTxt && addresses.length > 0;
  return { answers: addresses, additionals: hasMeta ? meta : [] };
}

/**
 * The answer for the name of a service or prepared query. Instances are used in the given order
 * until the answer is full, so the caller must filter and sort them beforehand.
 */
export function serviceAnswer(
  instances: Iterable<DnsInstance>,
  context: DnsAnswerContext,
): AnswerSections {
  return context.type === 'SRV'
    ? srvAnswer(instances, context)
    : serviceAddresses(instances, context);
}

function serviceAddresses(
  instances: Iterable<DnsInstance>,
  context: DnsAnswerContext,
): AnswerSections {
  const { name, type, ttlSeconds, aRecordLimit, recordCountMax = Infinity } = context;
  const countMax = Math.min(aRecordLimit || Infinity, ADDRESS_COUNT_MAX + 1, recordCountMax + 1);
  const asked = new Map<string, DnsRecord>();
  let alias: DnsRecord | undefined;
  let hasAddress = false;
  for (const instance of instances) {
    const text = instance.address || instance.node.address;
    for (const record of addressRecords(text, { name, ttlSeconds })) {
      if (record.type === 'CNAME') {
        alias ??= record;
        continue;
      }
      hasAddress = true;
      if (isAsked(context, record.type)) asked.set(text, record);
    }
    // Count only addresses of the requested family: thousands of addresses of the other family may
    // precede the first match.
    if (asked.size === countMax) break;
  }
  if (hasAddress) return { answers: [...asked.values()], additionals: [] };
  // Return only one CNAME, since a name with a CNAME may have no other record.
  const wantsAddress = ['A', 'AAAA', 'ANY', 'CNAME'].includes(type);
  return { answers: wantsAddress && alias !== undefined ? [alias] : [], additionals: [] };
}

/** SRV records and the addresses of their targets. Source: RFC 2782. */
function srvAnswer(instances: Iterable<DnsInstance>, context: DnsAnswerContext): AnswerSections {
  const { name, ttlSeconds } = context;
  const answers: DnsRecord[] = [];
  const additionals = new Map<string, DnsRecord>();
  const seen = new Set<string>();
  for (const instance of instances) {
    const { port } = instance;
    const target = srvTarget(instance, context.domain);
    const key = `${target}:${port}`;
    if (seen.has(key)) continue;
    seen.add(key);
    const weight = instance.weights[instance.status === 'warning' ? 'warning' : 'passing'];
    answers.push({
      type: 'SRV',
      name,
      ttlSeconds,
      priority: SRV_PRIORITY + (instance.rank ?? 0),
      weight: uint16(weight),
      port,
      target,
    });
    for (const extra of targetRecords(instance, target, context)) {
      additionals.set(JSON.stringify(extra), extra);
    }
    if (answers.length > Math.min(SRV_COUNT_MAX, context.recordCountMax ?? Infinity)) break;
  }
  return { answers, additionals: [...additionals.values()] };
}

/** A target must not be an alias (RFC 2782), so a host name is the target itself. */
function srvTarget({ address, node }: DnsInstance, domain: string): string {
  const host = address || node.address;
  if (host !== '' && addressType(host) === undefined) return absolute(host);
  if (address === '') return nodeName(node.node, node.datacenter, domain);
  return `${addressHex(address)}.addr.${node.datacenter}.${domain}`;
}

/** The records of the target of an SRV record. Those of a host name are looked up later. */
function targetRecords(
  { address, node }: DnsInstance,
  name: string,
  { ttlSeconds, hasNodeMetaTxt }: DnsAnswerContext,
): DnsRecord[] {
  const host = address || node.address;
  if (addressType(host) === undefined) return [];
  const meta = hasNodeMetaTxt && address === '' ? metaRecords(node, { name, ttlSeconds }) : [];
  return [...addressRecords(host, { name, ttlSeconds }), ...meta];
}

/** The answer for a reverse name: the name of the node or service with that address. */
export function pointerAnswer(pointer: DnsPointer, context: DnsAnswerContext): AnswerSections {
  const { name, ttlSeconds, domain } = context;
  const target = `${pointer.name}.${pointer.kind}.${pointer.datacenter}.${domain}`;
  const isPointer = isAsked(context, 'PTR');
  return {
    answers: isPointer ? [{ type: 'PTR', name, ttlSeconds, target }] : [],
    additionals: [],
  };
}

/** The answer for an `addr` name, which contains an address itself. */
export function literalAnswer(address: string, context: DnsAnswerContext): AnswerSections {
  const { name, ttlSeconds } = context;
  const records = addressRecords(address, { name, ttlSeconds });
  return { answers: records.filter((record) => isAsked(context, record.type)), additionals: [] };
}

/** NS records of servers and their addresses. */
export function nameServers(
  servers: readonly DnsNode[],
  context: Pick<DnsAnswerContext, 'domain' | 'ttlSeconds'>,
): AnswerSections {
  const { domain, ttlSeconds } = context;
  // Leave out nodes whose names contain characters that host names may not have.
  const usable = servers.filter((server) => /^[A-Za-z0-9-]+$/.test(server.node));
  const named = usable.map((server) => ({
    target: nodeName(server.node, server.datacenter, domain),
    address: server.address,
  }));
  return {
    answers: named.map(({ target }) => ({ type: 'NS', name: domain, ttlSeconds, target })),
    additionals: named.flatMap(({ target, address }) =>
      addressRecords(address, { name: target, ttlSeconds }),
    ),
  };
}

/** The domain's SOA record. `serial` is the time in seconds since 1970. */
export function soaRecord(domain: string, soa: SoaSettings, serial: number): DnsRecord {
  return {
    type: 'SOA',
    name: domain,
    ttlSeconds: soa.minTtlSeconds,
    primary: `ns.${domain}`,
    mailbox: `hostmaster.${domain}`,
    serial,
    refreshSeconds: soa.refreshSeconds,
    retrySeconds: soa.retrySeconds,
    expireSeconds: soa.expireSeconds,
    minTtlSeconds: soa.minTtlSeconds,
  };
}

type Owner = Pick<DnsRecord, 'name' | 'ttlSeconds'>;

function addressRecords(text: string, owner: Owner): DnsRecord[] {
  const type = addressType(text);
  if (type !== undefined) return [{ ...owner, type, address: text }];
  return text === '' ? [] : [{ ...owner, type: 'CNAME', target: absolute(text) }];
}

/**
 * TXT records with node metadata, as `key=value`. If a key begins with `rfc1035-`, the record
 * contains only the value. Source: RFC 1464.
 */
function metaRecords(node: DnsNode, owner: Owner): DnsRecord[] {
  return Object.entries(node.meta)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, value]) => ({
      ...owner,
      type: 'TXT',
      text: key.toLowerCase().startsWith('rfc1035-') ? value : `${escapeKey(key)}=${value}`,
    }));
}

function escapeKey(key: string): string {
  return key
    .replace(/[`=]/g, '`$&')
    .replace(/^[ \t]+|[ \t]+$/g, (spaces) => spaces.replace(/./g, '`$&'));
}

function nodeName(node: string, datacenter: string, domain: string): string {
  return `${node}.node.${datacenter}.${domain}`;
}

function absolute(host: string): string {
  return host.endsWith('.') ? host : `${host}.`;
}

function uint16(value: number): number {
  return Math.min(65_535, Math.max(0, Math.trunc(value)));
}
