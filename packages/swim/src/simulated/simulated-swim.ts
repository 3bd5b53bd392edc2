import {
  type Clock,
  type DatagramTransport,
  Driver,
  type Endpoint,
  type Rng,
  type StreamTransport,
  silentLogger,
  unknownOption,
} from '@konsul/runtime/internal';
import { resolveConfig, type SwimConfigInput } from '../config.js';
import { parseAddress } from '../core/address.js';
import { lanConfig } from '../core/config.js';
import type { SwimEffect } from '../core/effect.js';
import type { SwimEvent } from '../core/event.js';
import type { SwimInput } from '../core/input.js';
import { SwimCore } from '../core/swim-core.js';
import { refuseOption, SwimError } from '../errors.js';
import { labelledCodec } from '../node/labelled-codec.js';
import { SwimIo } from '../node/swim-io.js';
import { createMemberlistCodec, type MemberlistCodecOptions } from '../wire/memberlist-codec.js';
import { packetType } from './packet-type.js';

/**
 * Parses tuning options that are given as text, keyed by the configuration's field names. Numbers,
 * `true` and `false` are converted. Any other text is passed on, so that `resolveConfig` can refuse
 * it and name the allowed values.
 *
 * @throws SwimError INVALID_CONFIG for an unknown name.
 */
export function tuningFromText(
  options: Readonly<Record<string, string>>,
): Omit<SwimConfigInput, 'name'> {
  const kinds: Record<string, unknown> = { ...lanConfig('any'), profile: 'lan' };
  const settable = Object.keys(kinds).filter(
    (key) => key === 'profile' || ['number', 'boolean'].includes(typeof kinds[key]),
  );
  const read = Object.entries(options).map(([key, text]): [string, unknown] => {
    if (!settable.includes(key)) refuseOption(unknownOption(key, settable));
    return [key, typeof kinds[key] === 'number' ? number(text) : (FLAGS.get(text) ?? text)];
  });
  return Object.fromEntries(read);
}

const FLAGS: ReadonlyMap<string, boolean> = new Map([
  ['true', true],
  ['false', false],
]);

function number(text: string): number | string {
  const value = Number(text);
  return text.trim() === '' || Number.isNaN(value) ? text : value;
}

/** The environment of a simulated member. Any simulator can provide an object with this shape. */
export interface SimulatedSwimEnvironment {
  readonly name: string;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly datagrams: DatagramTransport;
  readonly streams: StreamTransport;
  /** The IP address and port of both transports. */
  readonly endpoint: Endpoint;
  /** Members to join through; empty for the first member. */
  readonly seeds: readonly Endpoint[];
  readonly observe: (change: {
    readonly type: 'joined' | 'failed' | 'left' | 'suspected' | 'recovered';
    readonly member: string;
  }) => void;
  /** Reports a defect of this package. */
  readonly fail: (error: unknown) => void;
}

/** A {@link SimulatedSwimEnvironment} with tuning options as text. */
export interface ConfiguredEnvironment extends SimulatedSwimEnvironment {
  readonly options: Readonly<Record<string, string>>;
}

export interface SimulatedSwimMember {
  /** The core, for reading. Do not step it. */
  readonly core: SwimCore;
  /** Names of the live members, itself included. */
  members(): readonly string[];
  leave(): void;
  /** Gives the core a command, for experiments. Its outcome is not reported. */
  give(input: SwimInput): void;
}

export interface SimulatedSwimOptions {
  readonly config: Omit<SwimConfigInput, 'name'>;
  readonly wire?: MemberlistCodecOptions;
}

const LEAVE_TIMEOUT_MS = 5_000;
const JOIN_COMMAND = 1;
const LEAVE_COMMAND = 2;
const NO_META: Uint8Array = new Uint8Array(0);
const TICK: SwimInput = { type: 'tick' };

/**
 * The membership protocol for `konsul-sim`, with the shape that `@konsul/simulation` expects. Its options are
 * `profile` and the fields of the configuration.
 */
export const protocol: {
  readonly name: string;
  readonly checkOptions: (options: Readonly<Record<string, string>>) => void;
  readonly messageType: (bytes: Uint8Array) => string;
  readonly start: (environment: ConfiguredEnvironment) => SimulatedSwimMember;
} = {
  name: 'swim',
  checkOptions: (options) => {
    resolveConfig({ ...tuningFromText(options), name: 'any' });
  },
  messageType: packetType,
  start: (environment) =>
    startSimulatedSwim(environment, { config: tuningFromText(environment.options) }),
};

/**
 * Starts one member on the given transports and clock, with the core, codec and driver of production. Unlike
 * `createSwim`, it resolves no host names, returns no promises, and reports changes only to
 * `environment.observe`.
 *
 * @throws SwimError INVALID_CONFIG; INVALID_ADDRESS when the endpoint is not an IP address.
 */
export function startSimulatedSwim(
  environment: SimulatedSwimEnvironment,
  options: SimulatedSwimOptions,
): SimulatedSwimMember {
  const { name, clock, rng, datagrams, streams, endpoint, seeds, fail } = environment;
  const address = parseAddress(endpoint.host);
  if (address === undefined) {
    throw new SwimError('INVALID_ADDRESS', `endpoint host ${endpoint.host} is not an IP address`);
  }
  const core = new SwimCore({
    config: resolveConfig({ ...options.config, name }),
    codec: labelledCodec(createMemberlistCodec(options.wire)),
    rng,
  });
  const io: SwimIo = new SwimIo({
    transport: { datagrams, streams },
    clock,
    logger: silentLogger,
    input: (input) => driver.input(input),
  });
  const driver = new Driver<SwimInput, SwimEffect>({
    core,
    clock,
    tick: TICK,
    execute: (effect) => {
      if (effect.type === 'notify') report(environment, effect.event);
      else if (effect.type !== 'complete') io.execute(effect);
    },
    afterTurn: () => io.endTurn(),
    onFault: fail,
  });
  io.start().then(() => {
    driver.input({ type: 'start', address, port: endpoint.port, meta: NO_META });
    if (seeds.length > 0) driver.input({ type: 'join', commandId: JOIN_COMMAND, peers: seeds });
  }, fail);
  return {
    core,
    members: () => core.liveMembers().map((member) => member.name),
    leave: () =>
      driver.input({ type: 'leave', commandId: LEAVE_COMMAND, timeoutMs: LEAVE_TIMEOUT_MS }),
    give: (input) => driver.input(input),
  };
}

function report({ observe }: SimulatedSwimEnvironment, event: SwimEvent): void {
  switch (event.type) {
    case 'member-joined':
      observe({ type: 'joined', member: event.member.name });
      break;
    case 'member-failed':
      observe({ type: 'failed', member: event.member.name });
      break;
    case 'member-left':
      observe({ type: 'left', member: event.member.name });
      break;
    case 'member-suspected':
      observe({ type: 'suspected', member: event.member.name });
      break;
    case 'member-recovered':
      observe({ type: 'recovered', member: event.member.name });
      break;
    case 'member-updated':
    case 'member-conflict':
    case 'user-message':
    case 'health-changed':
      break;
  }
}
