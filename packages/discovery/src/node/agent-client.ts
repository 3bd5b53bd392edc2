import { Answer, createHttpTransport, type HttpTransport, isApiError } from '@konsul/client';
import { DiscoveryError } from '../errors.js';

/**
 * The address of the agent, and the caller's credentials. The other variables of `@konsul/client`
 * apply too, and a variable `KONSUL_X` wins over `CONSUL_X`.
 */
export interface AgentOptions {
  /**
   * Address of the agent's HTTP API, such as `http://10.0.0.1:8500` or `unix:///run/konsul.sock`.
   * Default: the variable `CONSUL_HTTP_ADDR`, else `http://127.0.0.1:8500`.
   */
  readonly agent?: string;
  /**
   * The caller's token. Default: the variable `CONSUL_HTTP_TOKEN`, else the text of the file that
   * `CONSUL_HTTP_TOKEN_FILE` names.
   */
  readonly token?: string;
  /**
   * Authorities that signed the agent's certificate, as PEM. Default: the file that `CONSUL_CACERT` names.
   */
  readonly authorityPem?: string;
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
  /** The code of an error. Consul and older releases send none. */
  readonly code?: string | undefined;
}

/** Sends requests to one agent. */
export interface AgentApi {
  /** The agent's address, for messages. */
  readonly address: string;
  /**
   * Sends a request, and resolves with the answer, whatever its status. Rejects if no complete
   * answer arrives.
   */
  send(call: AgentCall): Promise<AgentAnswer>;
}

/** The size limit of an answer; more than the list of instances of any realistic service. */
const ANSWER_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Connects to the HTTP API of an agent.
 *
 * @throws DiscoveryError INVALID_CONFIG for an address or a file that cannot be read.
 */
export function createAgentApi(
  options: AgentOptions = {},
  environment: Readonly<Record<string, string | undefined>> = process.env,
): AgentApi {
  const transport = connect(options, environment);
  const send = async (call: AgentCall): Promise<AgentAnswer> => {
    const { method = 'GET', path: target, body, signal, isPatient: isBackground = false } = call;
    const request = { method, target, body, signal, isBackground, headers: {} };
    const answer = new Answer(
      await transport
        .send({ ...request, token: undefined, timeoutMs: undefined, onData: undefined })
        .catch((error: unknown) => {
          // Callers name the agent themselves, and look at the system's code.
          throw isApiError(error, 'UNREACHABLE') ? error.cause : error;
        }),
    );
    const { status, index, position } = answer;
    const code = answer.header('X-Konsul-Error');
    return { status, index, hash: position.hash ?? '', text: answer.text(), code };
  };
  return { address: transport.address, send };
}

/** Differs from the client: the token's variable wins over its file, and an authority does not turn TLS on. */
function connect(
  { agent, token: given, authorityPem }: AgentOptions,
  env: Readonly<Record<string, string | undefined>>,
): HttpTransport {
  const variable = (name: string): string | undefined =>
    env[`KONSUL_${name}`] || env[`CONSUL_${name}`] || undefined;
  const address = agent ?? variable('HTTP_ADDR') ?? '';
  const usesTls = address.includes('://')
    ? /^https:/i.test(address)
    : /^(1|t|true)$/i.test(variable('HTTP_SSL') ?? '');
  const token = given ?? variable('HTTP_TOKEN');
  try {
    return createHttpTransport({
      ...{ address, env, answerBytesMax: ANSWER_BYTES_MAX },
      // Reads of a datacenter that is down would fill a pool, and delay all other calls.
      connectionCountMax: Number.POSITIVE_INFINITY,
      token: token === undefined ? undefined : String(token),
      tls: usesTls ? { ca: authorityPem || undefined } : undefined,
    });
  } catch (cause) {
    if (!isApiError(cause)) throw cause;
    throw new DiscoveryError('INVALID_CONFIG', cause.detail.replace(/^address /, 'agent '), {
      cause,
    });
  }
}
