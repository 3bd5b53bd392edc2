import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { isIP, type Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import type { CancelSignal } from '@konsul/runtime';
import { type AclDemand, type AclPermissions, denial } from '../../request/access-rule.js';
import type { AgentAuthorizer } from '../../request/authorizer.js';
import type { RequestError } from '../../request/request-error.js';
import type {
  CacheOptions,
  Freshness,
  RequestOptions,
  ServeOptions,
} from '../../request/requester.js';
import { type ByteString, fromByteString } from '../../store/byte-string.js';
import { type AclRight, refusalFor, unknownRights } from '../access-rules.js';
import { HttpError, type HttpHeaders } from './http-error.js';
import { decodeJson, type JsonReader } from './json-decode.js';
import { freshnessHeaders } from './read-metadata.js';
import { type BodyLimit, readBody } from './request-body.js';
import { unknownFieldsNotice } from './unknown-fields.js';
import { percentDecode } from './url-path.js';

/** The parts that make up a request. */
export interface ApiRequestParts {
  readonly message: IncomingMessage;
  readonly query: URLSearchParams;
  /** The variable parts of the path, still percent-encoded. */
  readonly parameters: Readonly<Record<string, string | undefined>>;
  /** Aborted when the client no longer waits for the answer. */
  readonly signal: CancelSignal;
  /** Extra options for this request's read, set if the HTTP listener caches responses. */
  readonly caching?: CacheOptions | undefined;
  /** The token to use if the caller sends none. */
  readonly defaultToken: string;
  /** The address that the connection comes from. */
  readonly callerAddress: string;
  /** Looks up the caller's rights for routes that this agent answers itself. */
  readonly authorizer: AgentAuthorizer;
  /** The rights that the route needs, according to its declaration. */
  readonly rights: readonly AclRight[];
}

const JSON_BODY: BodyLimit = {
  bytesMax: 1_048_576,
  advice: 'The limit is fixed.',
};

/** A request to the API: the variable parts of its path, its query, its body and its caller. */
export class ApiRequest {
  readonly query: URLSearchParams;
  readonly signal: CancelSignal;
  readonly #parts: ApiRequestParts;
  #leftOut: Map<string, string> | undefined;
  #noEffect: string | undefined;
  #isPending = false;
  #isDurable = false;
  #rolloutId: string | undefined;
  #isTrimmed = false;
  #isByRegion = false;
  #freshness: Freshness | undefined;
  #route: readonly string[] = [];

  constructor(parts: ApiRequestParts) {
    this.#parts = parts;
    this.query = parts.query;
    this.signal = parts.signal;
  }

  /** The part of the path after the route's prefix, with its escapes. */
  get rawTail(): string {
    return this.#parts.parameters['*'] ?? '';
  }

  /** The part of the path after the route's prefix, as bytes. */
  get tailBytes(): ByteString {
    return percentDecode(this.rawTail) ?? '';
  }

  /** The part of the path after the route's prefix. */
  get tail(): string {
    return this.parameter('*');
  }

  /**
   * The part of the path after the route's prefix. @throws HttpError 400 with this text if it is
   * empty.
   */
  requiredTail(missing: string): string {
    const { tail } = this;
    if (tail === '') throw new HttpError(400, missing);
    return tail;
  }

  /** A variable part of the path, by its name in the route. */
  parameter(name: string): string {
    const value = this.uncheckedParameter(name);
    // NUL separates the names in a table's key, so one name could pass for two.
    if (!value.includes('\0')) return value;
    throw new HttpError(400, 'Invalid URL path: a name cannot contain U+0000');
  }

  /** Like {@link parameter}, but it may contain NUL. That is safe only as the last part of a whole key. */
  uncheckedParameter(name: string): string {
    return fromByteString(percentDecode(this.#parts.parameters[name] ?? '') ?? '');
  }

  /** The first value of a query parameter; empty if there is none. */
  text(name: string): string {
    return this.query.get(name) ?? '';
  }

  /** Whether a query parameter is present, with any value except `0` and `false`. */
  isOn(name: string): boolean {
    return this.query.has(name) && !['0', 'false'].includes(this.text(name));
  }

  /** The header with this lower-case name; empty if there is none. */
  header(name: string): string {
    const value = this.#parts.message.headers[name];
    return Array.isArray(value) ? (value[0] ?? '') : (value ?? '');
  }

  /** The address that the connection comes from, which may be that of a proxy. */
  get connectionAddress(): string {
    return this.#parts.callerAddress;
  }

  /** Whether the caller is this process, or calls by a Unix socket, loopback or the agent's own address. */
  get isFromThisMachine(): boolean {
    const { message, callerAddress } = this.#parts;
    const socket: Socket | undefined = message.socket;
    if (socket === undefined) return true;
    // A TCP connection that was reset early has no remote address either.
    if (callerAddress === '') return !socket.destroyed && socket.localAddress === undefined;
    return /^(?:127\.|::1$)/.test(callerAddress) || socket.remoteAddress === socket.localAddress;
  }

  /** Whether the caller has shown a certificate that the listener trusts. */
  get hasClientCertificate(): boolean {
    return (this.#parts.message.socket as TLSSocket | undefined)?.authorized === true;
  }

  /**
   * The address of the client: the first address in `X-Forwarded-For`, or else the address that the
   * connection comes from.
   */
  get clientAddress(): string {
    const forwarded = this.header('x-forwarded-for').split(',')[0]?.trim() ?? '';
    return isIP(forwarded) === 0 ? this.#parts.callerAddress : forwarded;
  }

  /**
   * The datacenter that should answer; empty: this one. Names of datacenters are always lower case.
   */
  get datacenter(): string {
    return (this.text('datacenter') || this.text('dc')).toLowerCase();
  }

  /** The caller's token, or the agent's default token if the request has none. */
  get token(): string {
    return this.ownToken || this.#parts.defaultToken;
  }

  /** The token in the request; empty if it has none. */
  get ownToken(): string {
    return shownToken(this.query, this.#parts.message.headers);
  }

  /**
   * Looks up the caller's rights, for routes that this agent answers itself. A route that has
   * blocked must call this again, since the token may have expired meanwhile.
   *
   * @throws RequestError DENIED for a token that does not exist.
   */
  async permissions(): Promise<AclPermissions> {
    const { authorizer, rights } = this.#parts;
    const may = await authorizer.permissionsOf(this.token);
    const declared: AclPermissions = (demand) => {
      const right: AclRight = `${demand.resource}:${demand.access}`;
      if (rights.includes(right)) return may(demand);
      throw new TypeError(`the route does not say that it asks for ${right}`);
    };
    const reasonAgainst = (demand: AclDemand): string | undefined => may.reasonAgainst?.(demand);
    return Object.assign(declared, { reasonAgainst }, may.bearer && { bearer: may.bearer });
  }

  /** Checks the caller's rights. @throws RequestError DENIED if the caller lacks one of them. */
  async demand(...demands: readonly AclDemand[]): Promise<void> {
    const may = await this.permissions();
    const refusal = refusalFor(demands, may);
    if (refusal !== undefined) throw denial(refusal, may);
  }

  /**
   * The items that the caller may see. For a long list, call this for a few items at a time. If
   * items are left out, a header of the answer says so, but only to a caller with a token. Apply
   * the caller's filter afterwards, or that header tells whether a hidden item matches.
   *
   * @throws RequestError DENIED if items would be left out while the caller's rights are unknown.
   */
  async visible<Item>(
    items: readonly Item[],
    demandOf: (item: Item) => AclDemand,
  ): Promise<readonly Item[]> {
    const may = await this.permissions();
    const seen = items.filter((item) => may(demandOf(item)));
    const isTrimmed = seen.length < items.length;
    const { unknownBecause } = may.bearer ?? {};
    if (isTrimmed && unknownBecause !== undefined) {
      throw denial(unknownRights(unknownBecause), may);
    }
    // Do not tell callers without a token that items are missing: they must not learn that these
    // exist.
    this.#isTrimmed ||= isTrimmed && may.bearer?.isAnonymous === false;
    return seen;
  }

  /** The options for requests that the agent sends to the servers on behalf of this caller. */
  get options(): RequestOptions {
    const { datacenter, ownToken, signal } = this;
    const token = ownToken || this.#parts.defaultToken;
    const onPending = (): void => {
      this.#isPending = true;
    };
    const onRollout = (id: string): void => {
      // The id ends up in a header, and another datacenter may send any text.
      if (/^[\w.-]{1,128}$/.test(id)) this.#rolloutId = id;
    };
    const onTrimmed = (isByRegion: boolean): void => {
      this.#isTrimmed = true;
      this.#isByRegion ||= isByRegion;
    };
    const onRoute = (route: readonly string[]): void => {
      this.#route = route;
    };
    const onDurable = (): void => {
      this.#isDurable = true;
    };
    const isDurable = this.isOn('durable');
    return {
      datacenter,
      token,
      // The agent's default token was not given for the named datacenter.
      namedDatacenter: token === '' || ownToken !== '' ? datacenter : '',
      isOverview: this.isOn('overview'),
      signal,
      isDurable,
      onDurable,
      onPending,
      onRollout,
      onTrimmed,
      onRoute,
    };
  }

  /**
   * Extra read options that let the listener cache the response. Use them only if the response
   * depends on nothing but the read's result.
   */
  get caching(): CacheOptions | undefined {
    return this.#parts.caching;
  }

  /**
   * Like `options`, plus the consistency mode. For endpoints that a follower may answer if there is
   * no leader.
   */
  get serveOptions(): ServeOptions {
    const consistency = this.isOn('consistent')
      ? 'consistent'
      : this.isOn('stale')
        ? 'stale'
        : 'default';
    const onFreshness = (freshness: Freshness): void => {
      this.#freshness = freshness;
    };
    return { ...this.options, consistency, onFreshness };
  }

  /**
   * Notes, for the header `X-Konsul-Left-Out`, that an overview has not asked a datacenter. The last
   * note counts, since a link can fail or return between two calls of one request.
   */
  leaveOut(datacenter: string, { code, reason }: RequestError): void {
    this.#leftOut ??= new Map();
    const link = code === 'DATACENTER_UNREACHABLE' ? ';unreachable' : '';
    const role = reason === 'TENANT' ? ';tenant' : reason === 'CLOSED_TO_TENANTS' ? ';hub' : '';
    this.#leftOut.set(datacenter, `${datacenter}${role}${link}`);
  }

  /** Notes, for the header `X-Konsul-No-Effect`, that a part of the request is accepted and ignored. */
  noteNoEffect(notice: string): void {
    this.#noEffect = this.#noEffect === undefined ? notice : `${this.#noEffect}; ${notice}`;
  }

  /** Runs a decoder of the body, and notes the unknown fields that it accepts. */
  notingUnknown<T>(decode: (unknown: Set<string>) => T): T {
    const unknown = new Set<string>();
    const value = decode(unknown);
    if (unknown.size > 0) this.noteNoEffect(unknownFieldsNotice(unknown));
    return value;
  }

  /** Whether a read has left out items that the caller's token may not see. */
  get isTrimmed(): boolean {
    return this.#isTrimmed;
  }

  /** Headers that are added to any answer that the route returns, but not if it throws. */
  get answerHeaders(): HttpHeaders {
    return {
      ...(this.#freshness === undefined ? {} : freshnessHeaders(this.#freshness)),
      ...(this.#isPending ? { 'X-Konsul-Global-Write': 'pending' } : {}),
      ...(this.#isDurable || this.isOn('durable')
        ? { 'X-Konsul-Durable': String(this.#isDurable) }
        : {}),
      ...(this.#rolloutId === undefined ? {} : { 'X-Konsul-Rollout': this.#rolloutId }),
      ...(this.#route.length > 0 ? { 'X-Konsul-Route': this.#route.join(' ') } : {}),
      ...(this.#leftOut && { 'X-Konsul-Left-Out': [...this.#leftOut.values()].sort().join(', ') }),
      ...(this.#noEffect === undefined ? {} : { 'X-Konsul-No-Effect': this.#noEffect }),
      ...(this.#isTrimmed ? { 'X-Consul-Results-Filtered-By-ACLs': 'true' } : {}),
      ...(this.#isByRegion ? { 'X-Konsul-Filtered-By-Region': 'true' } : {}),
    };
  }

  /** Reads the body. @throws HttpError 413 or 400 */
  bytes(limit: BodyLimit): Promise<Uint8Array> {
    return readBody(this.#parts.message, limit);
  }

  /** Reads the body as JSON. @throws HttpError 413 or 400 */
  async json<T>(reader: JsonReader<T>): Promise<T> {
    const bytes = await this.bytes(JSON_BODY);
    return this.notingUnknown((unknown) => decodeJson(bytes, reader, unknown));
  }

  /** Reads the body as JSON, if there is one. @throws HttpError 413 or 400 */
  async optionalJson<T>(reader: JsonReader<T>): Promise<T> {
    const bytes = await this.bytes(JSON_BODY);
    if (bytes.length === 0) return reader.zero;
    return this.notingUnknown((unknown) => decodeJson(bytes, reader, unknown));
  }
}

/**
 * The token in a request: from the URL's query, from Consul's header, or from the header
 * `Authorization`.
 */
export function shownToken(query: URLSearchParams, headers: IncomingHttpHeaders): string {
  const own = headers['x-consul-token'];
  const bearer = /^Bearer\s+(\S+)\s*$/i.exec(headers.authorization ?? '')?.[1];
  return query.get('token') || (Array.isArray(own) ? own[0] : own) || (bearer ?? '');
}
