import type { ConnectionOptions } from 'node:tls';
import type { ProxyEnvironment } from '../outgoing/proxy-rule.js';

const REASON_LENGTH_MAX = 300;
/**
 * The size limit for all responses of one search together. It bounds the memory that is used if an
 * API never stops offering more pages.
 */
const SEARCH_LENGTH_MAX = 256 * 1024 * 1024;

/** A request to a cloud. */
export interface CloudCall {
  readonly url: string;
  /** The HTTP method. Default: POST if there is a body, else GET. */
  readonly method?: 'PUT';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | URLSearchParams;
  /** True for the metadata service of the machine, which is never reached through a proxy. */
  readonly isMetadata?: boolean;
  /** The TLS options. By default, the machine's trusted authorities are used. */
  readonly tls?: ConnectionOptions;
}

/** The environment, files and network of the machine that searches for addresses. */
export interface CloudMachine {
  readonly env: ProxyEnvironment;
  /** Reads a file as text. */
  readonly readFile: (path: string) => Promise<string>;
  /** Sends a request, and follows no redirect: credentials must reach no other server. */
  readonly send: (
    call: CloudCall,
    signal: AbortSignal,
  ) => Promise<{ status: number; text: string }>;
}

/**
 * Sends the requests and reads the files for one search for addresses. It remembers the secrets
 * that it sees, and removes them from error messages.
 */
export class CloudClient {
  readonly env: ProxyEnvironment;
  /** Ends the search. */
  readonly signal: AbortSignal;
  readonly #machine: CloudMachine;
  readonly #secrets: string[] = [];
  #receivedLength = 0;

  constructor(machine: CloudMachine, signal: AbortSignal) {
    this.env = machine.env;
    this.signal = signal;
    this.#machine = machine;
  }

  /**
   * Remembers a secret, so that it can be hidden if a server quotes it in an error.
   *
   * @returns the secret without surrounding spaces.
   */
  secret(value: string): string {
    const bare = value.trim();
    // Also remember the form-encoded secret. Form encoding escapes more characters than URL
    // encoding, such as the `~` in Azure's secrets.
    const inForm = String(new URLSearchParams({ '': bare })).slice(1);
    if (bare !== '') this.#secrets.push(bare, encodeURIComponent(bare), inForm);
    return bare;
  }

  /** Returns the text with all remembered secrets hidden. */
  shown(text: string): string {
    return this.#secrets.reduce((rest, secret) => rest.replaceAll(secret, 'hidden'), text);
  }

  /** The header that carries a token. */
  bearer(token: string): Record<string, string> {
    return { Authorization: `Bearer ${this.secret(token)}` };
  }

  file(path: string): Promise<string> {
    return this.#machine.readFile(path);
  }

  /** Reads a file. Returns undefined if it is missing, and rejects for other errors. */
  async fileIfAny(path: string): Promise<string | undefined> {
    return await this.file(path).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return undefined;
      throw error;
    });
  }

  /**
   * Sends a request, and resolves with the body of the response. Rejects unless the status is 200.
   */
  async text(call: CloudCall): Promise<string> {
    const { origin, pathname } = new URL(call.url);
    const place = `${call.isMetadata ? 'the metadata service ' : ''}${origin}${pathname}`;
    const { status, text } = await this.#machine.send(call, this.signal).catch((error: Error) => {
      throw new Error(`${place}: ${error.message}`);
    });
    this.#receivedLength += text.length;
    if (this.#receivedLength > SEARCH_LENGTH_MAX) {
      throw new Error(`${place}: the answers of this search are above 256 MiB`);
    }
    if (status === 200) return text;
    // Hide secrets before truncating the text, since truncation could leave half of a secret
    // visible.
    const reason = reasonIn(this.shown(text)).slice(0, REASON_LENGTH_MAX);
    throw new Error(`${place} answers ${status}: ${reason}`);
  }

  async json<T>(call: CloudCall): Promise<T> {
    return jsonOf<T>(await this.text(call), `the answer of ${new URL(call.url).origin}`);
  }

  /** Asks for an access token of OAuth 2. @returns the header that carries it. */
  async authorization(call: CloudCall): Promise<Record<string, string>> {
    const { access_token: token } = await this.json<{ access_token?: string }>(call);
    if (!token) throw new Error(`${new URL(call.url).origin} gives no access token`);
    return this.bearer(token);
  }
}

/**
 * Parses JSON. Unlike `JSON.parse`, it does not quote the text in its error, because the text may
 * contain a key.
 */
export function jsonOf<T>(text: string, name: string): T {
  try {
    return JSON.parse(text) as T;
  } catch {
    throw new Error(`${name} is not JSON`);
  }
}

/**
 * Normalizes a URL: removes slashes at its end, and adds `scheme` if it has none. The default is
 * `https`, as in the clouds' own tools.
 */
export function baseUrl(given: string, scheme: string = 'https'): string {
  return (given.includes('://') ? given : `${scheme}://${given}`).replace(/\/+$/, '');
}

/**
 * Extracts the message from an error response of AWS (XML), or of OAuth or the other clouds (JSON).
 * Returns the whole text if it finds none.
 */
function reasonIn(text: string): string {
  const [, xml, json] =
    /<Message>([^<]*)|"(?:[mM]essage|error_description)"\s*:\s*"((?:[^"\\]|\\.){1,2000})/.exec(
      text,
    ) ?? [];
  return (xml ?? json?.replaceAll('\\"', '"') ?? text).replace(/\s+/g, ' ').trim();
}
