import { readFileSync } from 'node:fs';
import { request as requestByHttp } from 'node:http';
import { request as requestByHttps } from 'node:https';
import { DiscoveryError } from '../errors.js';

/** The address of the agent, and the caller's credentials. */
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
  const usesTls = /^(1|t|true)$/i.test(environment['CONSUL_HTTP_SSL'] ?? '');
  const address = options.agent ?? (environment['CONSUL_HTTP_ADDR'] || '127.0.0.1:8500');
  const url = urlOf(address, usesTls);
  const given =
    options.token ??
    (environment['CONSUL_HTTP_TOKEN'] || textOf(environment, 'CONSUL_HTTP_TOKEN_FILE'));
  // A token that was read from a file ends with a line break, which no header may contain.
  const token = given === undefined ? '' : String(given).trim();
  const ca = options.authorityPem ?? textOf(environment, 'CONSUL_CACERT');
  const target =
    url.protocol === 'unix:'
      ? { socketPath: url.pathname }
      : { host: url.hostname.replace(/^\[|\]$/g, ''), port: url.port || undefined };
  const start = url.protocol === 'https:' ? requestByHttps : requestByHttp;
  const headers = token ? { 'X-Consul-Token': token } : {};
  const send = (call: AgentCall): Promise<AgentAnswer> =>
    new Promise((resolve, reject) => {
      const { method = 'GET', path, body, signal } = call;
      const request = start({ ...target, ...(ca && { ca }), headers, method, path, signal });
      if (call.isPatient === true) request.on('socket', (socket) => socket.unref());
      request.on('error', reject);
      request.on('response', (response) => {
        const parts: Buffer[] = [];
        let size = 0;
        response.on('data', (part: Buffer) => {
          size += part.length;
          parts.push(part);
          if (size > ANSWER_BYTES_MAX) response.destroy(new Error('the answer is above 64 MiB'));
        });
        response.on('error', reject);
        response.on('end', () => {
          const index = Number(response.headers['x-consul-index'] ?? 0);
          const hash = String(response.headers['x-consul-contenthash'] ?? '');
          const text = Buffer.concat(parts).toString();
          resolve({ status: response.statusCode ?? 0, index, hash, text });
        });
      });
      request.end(body);
    });
  return { address, send };
}

function urlOf(address: string, usesTls: boolean): URL {
  const text = address.includes('://') ? address : `${usesTls ? 'https' : 'http'}://${address}`;
  try {
    const url = new URL(text);
    if (/^(https?|unix):$/.test(url.protocol)) return url;
  } catch {
    // Fall through to the error below, which names the address.
  }
  throw new DiscoveryError(
    'INVALID_CONFIG',
    `agent must be like http://127.0.0.1:8500 or unix:///run/konsul.sock; it is "${address}"`,
  );
}

/**
 * Reads the file that an environment variable names. Returns undefined if the variable is unset or
 * empty.
 * @throws DiscoveryError INVALID_CONFIG if the file cannot be read.
 */
function textOf(
  environment: Readonly<Record<string, string | undefined>>,
  variable: string,
): string | undefined {
  const path = environment[variable];
  if (path === undefined || path === '') return undefined;
  try {
    return readFileSync(path, 'utf8');
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new DiscoveryError('INVALID_CONFIG', `${variable}: ${reason}`, { cause });
  }
}
