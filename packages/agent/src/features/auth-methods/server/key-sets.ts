import type { Clock } from '@konsul/runtime';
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
/** The most issuers whose keys are kept, far more than anyone needs. */
const SOURCE_COUNT_MAX = 256;

/** A source of keys on another server. */
export type RemoteKeys = Exclude<KeySource, { readonly type: 'keys' }>;

interface Known {
  readonly keys: Promise<JSONWebKeySet>;
  /** When the keys were fetched. */
  readonly gotAtMs: number;
  /** When the keys were last requested, successfully or not. */
  readonly askedAtMs: number;
}

/** Caches the keys of issuers. Simultaneous logins share one request to an issuer. */
export class KeySets {
  readonly #fetch: FetchDocument;
  readonly #clock: Clock;
  readonly #known = new Map<string, Known>();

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
    const known = this.#known.get(nameOf(source));
    if (known === undefined) return await this.#ask(source, undefined);
    const nowMs = this.#clock.nowMs();
    const ageMs = nowMs - known.gotAtMs;
    if (ageMs >= USABLE_MS) return await this.#ask(source, undefined);
    const isGood = ageMs < FRESH_MS || nowMs - known.askedAtMs < PAUSE_MS;
    return isGood ? await known.keys : await this.#ask(source, known);
  }

  /**
   * Fetches an issuer's keys again, because a token may be signed with a newer key. Returns
   * undefined without fetching if the keys were requested within `PAUSE_MS`, and the cached keys if
   * the fetch fails.
   */
  async renew(source: RemoteKeys): Promise<JSONWebKeySet | undefined> {
    const known = this.#known.get(nameOf(source));
    const isNew = known !== undefined && this.#clock.nowMs() - known.askedAtMs < PAUSE_MS;
    return isNew ? undefined : await this.#ask(source, known);
  }

  async #ask(source: RemoteKeys, before: Known | undefined): Promise<JSONWebKeySet> {
    const name = nameOf(source);
    const nowMs = this.#clock.nowMs();
    const asked = { keys: this.#load(source), gotAtMs: nowMs, askedAtMs: nowMs };
    this.#known.delete(name);
    this.#known.set(name, asked);
    const [oldest] = this.#known.keys();
    if (this.#known.size > SOURCE_COUNT_MAX && oldest !== undefined) this.#known.delete(oldest);
    try {
      return await asked.keys;
    } catch (error) {
      if (this.#known.get(name) === asked) {
        if (before === undefined) this.#known.delete(name);
        else this.#known.set(name, { ...before, askedAtMs: nowMs });
      }
      if (before === undefined) throw error;
      return await before.keys;
    }
  }

  async #load({ type, url, caCert }: RemoteKeys): Promise<JSONWebKeySet> {
    if (type === 'jwks') return keySetOf(url, await this.#fetch({ url, caCert }));
    const base = url.replace(/\/+$/, '');
    // Read the address of the keys from the issuer's discovery document. Source: OpenID Connect
    // Discovery 1.0, section 4.
    const found = `${base}/.well-known/openid-configuration`;
    const { issuer, jwks_uri: keysUrl } = fieldsOf(await this.#fetch({ url: found, caCert }));
    if (issuer !== url) {
      throw new DocumentError(`${found}: speaks of the issuer ${JSON.stringify(issuer)}`);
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
