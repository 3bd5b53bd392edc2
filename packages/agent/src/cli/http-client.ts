import { Buffer } from 'node:buffer';
import {
  type AgentVariables,
  Answer,
  ApiClient,
  ApiError,
  type HttpRequest as ApiRequest,
  agentVariables,
  errorCodeOf,
  isApiError,
  parseAgentAddress,
  readVariable,
  type UntypedOptions,
} from '@konsul/client/fetch/internal';
import { FlagValues } from '@konsul/runtime/command-line';
import { AgentError } from '../errors.js';
import { asksForList, type HiddenParts, hiddenParts, hiddenPartsWarning } from './hidden-parts.js';
import type { HttpRequest, HttpResponse, HttpTls, HttpTransport } from './http-transport.js';
import { leftOutWarnings } from './left-out.js';
import { NoAgentError } from './no-agent.js';
import { withIndentedLines } from './printable.js';
import { bareToken, PASTED_ALONG, readToken } from './token-text.js';

/** The path of a request after `/v1/`, percent-encoded, and its query parameters. */
interface Target {
  readonly path: string;
  readonly query: Readonly<Record<string, readonly string[]>>;
}

/** Environment variables, and access to token files. */
export interface ClientEnvironment {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly readFile: (path: string) => Promise<Uint8Array>;
  readonly http: HttpTransport;
  /** Prints warnings. */
  readonly stderr?: (text: string) => void;
}

/** The way to the agent. */
export interface AgentConnection {
  /** `localhost` for a Unix socket. */
  readonly host: string;
  readonly isTls: boolean;
  readonly tls: HttpTls;
  readonly token: string | undefined;
}

/** Finds `.` and `..` between slashes, also escaped. The class URL would remove them from a path. */
const DOTS = /(?:^|\/)(?:\.|%2e){1,2}(?:\/|$)/i;

/** The error for an answer with a status that the command does not accept. */
export function unexpected({ status, headers, body }: HttpResponse): AgentError {
  const text = Buffer.from(body).toString().trim();
  const code = errorCodeOf({ status, text, code: headers['x-konsul-error']?.toString() });
  const detail = `Unexpected response code: ${status} (${withIndentedLines(text)})`;
  const cause = new ApiError(code, text, { status });
  return new AgentError('UNEXPECTED_RESPONSE', detail, { cause });
}

/** An answer that fails with an `AgentError`, as the calls of commands do. */
class CommandAnswer<Body> extends Answer<Body> {
  override json(): Body {
    try {
      return super.json();
    } catch (cause) {
      if (!isApiError(cause)) throw cause;
      throw new AgentError('UNEXPECTED_RESPONSE', cause.detail, { cause });
    }
  }
}

/** Sends calls to the agent that flags or environment variables name. */
export class CommandClient extends ApiClient {
  readonly #flags: FlagValues;
  readonly #environment: ClientEnvironment;
  readonly #variables: AgentVariables;
  /** The token of the latest call. Its file may be a pipe, which cannot be read again. */
  #sentToken: string | undefined;
  #keptToken: string | undefined;
  #addressWithoutAgent: string | undefined;
  #isEmptinessReported = false;
  #areHiddenPartsReported = false;

  constructor(flags: FlagValues, environment: ClientEnvironment) {
    super((request) => this.exchange(request));
    this.#flags = flags;
    this.#environment = environment;
    this.#variables = agentVariables(environment.env);
  }

  /** The agent's address for messages, without a password. @throws AgentError `INVALID_USAGE`. */
  get address(): string {
    const { origin, login } = this.#place();
    return login === undefined ? this.#givenAddress() : origin;
  }

