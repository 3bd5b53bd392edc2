import { checkOptions, nestedOptions, type OptionRules, option } from '@konsul/runtime/internal';
import type { VirtualDiskOptions } from './disk-state.js';
import type { LinkOptions } from './network-link.js';
import type { MemoryNetworkOptions, NetworkEvent } from './network-options.js';
import { refuseOption } from './simulation-error.js';
import type { TraceOptions } from './trace.js';

export interface WorldOptions {
  /** Determines everything that happens in the run. */
  readonly seed: number;
  /** Options of every link, unless overridden. */
  readonly link?: LinkOptions;
  /** Limits of the network. */
  readonly network?: WorldNetworkOptions;
  /** Options of every node's disk. */
  readonly disk?: WorldDiskOptions;
  readonly trace?: TraceOptions;
  /** Whether the trace contains packets. Default true; large clusters run faster without them. */
  readonly tracesNetwork?: boolean;
  /** Is called for every event on the network, in order, independent of the trace. */
  readonly observeNetwork?: (event: NetworkEvent) => void;
  /**
   * Whether using the real time, timers or randomness throws while a simulated event runs. During
   * calls that let promises run, such as `runAsync`, this lasts until no promise callback is left,
   * and so also affects the test's own code. Code that resumes after real I/O is not covered.
   * Default true, unless `interceptsNodeApis` is set.
   */
  readonly trapsAmbient?: boolean;
  /**
   * Whether to watch for real I/O, at the same times as `trapsAmbient`. A change of a real file, a real
   * socket or a child process then fails the run, even if the code catches the error. An asynchronous
   * read, `node:timers/promises` and `AbortSignal.timeout` cause a warning. Default true, unless
   * `interceptsNodeApis` is set.
   */
  readonly warnsOfRealIo?: boolean;
  /**
   * Runs code that was not written for the simulator. Inside a node, Node's timers, time, randomness,
   * `node:fs`, `node:net`, `node:dgram`, `node:http` and `fetch` follow that node, and other real I/O fails the run.
   * Use the world's asynchronous methods, and `close` it to restore the globals. Default false.
   */
  readonly interceptsNodeApis?: boolean;
  /** The wall clock of all nodes at the world's start, in ms since 1970. Default 2020-01-01T00:00:00Z. */
  readonly wallStartMs?: number;
  /** Whether the seed determines the order of events at the same instant. Default true. */
  readonly shufflesTies?: boolean;
}

type WorldNetworkOptions = Omit<
  MemoryNetworkOptions,
  'clock' | 'rng' | 'observe' | 'observeMessage' | 'link' | 'resolve'
>;
type WorldDiskOptions = Omit<VirtualDiskOptions, 'rng' | 'clock'>;

const count = option.rule('a number of at least 0', (value) => Number(value) >= 0);

/** The names of link options. Their values are checked in `resolveLink`. */
export const LINK_RULES: OptionRules<LinkOptions> = {
  required: {},
  optional: {
    latency: option.group,
    lossRatio: option.anything,
    duplicateRatio: option.anything,
    reorderRatio: option.anything,
    reorderDelayMs: option.anything,
    corruptRatio: option.anything,
    bandwidthBytesPerMs: option.anything,
    queueBytesMax: option.anything,
  },
};

const RULES: OptionRules<WorldOptions> = {
  required: { seed: option.integer(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER) },
  optional: {
    link: nestedOptions(LINK_RULES),
    network: nestedOptions<WorldNetworkOptions>({
      required: {},
      optional: {
        linkBetween: option.callback,
        datagramBytesMax: count,
        waitingDatagramCountMax: count,
        underWayCountMax: count,
        streamBufferBytesMax: count,
        streamStallTimeoutMs: count,
      },
    }),
    disk: nestedOptions<WorldDiskOptions>({
      required: {},
      optional: {
        readLatency: option.group,
        writeLatency: option.group,
        syncLatency: option.group,
        capacityBytes: count,
      },
    }),
    trace: nestedOptions<TraceOptions>({ required: {}, optional: { linesMax: count } }),
    tracesNetwork: option.flag,
    observeNetwork: option.callback,
    trapsAmbient: option.flag,
    warnsOfRealIo: option.flag,
    interceptsNodeApis: option.flag,
    wallStartMs: option.rule('a number of ms since 1970', Number.isFinite),
    shufflesTies: option.flag,
  },
};

/**
 * Checks the names and types of a world's options.
 *
 * @throws SimulationError `OPTION_INVALID` with key, value and bounds.
 */
export function checkWorldOptions(options: WorldOptions): void {
  checkOptions(options, RULES, refuseOption);
  for (const name of ['trapsAmbient', 'warnsOfRealIo'] as const) {
    if (options.interceptsNodeApis && options[name])
      refuseOption(`${name} has no effect with interceptsNodeApis; leave it out`);
  }
}
