import { Agent as HttpAgent } from 'node:http';
import { type AgentOptions, Agent as HttpsAgent, type RequestOptions } from 'node:https';
import type { Socket } from 'node:net';
import { lookUpHost } from '@konsul/runtime/internal';
import { parseServiceHost } from '../core/service-host.js';
import { DiscoveryError } from '../errors.js';
import { CalledServices, type ServiceCallOptions } from '../node/called-services.js';
import { ServiceCall } from '../node/service-call.js';
import { type AgentRequest, type Pool, RoutedRequest } from './routed-request.js';

/** The options of {@link createServiceAgents} and of `createServiceFetch`. */
export interface ServiceAgentOptions extends ServiceCallOptions {
  /**
   * Options of Node's `https.Agent` for the connections to instances, such as `ca`, `cert` and
   * `key`. Default: connections are kept for 5 s, as by Node's global agent.
   */
  readonly connection?: Omit<AgentOptions, 'maxSockets' | 'maxTotalSockets'>;
}

/** Agents of node:http and node:https that find services by name. */
export interface ServiceAgents extends AsyncDisposable {
  /** For `http:` URLs. */
  readonly http: HttpAgent;
  /** For `https:` URLs. */
  readonly https: HttpsAgent;
  /** Stops following the services, and destroys all connections. */
  close(): Promise<void>;
}

/** The request option by which a caller continues its own attempts. */
export const CALL: unique symbol = Symbol('call');
const ROUTED: unique symbol = Symbol('routed');

type Options = RequestOptions & { [CALL]?: ServiceCall; [ROUTED]?: RoutedRequest };

/** The members of Node's agents that their types lack. */
interface AgentMethods {
  readonly defaultPort: number;
  readonly sockets: Record<string, Socket[] | undefined>;
  getName(options: Options): string;
  addRequest(request: AgentRequest, options: Options): void;
  createConnection(
    options: Options,
    done?: (error: null, socket: Socket) => void,
  ): Socket | undefined;
}

/**
 * Creates agents for node:http, axios and got. They choose an instance for each request to a name
 * such as `http://web.service.global.consul/`, and keep connections to each instance. Requests to
 * other hosts go there as with any agent. A request for a service that is addressed to a proxy, as axios
 * does with `HTTP_PROXY`, fails with INVALID_CONFIG before anything is sent.
 *
 * @example
 * ```ts
 * const { http, https } = createServiceAgents();
 * await axios.get('http://web.service.consul/', { httpAgent: http, httpsAgent: https, proxy: false });
 * await got('http://web.service.consul/', { agent: { http, https } });
 * ```
 * @throws DiscoveryError INVALID_CONFIG for a wrong option, at the latest at the first request to a
 * service.
 */
export function createServiceAgents(options: ServiceAgentOptions = {}): ServiceAgents {
  const { connection, ...rest } = options;
  return agentsFor(new CalledServices(rest), connection);
}

export function agentsFor(services: CalledServices, connection: AgentOptions = {}): ServiceAgents {
  if (connection.maxSockets !== undefined || connection.maxTotalSockets !== undefined) {
    const text = 'connection takes no limit of sockets: a waiting request could not fail over';
    throw new DiscoveryError('INVALID_CONFIG', text);
  }
  const settings = { keepAlive: true, timeout: 5000, ...connection };
  const http = route(new HttpAgent(settings), services, 'connect');
  const https = route(new HttpsAgent(settings), services, 'secureConnect');
  const close = async (): Promise<void> => {
    services.stop();
    http.destroy();
    https.destroy();
  };
  // got refuses an `agent` with other keys than `http` and `https`.
  return Object.defineProperties({ http, https } as ServiceAgents, {
    close: { value: close },
    [Symbol.asyncDispose]: { value: close },
  });
}

/** The name of the service that a request to a proxy is for. Such a request has a whole URL as its path. */
function proxiedService(host: string, path: string): string | undefined {
  const name = path.startsWith('/') ? undefined : URL.parse(path)?.hostname;
  if (name === undefined || name === host.toLowerCase()) return undefined;
  return parseServiceHost(name) === undefined ? undefined : name;
}

/** Makes the agent replace a service's name by an instance's address, before it looks for a socket. */
function route<Agent extends HttpAgent>(
  given: Agent,
  services: CalledServices,
  connectEvent: Pool['connectEvent'],
): Agent {
  const agent = given as unknown as AgentMethods;
  const addRequest = agent.addRequest.bind(agent);
  const createConnection = agent.createConnection.bind(agent);
  const { connectTimeoutMs } = services;

  agent.addRequest = (request, options) => {
    const name = options.host ?? '';
    const host = options.socketPath ? undefined : parseServiceHost(name);
    const proxied = proxiedService(name, options.path ?? '');
    if (proxied !== undefined) {
      // Sending it to an instance instead would give that the proxy's password.
      const text = `the request for ${proxied} would go to a proxy, with its credentials. Give axios proxy: false, or add the name to NO_PROXY`;
      return request.onSocket(undefined, new DiscoveryError('INVALID_CONFIG', text));
    }
    if (host === undefined) return addRequest(request, options);
    const servername = options.servername ?? name.replace(/\.$/, '');
    const lookup = options.lookup ?? lookUpHost;
    const send: Pool['send'] = ({ host, port = agent.defaultPort }) =>
      addRequest(request, {
        ...options,
        host,
        hostname: host,
        port,
        servername,
        lookup,
        [ROUTED]: routed,
      });
    const port = Number(options.port) === agent.defaultPort ? undefined : Number(options.port);
    const routed = new RoutedRequest(request, { connectTimeoutMs, connectEvent, send }, port);
    services.get(host).then(
      (service) => routed.start(options[CALL] ?? new ServiceCall(service)),
      (error: unknown) => routed.fail(error),
    );
  };

  agent.createConnection = (options, done) => {
    const routed = options[ROUTED];
    if (routed === undefined) return createConnection(options, done);
    const socket = createConnection(options) as Socket;
    const name = agent.getName(options);
    routed.awaitConnection(
      socket,
      () => done?.(null, socket),
      () => {
        // Node removes an address from its table only when a socket of it closes.
        if (agent.sockets[name]?.length === 0) delete agent.sockets[name];
      },
    );
    return undefined;
  };
  return given;
}
