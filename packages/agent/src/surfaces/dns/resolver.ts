import { type Clock, type Rng, shuffle, within } from '@konsul/runtime/internal';
import type { DnsSettings } from '../../config/network-settings.js';
import {
  type AnswerSections,
  type DnsAnswerContext,
  literalAnswer,
  nameServers,
  nodeAnswer,
  pointerAnswer,
  serviceAnswer,
  soaRecord,
} from './answer.js';
import type { AddressFamily, DnsBackend, DnsInstance, DnsOutcome } from './backend.js';
import { byRank } from './instance-order.js';
import { type DnsLookup, parseDnsName } from './name.js';
import { type DnsQuery, subnetAddressOf } from './query.js';
import { type DnsRecord, targetOf } from './record.js';
import { asStale, type DnsResponse, emptyResponse, RCODE, type Rcode } from './response.js';
import { serviceTtlMs, ttlSeconds } from './ttl.js';

/** Whether an answer may contain an instance. */
export function isUsable({ status }: DnsInstance, { onlyPassing }: DnsSettings): boolean {
  return status === 'passing' || (status === 'warning' && !onlyPassing);
}

/** The objects and settings that a resolver needs. */
export interface DnsResolverOptions {
  readonly backend: DnsBackend;
  readonly settings: DnsSettings;
  /** The agent's domains, in lower case and ending in a dot; its own comes first. */
  readonly domains: readonly string[];
  readonly clock: Clock;
  readonly rng: Rng;
  /** Whether the server can forward queries for names outside these domains. */
  readonly hasRecursor: boolean;
  /** Finds addresses of the host names with which instances are registered. */
  readonly resolveHost?: (name: string, type: string) => Promise<readonly DnsRecord[]>;
  /** For a resolver of one query: the age of the last known result that its backend gave, if any. */
  readonly staleAgeMs?: (() => number | undefined) | undefined;
}

/** The result of a query. */
export type Resolution =
  | { readonly type: 'answered'; readonly response: DnsResponse }
  /** The name is outside the agent's domains: forward the query unchanged. */
  | {
      readonly type: 'recurse';
      /**
       * Set if the catalog may have the name after all. Called if the recursors give no record, with
       * whether they have denied the name. It resolves to a response that replaces theirs, if any.
       */
      readonly instead?: (isDenied: boolean) => Promise<DnsResponse | undefined>;
    };

/** The result of a lookup, from which the response is made. */
type Result =
  | {
      readonly type: 'sections';
      readonly sections: AnswerSections;
      readonly dependsOnClient?: boolean;
      readonly authorities?: readonly DnsRecord[];
    }
  | { readonly type: 'rcode'; readonly rcode: Rcode };

/** Maximum length of a chain of CNAME records that is followed within the agent's domains. */
const OWN_CNAME_DEPTH_MAX = 3;
const NAME_SERVER_COUNT_MAX = 3;
/** A reverse lookup goes to the recursors after this time. A last known answer comes before it. */
const REVERSE_WAIT_MS = 1800;
/** Maximum number of host names in SRV records that are looked up for one answer. */
const SRV_HOST_COUNT_MAX = 8;

const MISSING: Result = { type: 'rcode', rcode: RCODE.nameError };
const FAILED: Result = { type: 'rcode', rcode: RCODE.serverFailure };

/** Answers DNS queries from the catalogue. */
export class DnsResolver {
  readonly #options: DnsResolverOptions;

  constructor(options: DnsResolverOptions) {
    this.#options = options;
  }

