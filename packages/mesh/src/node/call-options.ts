import type { TLSSocket } from 'node:tls';
import { type AgentOptions, readAgentOptions } from '@konsul/discovery/internal';
import { type OptionRule, type OptionRules, option } from '@konsul/runtime/internal';
import { MeshError } from '../errors.js';
import type { MeshOptions } from './mesh-world.js';
import type { Caller } from './service-listener.js';

export interface ConnectOptions extends MeshOptions {
  /**
   * The name of the calling service. Intentions name it as the source. If this process serves
   * exactly one service with `serveAs`, that service is the default, and so are its agent and
   * token. Otherwise the default is the variable `KONSUL_SERVICE`.
   */
  readonly as?: string;
  /** A datacenter, or several in the order in which they are tried. Default: the agent's own one. */
  readonly datacenter?: string | readonly string[];
  /** A subset that the service's `service-resolver` defines. Default: its default subset. */
  readonly subset?: string;
}

export interface ServeOptions extends MeshOptions {
  /** Gets each connection of an allowed caller. */
  readonly onConnection: (socket: TLSSocket, caller: Caller) => void;
  /** Default: a free port. */
  readonly port?: number;
  /** The address to listen on. Default: all addresses of this machine. */
  readonly host?: string;
  /**
   * Registers the service with the agent while it is served, with a TCP check. False if something
   * else registers it. Default true. It is registered again within 3 s if the agent loses it or the
   * token changes.
   */
  readonly register?: boolean;
  /** The address under which callers find the service. Default: `host` if it is given, else the agent's address. */
  readonly address?: string;
}

type OwnRules<Options> = OptionRules<Omit<Options, keyof AgentOptions>>;

const common: OwnRules<MeshOptions>['optional'] = {
  clock: option.clock,
  rng: option.rng,
  logger: option.logger,
  metrics: option.metrics,
};

/** Accepts one datacenter or a list of datacenters. */
const datacenters: OptionRule = (value, key) =>
  Array.isArray(value) ? option.texts(value, key) : option.text(value, key);

/**
 * Accepts a port as a number or as a string of digits, since it may come from an environment
 * variable.
 */
const port: OptionRule = (value, key) =>
  option.integer(0, 65_535)(
    typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value,
    key,
  );

const connectRules: OwnRules<ConnectOptions> = {
  required: {},
  optional: { ...common, as: option.text, datacenter: datacenters, subset: option.anything },
};

/** A URL, or a host with a port, is meant as the agent's address. */
const ownAddress: OptionRule = (value, key) =>
  typeof value === 'string' && /:\/\/|^[^:]+:\d+$/.test(value)
    ? `${key} is the service's own, without a port; name the agent with the option agent`
    : option.text(value, key);

const serveRules: OwnRules<ServeOptions> = {
  required: { onConnection: option.callback },
  optional: { ...common, port, host: option.text, register: option.flag, address: ownAddress },
};

/** @throws MeshError INVALID_CONFIG */
export function refuse(problem: string): never {
  throw new MeshError('INVALID_CONFIG', problem);
}

function checkService(service: string): void {
  const problem = option.text(service, 'service');
  if (problem !== undefined) refuse(problem);
}

/** @returns the options under their known names. @throws MeshError INVALID_CONFIG that names one. */
export function checkConnect(service: string, options: ConnectOptions): ConnectOptions {
  checkService(service);
  return readAgentOptions(options, { call: 'connectService', rules: connectRules }, refuse);
}

/** @returns the options under their known names. @throws MeshError INVALID_CONFIG that names one. */
export function checkServe(service: string, options: ServeOptions): ServeOptions {
  checkService(service);
  return readAgentOptions(options, { call: 'serveAs', rules: serveRules }, refuse);
}
