import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { readHostPattern } from '../../config/host-pattern.js';
import type { HttpConfig } from '../../kit/http/route.js';
import type { MachineNames } from './machine-names.js';
import { isPublicName } from './public-domains.js';

/** HTTP methods that change nothing, so that foreign web pages can do no harm with them. */
const READS: ReadonlySet<string | undefined> = new Set(['GET', 'HEAD']);

/** The one name below a public top-level domain that is reserved for private networks (RFC 8375). */
const HOME_DOMAIN = 'home.arpa';

/** The settings that decide which requests of browsers are accepted. */
export type SiteConfig = Pick<HttpConfig, 'nodeName' | 'domain' | 'altDomain' | 'http'>;

/**
 * Protects the API from foreign web pages in a user's browser. It refuses their writes, and any
 * request under a host name that is not the agent's (DNS rebinding).
 */
export class SiteRule {
  readonly #names: ReadonlySet<string>;
  readonly #endings: readonly string[];
  readonly #allowedHosts: readonly string[];
  /** Value of the header `Access-Control-Allow-Origin`, if the configuration sets it. */
  readonly #allowedOrigin: string | undefined;
  readonly #isHostChecked: boolean;
  /**
   * The last accepted value of the header `Host`. Most requests repeat it, which saves the slow
   * check of the name.
   */
  #lastOwnHost = '';

  /**
   * @param isHostChecked - whether this rule must check the host name. False if a browser cannot
   * reach the listener under a foreign name: with TLS the browser checks the name against the
   * certificate, and browsers cannot open Unix sockets.
   */
  constructor(config: SiteConfig, machine: MachineNames, isHostChecked: boolean) {
    const { nodeName, domain, altDomain, http } = config;
    this.#names = new Set([nodeName, ...machine.names].map(plainName));
    this.#endings = [domain, altDomain ?? domain, ...machine.domains, HOME_DOMAIN]
      .map((ending) => `.${plainName(ending)}`)
      .filter((ending) => ending !== '.');
    this.#allowedHosts = http.allowedHosts.map((text) => readHostPattern(text) ?? '');
    this.#allowedOrigin = Object.entries(http.responseHeaders).find(
      ([name]) => name.toLowerCase() === 'access-control-allow-origin',
    )?.[1];
    this.#isHostChecked = isHostChecked;
  }

  /**
   * Returns the reason for refusing a request, as a text for its sender, or undefined to accept it.
   *
   * @param hasValidToken - whether the request itself carries a valid token. Any host name is
   * accepted then, because a foreign page has no token.
   */
  refusalOf(
    method: string | undefined,
    headers: IncomingHttpHeaders,
    hasValidToken = false,
  ): string | undefined {
    const { host = '', origin = 'another site' } = headers;
    if (!hasValidToken && !this.#isAcceptedHost(host)) {
      return `${JSON.stringify(host)} is not a name of this agent, and a web page could use it to read from here. If people reach the agent by it, add it to http_config.allowed_hosts.`;
    }
    if (READS.has(method) || !this.#isForeignPage(headers)) return undefined;
    return `A web page of ${origin} may not change anything here. If it is a page of this agent behind a proxy, add its host to http_config.allowed_hosts.`;
  }

  #isAcceptedHost(host: string): boolean {
    if (!this.#isHostChecked || host === this.#lastOwnHost) return true;
    if (!this.#isOwnHost(host)) return false;
    this.#lastOwnHost = host;
    return true;
  }

  #isOwnHost(host: string): boolean {
    // Accept a request without the header `Host`: it comes from a program, since browsers always
    // send this header.
    if (host === '') return true;
    const name = hostNameOf(`http://${host}`);
    if (name === undefined) return false;
    // Accept addresses and names that nobody can register on the internet.
    if (isIP(name) !== 0 || !name.includes('.') || !isPublicName(name)) return true;
    if (this.#names.has(name) || this.#isAllowed(name)) return true;
    return this.#endings.some((ending) => name.endsWith(ending));
  }

  #isAllowed(name: string): boolean {
    return this.#allowedHosts.some(
      (allowed) =>
        allowed === '*' || allowed === name || (allowed.startsWith('.') && name.endsWith(allowed)),
    );
  }

  /**
   * Whether a foreign web page sent the request. Browsers say so in headers that other programs do
   * not send.
   */
  #isForeignPage(headers: IncomingHttpHeaders): boolean {
    const { origin, host = '', 'sec-fetch-site': site } = headers;
    if (site === 'same-origin' || site === 'none') return false;
    if (origin === undefined) return site !== undefined;
    if (this.#allowedOrigin === '*' || this.#allowedOrigin === origin) return false;
    if (!URL.canParse(origin)) return true;
    const { protocol, hostname } = new URL(origin);
    // Accept browser extensions and desktop programs, which the user has installed.
    if (protocol !== 'http:' && protocol !== 'https:') return false;
    // Also accept the host name in `X-Forwarded-Host`, which proxies set. A web page cannot send
    // this header without CORS permission.
    const hosts = [host, ...String(headers['x-forwarded-host'] ?? '').split(',')];
    if (hosts.some((own) => originOf(`${protocol}//${own.trim()}`) === origin.toLowerCase())) {
      return false;
    }
    return !this.#isAllowed(plainName(hostname));
  }
}

/**
 * Converts a host name into a form for comparisons: lower case, without the final dot or the
 * brackets of IPv6.
 */
function plainName(name: string): string {
  return name
    .toLowerCase()
    .replace(/\.$/, '')
    .replace(/^\[(.*)\]$/, '$1');
}

function hostNameOf(url: string): string | undefined {
  return URL.canParse(url) ? plainName(new URL(url).hostname) : undefined;
}

function originOf(url: string): string | undefined {
  return URL.canParse(url) ? new URL(url).origin : undefined;
}