  /**
   * Builds the response to one query, or tells the caller to forward the query to other DNS
   * servers. Never rejects.
   */
  async resolve(
    query: DnsQuery,
    clientAddress: string,
    recordCountMax?: number,
  ): Promise<Resolution> {
    const { domains, hasRecursor } = this.#options;
    if (query.edns !== undefined && query.edns.version !== 0) {
      return this.#plain(query, RCODE.badVersion);
    }
    const { lookup, domain } = parseDnsName(query.name, domains, query.type === 'SRV');
    if (lookup.type === 'outside' || (lookup.type === 'reverse-branch' && hasRecursor)) {
      return this.#elsewhere(query);
    }
    if (query.type === 'AXFR' || query.type === 'IXFR') {
      return this.#plain(query, RCODE.notImplemented);
    }
    const request: Request = { query, lookup, domain, clientAddress, recordCountMax };
    const looking = this.#look(request).catch(() => FAILED);
    if (lookup.type === 'pointer' && hasRecursor) return await this.#reverse(request, looking);
    return { type: 'answered', response: await this.#marked(request, await looking) };
  }

  /**
   * Forwards a reverse name unless the catalog has it. The recursors' denial is passed on only if a
   * server has just said the same, or resolvers would cache it for an address of the catalog.
   */
  async #reverse(request: Request, looking: Promise<Result>): Promise<Resolution> {
    const { clock, staleAgeMs } = this.#options;
    const { query } = request;
    const early = await (query.isRecursionDesired
      ? within(clock, REVERSE_WAIT_MS, looking)
      : looking);
    if (!query.isRecursionDesired && early === MISSING) return this.#elsewhere(query);
    if (!query.isRecursionDesired || early?.type === 'sections') {
      return { type: 'answered', response: await this.#marked(request, await looking) };
    }
    const instead = async (isDenied: boolean): Promise<DnsResponse | undefined> => {
      const result = await looking;
      const isOutside = result === MISSING && !(isDenied && staleAgeMs?.() !== undefined);
      return isOutside ? undefined : await this.#marked(request, result);
    };
    return { type: 'recurse', instead };
  }

  async #marked(request: Request, result: Result): Promise<DnsResponse> {
    const response = await this.#respond(request, result);
    const ageMs = this.#options.staleAgeMs?.();
    return ageMs === undefined ? response : asStale(response, ageMs);
  }