  /**
   * @throws AgentError `UNREACHABLE` if there is no answer, or `UNEXPECTED_RESPONSE` if its status
   * is not accepted. The cause of the latter is the `ApiError` with the agent's code.
   */
  protected override async send<Body>(
    name: string,
    options: UntypedOptions,
  ): Promise<Answer<Body>> {
    const durable = this.#flags.isOn('durable');
    try {
      return new CommandAnswer(await super.send<Body>(name, { durable, ...options }));
    } catch (cause) {
      if (!isApiError(cause)) throw cause;
      if (cause.status === undefined) {
        const code = cause.code === 'NOT_DURABLE' ? 'UNEXPECTED_RESPONSE' : 'INVALID_USAGE';
        throw new AgentError(code, cause.detail, { cause });
      }
      const isPasted = cause.status === 403 && PASTED_ALONG.test(this.#sentToken ?? '');
      const hint = isPasted ? '; the token has quotes or spaces in it' : '';
      const detail = `Unexpected response code: ${cause.status} (${withIndentedLines(cause.detail)})${hint}`;
      throw new AgentError('UNEXPECTED_RESPONSE', detail, { cause });
    }
  }

  /** The agent's address, if the latest call has found nothing listening there. */
  get addressWithoutAgent(): string | undefined {
    return this.#addressWithoutAgent;
  }

  /**
   * A client for lookups that the user has not asked for. It sends the token of this client's latest
   * call, prints no warnings, and gives up after `timeoutMs`. If `isLocal`, it ignores `-datacenter`.
   */
  forLookups({
    timeoutMs,
    isLocal,
  }: {
    readonly timeoutMs: number;
    readonly isLocal: boolean;
  }): CommandClient {
    const values = new Map(this.#flags.all());
    if (isLocal) values.delete('datacenter');
    if (this.#sentToken !== undefined) values.set('token', [this.#sentToken]);
    const { env, readFile, http } = this.#environment;
    const signal = AbortSignal.timeout(timeoutMs);
    return new CommandClient(new FlagValues(values), {
      env,
      readFile,
      http: (request) => http({ ...request, signal }),
    });
  }

  /** Whether access control has removed something from an answer to this client. */
  hiddenPartsOf(answer: HttpResponse): HiddenParts {
    return hiddenParts(answer, this.#sentToken);
  }

  /**
   * Sends a request that another library has built, and resolves with the answer whatever its status.
   *
   * @throws AgentError `UNREACHABLE` if there is no answer.
   */
  async exchange(request: ApiRequest): Promise<HttpResponse> {
    const { method, target, body, timeoutMs, onData, signal } = request;
    const token = request.token === '' ? undefined : (request.token ?? (await this.#token()));
    this.#sentToken = token;
    const { origin, prefix, socketPath, login } = this.#place();
    const auth = this.#auth() ?? login;
    const [path = '', search] = target.slice('/v1/'.length).split('?');
    const given = new URLSearchParams(search);
    const query = Object.fromEntries([...given.keys()].map((name) => [name, given.getAll(name)]));
    const url = this.#url(origin + prefix, { path, query });
    const response = await this.#transmit({
      method,
      url,
      socketPath,
      ...(DOTS.test(path) ? { target: `${prefix}/v1/${path}${url.search}` } : {}),
      headers: {
        ...request.headers,
        ...(token === undefined ? {} : { 'X-Consul-Token': token }),
        ...(auth === undefined ? {} : { Authorization: `Basic ${base64(auth)}` }),
      },
      body,
      tls: this.#tls(),
      ...(timeoutMs === undefined ? {} : { timeoutMs }),
      ...(onData === undefined ? {} : { onData }),
      ...(signal === undefined ? {} : { signal }),
    });
    if (response.status === 200 || response.status === 404) {
      this.#reportHiddenParts({ path, query }, hiddenParts(response, token));
    }
    for (const warning of leftOutWarnings(response)) this.#environment.stderr?.(`${warning}\n`);
    return response;
  }

  /**
   * Reads the token without sending a call, so that an unreadable token file is not mistaken for
   * an agent that does not answer. @throws AgentError `INVALID_USAGE`.
   */
  async checkToken(): Promise<void> {
    await this.#checkedToken();
  }

  /** Reads the token once for all later calls, since its file may be a pipe. @throws as `checkToken` does. */
  async keepToken(): Promise<void> {
    this.#keptToken = await this.#checkedToken();
  }

  /**
   * The settings with which another program can call the agent. This client keeps that token from
   * then on, since its file may be a pipe. @throws as `checkToken` does.
   */
  async connection(): Promise<AgentConnection> {
    const { hostname, protocol } = new URL(this.#place().origin);
    const host = hostname.replace(/^\[|\]$/g, '');
    await this.keepToken();
    return { host, isTls: protocol === 'https:', tls: this.#tls(), token: this.#keptToken };
  }

  /** The value of a flag, or else of the variable `KONSUL_NAME` or `CONSUL_NAME`. */
  setting(flag: string, variable: string): string | undefined {
    return this.#flags.text(flag) ?? readVariable(this.#environment.env, variable)?.value;
  }

  #checkedToken(): Promise<string | undefined> {
    return this.#token().catch((cause: Error) => {
      if (cause instanceof AgentError) throw cause;
      const detail = `The token file ${this.#tokenFile()} cannot be read: ${cause.message}`;
      throw new AgentError('INVALID_USAGE', detail, { cause });
    });
  }

  async #transmit(request: HttpRequest): Promise<HttpResponse> {
    this.#addressWithoutAgent = undefined;
    try {
      return await this.#environment.http(request);
    } catch (error) {
      if (error instanceof NoAgentError) this.#addressWithoutAgent = error.address;
      throw error;
    }
  }

  /**
   * Warns that access control has, or may have, hidden parts of an answer. The warning is printed
   * only once, since a command may request many lists, or the same one repeatedly.
   */
  #reportHiddenParts({ path, query }: Target, hidden: HiddenParts): void {
    if (this.#areHiddenPartsReported || (hidden === 'unknown' && !asksForList(path, query))) return;
    const warning = hiddenPartsWarning(hidden);
    if (warning === undefined) return;
    this.#areHiddenPartsReported = true;
    this.#environment.stderr?.(`${warning}\n`);
  }

  #url(base: string, call: Target): URL {
    const url = new URL(`${base}/v1/${call.path}`);
    const common = {
      dc: this.#flags.text('datacenter'),
      ns: this.#flags.text('namespace'),
      partition: this.#flags.text('partition'),
      stale: this.#flags.isOn('stale') ? '' : undefined,
    };
    for (const [name, value] of Object.entries({ ...common, ...call.query })) {
      for (const text of [value ?? []].flat()) url.searchParams.append(name, text);
    }
    return url;
  }

  #givenAddress(): string {
    return this.#flags.text('http-addr') ?? this.#variables.address;
  }

