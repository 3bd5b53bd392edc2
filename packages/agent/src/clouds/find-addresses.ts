import { formatEndpoint, parseEndpoint } from '@konsul/runtime/internal';
import {
  type JoinParameters,
  type ProviderName,
  parseJoinQuery,
  secretsOf,
} from '../config/join-query.js';
import { findOnAws } from './aws.js';
import { findOnAzure } from './azure.js';
import { CloudClient, type CloudMachine } from './cloud-client.js';
import { findOnGce } from './gce.js';
import { findOnKubernetes } from './kubernetes.js';
import { findInDns, findInFile, findInSrv } from './plain-lists.js';

export { ownMachine } from './own-machine.js';

/** Finds hosts, each with or without a port. */
type Provider = (parameters: JoinParameters, client: CloudClient) => Promise<readonly string[]>;

const PROVIDERS: Readonly<Record<ProviderName, Provider>> = {
  aws: findOnAws,
  azure: findOnAzure,
  dns: findInDns,
  file: findInFile,
  gce: findOnGce,
  k8s: findOnKubernetes,
  srv: findInSrv,
};

/**
 * The time limit for all requests of a search. It also ends a search in which an API keeps offering
 * more pages.
 */
const SEARCH_MS_MAX = 60_000;

/**
 * Finds the addresses that a text such as `provider=aws tag_key=role tag_value=konsul` stands for.
 *
 * @throws Error with the reason, also if nothing is found. It contains no secret.
 */
export async function findAddresses(
  text: string,
  machine: CloudMachine,
  signal?: AbortSignal,
): Promise<readonly string[]> {
  const query = parseJoinQuery(text);
  if (typeof query === 'string') throw new Error(query);
  const search = new AbortController();
  const abort = (): void => search.abort(new Error('the search was stopped'));
  const timer = setTimeout(
    () => search.abort(new Error('the search takes over 60 s')),
    SEARCH_MS_MAX,
  );
  if (signal?.aborted) abort();
  signal?.addEventListener('abort', abort);
  const client = new CloudClient(machine, search.signal);
  for (const secret of secretsOf(query)) client.secret(secret);
  try {
    const found = await PROVIDERS[query.provider](query.parameters, client);
    if (found.length === 0) throw new Error('nothing matches');
    return [...new Set(found.map((host) => withPort(host, Number(query.parameters['port'] ?? 0))))];
  } catch (error) {
    // Do not attach the original error as `cause`, since it may quote a secret.
    throw new Error(`provider=${query.provider}: ${client.shown((error as Error).message)}`);
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener('abort', abort);
  }
}

/**
 * Adds the default `port` to an address, unless the provider has found a port. If there is neither,
 * the address stays without one, and the gossip pool that is joined uses its own port.
 */
function withPort(address: string, port: number): string {
  const endpoint = parseEndpoint(address, port);
  if (endpoint === undefined) throw new Error(`${JSON.stringify(address)} is not an address`);
  return endpoint.port === 0 ? endpoint.host : formatEndpoint(endpoint);
}