  /**
   * Handles a name that this agent cannot answer. The query is forwarded if recursors are
   * configured and the client wants recursion. Otherwise it is refused.
   */
  #elsewhere(query: DnsQuery): Resolution {
    const isPassedOn = this.#options.hasRecursor && query.isRecursionDesired;
    return isPassedOn ? { type: 'recurse' } : this.#plain(query, RCODE.refused);
  }

  async #look(request: Request): Promise<Result> {
    const { lookup, query, domain } = request;
    const { backend, settings } = this.#options;
    switch (lookup.type) {
      case 'node': {
        const outcome = await backend.node({ ...lookup, ...familyOf(query) });
        const context = this.#context(request, settings.nodeTtlMs);
        return answered(outcome, (node) => nodeAnswer(node, context));
      }
      case 'service':
        return this.#service(request, lookup);
      case 'query':
        return this.#preparedQuery(request, lookup.query, lookup.datacenter);
      case 'address':
        return {
          type: 'sections',
          sections:
            lookup.address === undefined
              ? NOTHING
              : literalAnswer(lookup.address, this.#context(request, settings.nodeTtlMs)),
        };
      case 'pointer': {
        const outcome = await backend.pointer(lookup);
        const context = this.#context(request, settings.nodeTtlMs);
        return answered(outcome, (pointer) => pointerAnswer(pointer, context));
      }
      case 'branch': {
        const { datacenter } = lookup;
        if (datacenter === undefined) return EMPTY;
        return answered(await backend.datacenter(datacenter), () => NOTHING);
      }
      case 'reverse-branch':
        return EMPTY;
      case 'apex':
        return this.#apex(query, domain);
      case 'unknown':
      case 'outside':
        return MISSING;
      default:
        return lookup satisfies never;
    }
  }

  async #service(
    request: Request,
    lookup: Extract<DnsLookup, { type: 'service' }>,
  ): Promise<Result> {
    const { backend, settings, rng } = this.#options;
    const outcome = await backend.serviceInstances({ ...lookup, ...familyOf(request.query) });
    if (outcome.type !== 'found') return answered(outcome, () => NOTHING);
    const healthy = outcome.value.filter((instance) => isUsable(instance, settings));
    if (healthy.length === 0) return MISSING;
    const context = this.#context(request, serviceTtlMs(lookup.service, settings.serviceTtlMs));
    return { type: 'sections', sections: serviceAnswer(byRank(rng, healthy), context) };
  }

  async #preparedQuery(
    request: Request,
    query: string,
    datacenter: string | undefined,
  ): Promise<Result> {
    const { backend, settings } = this.#options;
    const clientAddress = subnetAddressOf(request.query) ?? request.clientAddress;
    const family = familyOf(request.query);
    const outcome = await backend.preparedQuery({ query, datacenter, clientAddress, ...family });
    if (outcome.type !== 'found') return answered(outcome, () => NOTHING);
    // Do not filter or reorder the instances: the prepared query has already done so.
    const { instances, ttlMs, service } = outcome.value;
    if (instances.length === 0) return MISSING;
    const context = this.#context(request, ttlMs ?? serviceTtlMs(service, settings.serviceTtlMs));
    const sections = serviceAnswer(instances, context);
    return { type: 'sections', sections, dependsOnClient: true };
  }

  async #apex(query: DnsQuery, domain: string): Promise<Result> {
    const { settings, rng, backend } = this.#options;
    const soa = this.#soa(domain);
    const isAny = query.type === 'ANY';
    if (!isAny && query.type !== 'SOA' && query.type !== 'NS') return EMPTY;
    const servers = await backend.servers();
    if (servers.type === 'failed') return FAILED;
    const some = servers.type === 'found' ? shuffle(rng, servers.value) : [];
    const named = nameServers(some.slice(0, NAME_SERVER_COUNT_MAX), {
      domain,
      ttlSeconds: ttlSeconds(settings.nodeTtlMs),
    });
    const answers = query.type === 'NS' ? named.answers : isAny ? [soa, ...named.answers] : [soa];
    return {
      type: 'sections',
      sections: { answers, additionals: named.additionals },
      authorities: query.type === 'SOA' ? named.answers : [],
    };
  }

  #context(request: Request, ttlMs: number): DnsAnswerContext {
    const { settings } = this.#options;
    return {
      name: request.query.name,
      type: request.query.type,
      domain: request.domain,
      ttlSeconds: ttlSeconds(ttlMs),
      hasNodeMetaTxt: settings.nodeMetaTxt,
      aRecordLimit: settings.aRecordLimit,
      recordCountMax: request.recordCountMax,
    };
  }

  async #respond(request: Request, result: Result): Promise<DnsResponse> {
    const base = this.#base(request.query);
    const soa = (): DnsRecord => this.#soa(request.domain, zoneOf(request, result));
    if (result.type === 'rcode') {
      const isMissing = result.rcode === RCODE.nameError;
      return { ...base, rcode: result.rcode, authorities: isMissing ? [soa()] : [] };
    }
    const { answers, additionals } = result.sections;
    const [followed, hosts] = await Promise.all([
      this.#followCname(request, answers),
      this.#hostsOfSrv(request, result.sections),
    ]);
    return {
      ...base,
      answers: afterAlias(answers, followed),
      authorities: answers.length === 0 ? [soa()] : (result.authorities ?? []),
      additionals: [...additionals, ...hosts],
      dependsOnClient:
        result.dependsOnClient === true || this.#leadsToQuery([...followed, ...hosts]),
    };
  }

  /** Whether a host name is that of a prepared query, whose order may depend on the client. */
  #leadsToQuery(records: readonly DnsRecord[]): boolean {
    const { domains } = this.#options;
    return records.some(({ name }) => parseDnsName(name, domains, false).lookup.type === 'query');
  }

  /** The records that a CNAME leads to, from the catalogue or from other servers. */
  async #followCname(request: Request, answers: readonly DnsRecord[]): Promise<DnsRecord[]> {
    const [alias] = answers;
    const { type } = request.query;
    if (alias?.type !== 'CNAME' || type === 'CNAME') return [];
    return await this.#recordsOfHost(request, targetOf(alias) ?? '.', type);
  }

  /**
   * The addresses of external host names in SRV records, so that the client need not look them up.
   */
  async #hostsOfSrv(
    request: Request,
    { answers, additionals }: AnswerSections,
  ): Promise<DnsRecord[]> {
    if (request.query.type !== 'SRV') return [];
    const isAddress = ({ type }: DnsRecord): boolean => type === 'A' || type === 'AAAA';
    const known = new Set(additionals.filter(isAddress).map(({ name }) => name));
    const targets = new Set(answers.map((answer) => targetOf(answer) ?? '.'));
    const unknown = [...targets].filter((target) => !known.has(target));
    const found = unknown
      .slice(0, SRV_HOST_COUNT_MAX)
      .flatMap((target) => ['A', 'AAAA'].map((type) => this.#recordsOfHost(request, target, type)));
    const seen = new Set(additionals.map((record) => JSON.stringify(record)));
    return (await Promise.all(found)).flat().filter((record) => {
      const text = JSON.stringify(record);
      return !seen.has(text) && seen.add(text);
    });
  }

  async #recordsOfHost(request: Request, target: string, type: string): Promise<DnsRecord[]> {
    const depth = request.cnameDepth ?? 0;
    if (depth >= OWN_CNAME_DEPTH_MAX) return [];
    const { lookup, domain } = parseDnsName(target, this.#options.domains, false);
    if (lookup.type === 'outside') {
      if (!request.query.isRecursionDesired) return [];
      const found = await this.#options.resolveHost?.(target, type).catch(() => []);
      return [...(found ?? [])];
    }
    const query = { ...request.query, name: target, type };
    const inner: Request = { ...request, query, lookup, domain, cnameDepth: depth + 1 };
    const result = await this.#look(inner).catch(() => FAILED);
    if (result.type === 'rcode') return [];
    const own = result.sections.answers;
    return afterAlias(own, await this.#followCname(inner, own));
  }

  #plain(query: DnsQuery, rcode: Rcode): Resolution {
    return { type: 'answered', response: { ...this.#base(query), rcode, isAuthoritative: false } };
  }

  #base(query: DnsQuery): DnsResponse {
    return {
      ...emptyResponse(query, RCODE.noError),
      isAuthoritative: true,
      isRecursionAvailable: this.#options.hasRecursor,
    };
  }

  #soa(domain: string, zone: string = domain): DnsRecord {
    const { settings, clock } = this.#options;
    const soa = soaRecord(domain, settings.soa, Math.floor(clock.wallMs() / 1000));
    return { ...soa, name: zone };
  }
}

interface Request {
  readonly query: DnsQuery;
  readonly lookup: DnsLookup;
  readonly domain: string;
  readonly clientAddress: string;
  readonly recordCountMax?: number | undefined;
  readonly cnameDepth?: number;
}

const NOTHING: AnswerSections = { answers: [], additionals: [] };
const EMPTY: Result = { type: 'sections', sections: NOTHING };

/** Puts the records that a CNAME leads to right after it, since trimming keeps the first answers. */
function afterAlias(answers: readonly DnsRecord[], followed: readonly DnsRecord[]): DnsRecord[] {
  return answers.slice(0, 1).concat(followed, answers.slice(1));
}

function familyOf({ type }: DnsQuery): { readonly family?: AddressFamily } {
  if (type === 'A') return { family: 'ipv4' };
  return type === 'AAAA' ? { family: 'ipv6' } : {};
}

/**
 * Returns the zone whose SOA record is sent with a negative answer: the agent's domain, except for
 * reverse names. Resolvers only accept a zone that contains the queried name, and the agent does
 * not know which reverse zone is delegated to it. So it uses the reverse name itself, or its parent
 * if the name is missing.
 */
function zoneOf({ lookup, query, domain }: Request, result: Result): string {
  if (lookup.type !== 'pointer' && lookup.type !== 'reverse-branch') return domain;
  return result === MISSING ? query.name.replace(/^[^.]*\./, '') : query.name;
}

function answered<T>(outcome: DnsOutcome<T>, build: (value: T) => AnswerSections): Result {
  if (outcome.type === 'branch') return EMPTY;
  if (outcome.type === 'missing') return MISSING;
  if (outcome.type === 'failed') return FAILED;
  return { type: 'sections', sections: build(outcome.value) };
}
