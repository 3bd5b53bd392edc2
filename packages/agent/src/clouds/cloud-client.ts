import type { ConnectionOptions } from 'node:tls';
import type { ProxyEnvironment } from '../outgoing/proxy-rule.js';

const REASON_LENGTH_MAX = 300;

/** A request to a cloud. */
export interface CloudCall {
  readonly url: string;
  /** Default: POST with a body, else GET. */
  readonly method?: 'PUT';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | URLSearchParams;
  /** True for the metadata service of the machine, which is never reached through a proxy. */
  readonly isMetadata?: boolean;
  /** Default: the authorities that the machine trusts. */
  readonly tls?: ConnectionOptions;
}

/** The machine on which addresses are searched. */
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

/** The requests and files of one search. It keeps all secrets that the search meets out of its errors. */
export class CloudClient {
  readonly env: ProxyEnvironment;
  /** Ends the search. */
  readonly signal: AbortSignal;
  readonly #machine: CloudMachine;
  readonly #secrets: string[] = [];

  constructor(machine: CloudMachine, signal: AbortSignal) {
    this.env = machine.env;
    this.signal = signal;
    this.#machine = machine;
  }

  /** Notes a secret, since a server may quote it in a refusal. @returns the secret without surrounding spaces. */
  secret(value: string): string {
    const bare = value.trim();
    if (bare !== '') this.#secrets.push(bare, encodeURIComponent(bare));
    return bare;
  }

  /** A text without the noted secrets. */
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

  /** Reads a file that may be missing. */
  async fileIfAny(path: string): Promise<string | undefined> {
    return await this.file(path).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return undefined;
      throw error;
    });
  }

  /** Sends a request. Rejects unless the status is 200. */
  async text(call: CloudCall): Promise<string> {
    const { origin, pathname } = new URL(call.url);
    const place = `${call.isMetadata ? 'the metadata service ' : ''}${origin}${pathname}`;
    const { status, text } = await this.#machine.send(call, this.signal).catch((error: Error) => {
      throw new Error(`${place}: ${error.message}`);
    });
    if (status === 200) return text;
    // Hide secrets first: the cut could leave half of one.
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

/** Parses JSON. Unlike the error of `JSON.parse`, this one quotes nothing: the text may hold a key. */
export function jsonOf<T>(text: string, name: string): T {
  try {
    return JSON.parse(text) as T;
  } catch {
    throw new Error(`${name} is no JSON`);
  }
}

/** A URL without its last slash. As in the clouds' own tools, a missing scheme means `https`. */
export function baseUrl(given: string, scheme: string = 'https'): string {
  return (given.includes('://') ? given : `${scheme}://${given}`).replace(/\/+$/, '');
}

/** The message in an error of AWS (XML), of OAuth, or of the other clouds (JSON); else the whole text. */
function reasonIn(text: string): string {
  const [, xml, json] =
    /<Message>([^<]*)|"(?:[mM]essage|error_description)"\s*:\s*"((?:[^"\\]|\\.){1,2000})/.exec(
      text,
    ) ?? [];
  return (xml ?? json?.replaceAll('\\"', '"') ?? text).replace(/\s+/g, ' ').trim();
}
