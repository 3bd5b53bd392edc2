import { backoffMs, type Clock } from '@konsul/runtime/internal';
import type { JSONWebKeySet } from 'jose';
import type { KeySource } from '../proof/jwt-config.js';
import { DocumentError, type FetchDocument } from './fetch-document.js';

/** How long keys are used before they are fetched again. */
const FRESH_MS = 600_000;
/** The greatest age at which cached keys are still used while their issuer does not answer. */
const USABLE_MS = 3_600_000;
/**
 * The minimum time between two requests to an issuer whose keys are cached. Without it, every token
 * with an invented key could cause a request.
 */
const PAUSE_MS = 30_000;
/**
 * The pause after a failed request when no usable keys are cached. It is short, because all logins
 * fail meanwhile, and doubles with each further failure up to {@link PAUSE_MS}.
 */
const FIRST_PAUSE_MS = 1_000;
/** The most issuers whose keys are kept, far more than anyone needs. */
const SOURCE_COUNT_MAX = 256;

/** A source of keys on another server. */
export type RemoteKeys = Exclude<KeySource, { readonly type: 'keys' }>;

interface Issuer {
  /** The keys of the last successful request. */
  cached?: { readonly keys: JSONWebKeySet; readonly gotAtMs: number };
  /** The request in progress. It never rejects. */
  request?: Promise<void> | undefined;
  /** The error of the last failed request. */
  error?: unknown;
  /** The number of requests that have failed in a row. */
  failureCount: number;
  /** No request is made before this time. */
  pausedUntilMs: number;
}

/** Caches the keys of issuers. Simultaneous logins share one request to an issuer. */
export class KeySets {
  readonly #fetch: FetchDocument;
  readonly #clock: Clock;
  readonly #issuers = new Map<string, Issuer>();

  constructor(fetch: FetchDocument, clock: Clock) {
    this.#fetch = fetch;
    this.#clock = clock;
  }

  /**
   * Returns the keys of an issuer: cached ones if they are fresh, and otherwise newly fetched ones.
   * If that fetch fails, keys younger than `USABLE_MS` are still used; without any, it rejects with
   * a DocumentError.
   */
  async get(source: RemoteKeys): Promise<JSONWebKeySet> {
    const issuer = this.#issuerOf(source);
    const fresh = this.#keysYoungerThan(FRESH_MS, issuer);
    if (fresh !== undefined) return fresh;
    await this.#refresh(source, issuer);
    const usable = this.#keysYoungerThan(USABLE_MS, issuer);
    if (usable === undefined) throw issuer.error;
    return usable;
  }

  /**
   * Fetches an issuer's keys again, because a token may be signed with a newer key. Returns
   * undefined if the fetch fails, or if the keys were requested within `PAUSE_MS`.
   */
  async renew(source: RemoteKeys): Promise<JSONWebKeySet | undefined> {
    const issuer = this.#issuerOf(source);
    const before = issuer.cached;
    await this.#refresh(source, issuer);
    return issuer.cached === before ? undefined : issuer.cached?.keys;
  }

  /** Finds or adds an issuer. If there are too many, the least recently used one is forgotten. */
  #issuerOf(source: RemoteKeys): Issuer {
    const name = nameOf(source);
    const issuer = this.#issuers.get(name) ?? { failureCount: 0, pausedUntilMs: -Infinity };
    this.#issuers.delete(name);
    this.#issuers.set(name, issuer);
    const [oldest] = this.#issuers.keys();
    if (this.#issuers.size > SOURCE_COUNT_MAX && oldest !== undefined) this.#issuers.delete(oldest);
    return issuer;
  }

  #keysYoungerThan(ageMs: number, { cached }: Issuer): JSONWebKeySet | undefined {
    if (cached === undefined) return undefined;
    return this.#clock.nowMs() - cached.gotAtMs < ageMs ? cached.keys : undefined;
  }

  /** Waits for the request in progress, or for a new one. Does nothing during a pause. */
  async #refresh(source: RemoteKeys, issuer: Issuer): Promise<void> {
    if (this.#clock.nowMs() < issuer.pausedUntilMs) return;
    issuer.request ??= this.#ask(source, issuer);
    await issuer.request;
  }

  async #ask(source: RemoteKeys, issuer: Issuer): Promise<void> {
    try {
      issuer.cached = { keys: await this.#load(source), gotAtMs: this.#clock.nowMs() };
      issuer.failureCount = 0;
    } catch (error) {
      issuer.error = error;
      issuer.failureCount += 1;
    }
    const hasKeys = this.#keysYoungerThan(USABLE_MS, issuer) !== undefined;
    const retryMs = backoffMs(issuer.failureCount, { minMs: FIRST_PAUSE_MS, maxMs: PAUSE_MS });
    issuer.pausedUntilMs = this.#clock.nowMs() + (hasKeys ? PAUSE_MS : retryMs);
    issuer.request = undefined;
  }

  async #load({ type, url, caCert }: RemoteKeys): Promise<JSONWebKeySet> {
    if (type === 'jwks') return keySetOf(url, await this.#fetch({ url, caCert }));
    const base = url.replace(/\/+$/, '');
    // Read the address of the keys from the issuer's discovery document. Source: OpenID Connect
    // Discovery 1.0, section 4.
    const found = `${base}/.well-known/openid-configuration`;
    const { issuer, jwks_uri: keysUrl } = fieldsOf(await this.#fetch({ url: found, caCert }));
    if (issuer !== url) {
      throw new DocumentError(`${found}: names the issuer ${JSON.stringify(issuer)}`);
    }
    if (typeof keysUrl !== 'string' || !URL.canParse(keysUrl)) {
      throw new DocumentError(`${found}: does not say where the keys are`);
    }
    return keySetOf(keysUrl, await this.#fetch({ url: keysUrl, caCert }));
  }
}

function nameOf({ type, url, caCert }: RemoteKeys): string {
  return JSON.stringify([type, url, caCert]);
}

function keySetOf(url: string, document: unknown): JSONWebKeySet {
  const { keys } = fieldsOf(document);
  const isSet = Array.isArray(keys) && keys.every((key) => typeof key === 'object' && key !== null);
  if (!isSet) throw new DocumentError(`${url}: holds no keys`);
  return { keys };
}

function fieldsOf(document: unknown): Readonly<Record<string, unknown>> {
  return typeof document === 'object' && document !== null ? { ...document } : {};
}
