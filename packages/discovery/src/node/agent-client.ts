import {
  Answer,
  agentVariables,
  type Client,
  type Connection,
  type ConnectionOptions,
  isApiError,
  openConnection,
  readConnectionOptions,
  type TokenState,
  type Transport,
} from '@konsul/client/internal';
import { type OptionRules, option } from '@konsul/runtime/internal';
import { DiscoveryError } from '../errors.js';

/**
 * The address of the agent, and the caller's credentials: the options and variables of
 * `@konsul/client`. Only here `CONSUL_HTTP_TOKEN` wins over `CONSUL_HTTP_TOKEN_FILE`.
 */
export interface AgentOptions extends ConnectionOptions {
  /** A client whose connection and token are used, in place of all other options of the connection. */
  readonly client?: Pick<Client, 'connection'> | undefined;
}

/** A request to the agent's HTTP API. */
export interface AgentCall {
  /** Default `GET`. */
  readonly method?: 'GET' | 'PUT' | 'POST';
  /** Path and query, beginning with `/v1/`. */
  readonly path: string;
  readonly body?: string;
  /** True for a blocking query. Its connection does not keep the process running. */
  readonly isPatient?: boolean;
  readonly signal: AbortSignal;
}

/** An answer of the agent, with any status. */
export interface AgentAnswer {
  readonly status: number;
  /** The index to wait on for a change; 0 if there is none. */
  readonly index: number;
  /**
   * The content hash for the next blocking query. Only paths about the agent itself return one;
   * otherwise it is empty.
   */
  readonly hash: string;
  readonly text: string;
  /** The code of an error. Consul sends none. */
  readonly code?: string | undefined;
}

/** Sends requests to one agent. */
export interface AgentApi {
  /** The agent's address, for messages. */
  readonly address: string;
  /** Tells whether the caller's token has changed. Absent: it never does. */
  readonly token?: TokenState;
  /**
   * Sends a request, and resolves with the answer, whatever its status. Rejects if no complete
   * answer arrives.
   */
  send(call: AgentCall): Promise<AgentAnswer>;
}

/** The size limit of an answer; more than the list of instances of any realistic service. */
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;

const RULES = {
  token: option.anything,
  client: option.rule(
    'a client of @konsul/client',
    (value) => typeof (value as Partial<Client> | null)?.connection?.send === 'function',
  ),
};

const CONNECTION_NAMES = [
  ...['agent', 'token', 'tokenFile', 'tls', 'env'],
  'watchConnectionCountMax',
] as readonly (keyof AgentOptions)[];

/**
 * For functions that connect to an agent: gives their options the known names, and checks them.
 * `rules` are those of the function's own options.
 *
 * @param fail - throws the package's own error with the given text.
 */
export function readAgentOptions<Options extends AgentOptions>(
  given: Options,
  { call, rules }: { readonly call: string; readonly rules: OptionRules<object> },
  fail: (problem: string) => never,
): Options {
  const all = { required: rules.required, optional: { ...RULES, ...rules.optional } };
  return readConnectionOptions(given, { call, rules: all }, fail);
}

/**
 * Connects to the HTTP API of an agent.
 *
 * @throws DiscoveryError INVALID_CONFIG for an address or a file that cannot be read.
 */
export function createAgentApi(
  options: AgentOptions = {},
  environment: Readonly<Record<string, string | undefined>> = process.env,
): AgentApi {
  const connection = connectionOf(options, options.env ?? environment);
  const api = agentApiOver((request) => connection.send(request), connection.address);
  return { ...api, token: connection.token };
}

/** The API of the agent behind a transport, with the transport's token. Messages name `address`. */
export function agentApiOver(transport: Transport, address: string): AgentApi {
  const send = async (call: AgentCall): Promise<AgentAnswer> => {
    const { method = 'GET', path: target, body, signal, isPatient: isBackground = false } = call;
    const request = {
      method,
      target,
      body,
      signal,
      isBackground,
      isWatch: isBackground,
      headers: {},
    };
    const answer = new Answer(
      await transport({
        ...request,
        token: undefined,
        timeoutMs: undefined,
        onData: undefined,
      }).catch((error: unknown) => {
        // Callers name the agent themselves, and look at the system's code.
        const isOwn = isApiError(error) && error.detail.startsWith('the token function');
        throw isApiError(error, 'UNREACHABLE') && !isOwn ? (error.cause ?? error) : error;
      }),
    );
    const { status, index, position } = answer;
    const code = answer.header('X-Konsul-Error');
    return { status, index, hash: position.hash ?? '', text: answer.text(), code };
  };
  return { address, send };
}

type Variables = Readonly<Record<string, string | undefined>>;

/** Equal options share a connection, so that a thousand services do not keep a thousand idle sockets. */
const shared = new Set<{ readonly key: readonly unknown[]; readonly held: WeakRef<Connection> }>();

function connectionOf(options: AgentOptions, env: Variables): Connection {
  const { client, token } = options;
  if (client !== undefined) {
    const unused = CONNECTION_NAMES.find((name) => options[name] !== undefined);
    if (unused === undefined) return client.connection;
    throw new DiscoveryError('INVALID_CONFIG', `${unused} has no effect with client`);
  }
  const variables = Object.entries(env).filter(([name]) => /^[CK]ONSUL_/.test(name));
  const values = CONNECTION_NAMES.map((name) => (name === 'env' ? variables : options[name]));
  const key = [JSON.stringify(values), token];
  for (const entry of shared) {
    const known = entry.held.deref();
    if (known === undefined) shared.delete(entry);
    else if (entry.key.every((part, at) => part === key[at])) return known;
  }
  const connection = connect(options, env);
  shared.add({ key, held: new WeakRef(connection) });
  return connection;
}

/** Differs from the client: the token's variable wins over its file. */
function connect(options: AgentOptions, env: Variables): Connection {
  const { agent, tokenFile, tls, watchConnectionCountMax } = options;
  const variables = agentVariables(env);
  const token = options.token ?? (tokenFile === undefined ? variables.token : undefined);
  try {
    return openConnection({
      ...{ agent, env, tls, tokenFile, watchConnectionCountMax, answerBytesMax: ANSWER_BYTES_MAX },
      // Reads of a datacenter that is down would fill a pool, and delay all other calls.
      connectionCountMax: Number.POSITIVE_INFINITY,
      token: token === undefined || typeof token === 'function' ? token : String(token),
    });
  } catch (cause) {
    if (!isApiError(cause)) throw cause;
    throw new DiscoveryError('INVALID_CONFIG', cause.detail, { cause });
  }
}
