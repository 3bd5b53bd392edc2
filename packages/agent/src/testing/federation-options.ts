import { checkOptions, type OptionRule, type OptionRules, option } from '@konsul/runtime/internal';
import type { Latency, WorldOptions } from '@konsul/simulation';
import { AgentError } from '../errors.js';
import type { HostHeap } from '../host.js';

/**
 * How the datacenters are linked: by the WAN pool, by a network area for each pair, or by an area
 * of each with the first one, which relays the calls between the others.
 */
export type Topology = 'wan' | 'areas' | 'hub';

/** The place of an agent in a simulated federation. */
export interface AgentPlace {
  /** The name of its node, such as `dc1-server1` or `dc2-client1`. */
  readonly name: string;
  readonly datacenter: string;
  readonly isServer: boolean;
  /** `10.D.0.N` for a server and `10.D.1.N` for a client, where D counts the datacenters from 1. */
  readonly address: string;
}

export interface FederationOptions {
  /** Determines the whole run. */
  readonly seed: number;
  /** Up to 255 names. The first one is the primary. Default `dc1`, `dc2` and `dc3`. */
  readonly datacenters?: readonly string[];
  /** Servers in each datacenter, 1 to 9. Default 1. */
  readonly serverCount?: number;
  /** Client agents in each datacenter, 0 to 100. Default 0. */
  readonly clientCount?: number;
  /** Default `wan`. */
  readonly topology?: Topology;
  /** Whether access control is on, and denies by default. Default true. */
  readonly acl?: boolean;
  /** The time that bytes take between two datacenters. Default uniform, 10 to 40 ms. */
  readonly latency?: Latency;
  /** Further configuration of an agent, in HCL. It overrides that of the simulation. */
  readonly config?: (agent: AgentPlace) => string | undefined;
  /** Gets each line of each agent's log. The world's trace has these lines, too. */
  readonly onLog?: (agent: AgentPlace, line: string) => void;
  /** The heap of an agent's process, whose figures the test sets. Default: none. */
  readonly heap?: (agent: AgentPlace) => HostHeap | undefined;
  /** Further options of the world, such as latencies of the disks. */
  readonly world?: Omit<WorldOptions, 'seed'>;
}

/** The options with their defaults, and the agents that they ask for. */
export interface FederationPlan extends Required<FederationOptions> {
  readonly places: readonly AgentPlace[];
}

/** The secret of the token that manages everything, in every simulated federation. */
export const MANAGEMENT_TOKEN = '5b1d4b5c-6a06-4d1e-9c0a-0b2b6e3b8f11';

export const DEFAULT_DATACENTERS: readonly string[] = ['dc1', 'dc2', 'dc3'];
export const TOPOLOGIES: readonly Topology[] = ['wan', 'areas', 'hub'];
/** The number of a datacenter is one byte of its addresses. */
const DATACENTER_COUNT_MAX = 255;

export const FEDERATION_RULES: OptionRules<FederationOptions> = {
  required: { seed: option.integer(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER) },
  optional: {
    datacenters: option.rule(
      `a list of 1 to ${DATACENTER_COUNT_MAX} different names in lower case`,
      (names) =>
        Array.isArray(names) &&
        names.length >= 1 &&
        names.length <= DATACENTER_COUNT_MAX &&
        new Set(names).size === names.length &&
        names.every((name) => typeof name === 'string' && /^[a-z0-9_-]+$/.test(name)),
    ),
    serverCount: option.integer(1, 9),
    clientCount: option.integer(0, 100),
    topology: option.rule('wan, areas or hub', (value) => TOPOLOGIES.includes(value as Topology)),
    acl: option.flag,
    latency: option.group,
    config: option.callback,
    onLog: option.callback,
    heap: option.callback,
    world: option.group,
  },
};

/** @throws AgentError `INVALID_CONFIG` with the key, the value and its bounds. */
export function planFederation(options: FederationOptions): FederationPlan {
  checkOptions(options, FEDERATION_RULES, (problem) => {
    throw new AgentError('INVALID_CONFIG', problem);
  });
  const { datacenters = DEFAULT_DATACENTERS, serverCount = 1, clientCount = 0 } = options;
  const places = datacenters.flatMap((datacenter, index) => {
    const group = (length: number, isServer: boolean): AgentPlace[] =>
      Array.from({ length }, (_, at) => ({
        name: `${datacenter}-${isServer ? 'server' : 'client'}${at + 1}`,
        datacenter,
        isServer,
        address: `10.${index + 1}.${isServer ? 0 : 1}.${at + 1}`,
      }));
    return [...group(serverCount, true), ...group(clientCount, false)];
  });
  return {
    seed: options.seed,
    datacenters,
    serverCount,
    clientCount,
    places,
    topology: options.topology ?? 'wan',
    acl: options.acl ?? true,
    latency: options.latency ?? { type: 'uniform', minMs: 10, maxMs: 40 },
    config: options.config ?? (() => ''),
    onLog: options.onLog ?? (() => undefined),
    heap: options.heap ?? (() => undefined),
    world: options.world ?? {},
  };
}

/** @throws AgentError `INVALID_CONFIG` with the name, the value and what it must be. */
export function requireArgument(name: string, value: unknown, rule: OptionRule): void {
  const problem = rule(value, name);
  if (problem !== undefined) throw new AgentError('INVALID_CONFIG', problem);
}

/** The addresses of the servers of some datacenters. */
export function serverAddresses(
  { places }: FederationPlan,
  datacenters: readonly string[],
): string[] {
  return places
    .filter(({ isServer, datacenter }) => isServer && datacenters.includes(datacenter))
    .map(({ address }) => address);
}