  /** `user:password`. The variable is not trimmed, since a password may end with a space. */
  #auth(): string | undefined {
    const { env } = this.#environment;
    const variable = readVariable(env, 'HTTP_AUTH');
    return this.#flags.text('http-auth') ?? (variable && env[variable.name]);
  }

  #place(): {
    readonly origin: string;
    /** The path before `/v1/`, for an agent behind a proxy. */
    readonly prefix: string;
    readonly socketPath: string | undefined;
    readonly login: string | undefined;
  } {
    const { url, socketPath, login } = parseAgentAddress(
      this.#givenAddress(),
      this.#variables.usesTls,
      refuseAddress,
    );
    const prefix = url?.pathname.replace(/\/+$/, '') ?? '';
    return { origin: url?.origin ?? 'http://localhost', prefix, socketPath, login };
  }

  #tls(): HttpTls {
    const [flags, variables] = [this.#flags, this.#variables];
    return {
      caFile: flags.text('ca-file') ?? variables.caFile?.value,
      caPath: flags.text('ca-path') ?? variables.caPath?.value,
      certFile: flags.text('client-cert') ?? variables.certFile?.value,
      keyFile: flags.text('client-key') ?? variables.keyFile?.value,
      serverName: flags.text('tls-server-name') ?? variables.serverName,
      isVerified: variables.isVerified,
    };
  }

  #tokenFile(): string | undefined {
    return this.#flags.text('token-file') ?? this.#variables.tokenFile?.value;
  }

  async #token(): Promise<string | undefined> {
    if (this.#keptToken !== undefined) return this.#keptToken;
    const file = this.#tokenFile();
    const flag = this.#flags.text('token');
    if (flag === undefined && file !== undefined) {
      const token = readToken(await this.#environment.readFile(file), file);
      if (token === '' && !this.#isEmptinessReported) {
        this.#isEmptinessReported = true;
        this.#environment.stderr?.(`Warning: no token in ${file}; asking without one\n`);
      }
      return token;
    }
    const given = flag ?? this.#variables.token;
    return given === undefined ? undefined : bareToken(given, 'the token');
  }
}

function refuseAddress(shown: string): never {
  const hasOtherScheme = /^(?!https?:)[a-z][a-z0-9+.-]*:\/\//i.test(shown);
  const wanted = hasOtherScheme ? 'begin with http://, https:// or unix://' : 'be an address';
  throw new AgentError('INVALID_USAGE', `-http-addr must ${wanted}, got ${shown}`);
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
