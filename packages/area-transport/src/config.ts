import { type OptionRules, option } from '@konsul/runtime/internal';

/** Limits and times of one area's transport; every value has a default. */
export interface AreaTransportTuning {
  /** How long opening a connection may take, 1 ms to 10 min. Default 10 s. */
  readonly dialTimeoutMs?: number;
  /**
   * Maximum number of packets that may wait while the connection to one peer is opened. Beyond
   * that, the oldest is dropped. Default 64. At most 65,536.
   */
  readonly queuedPacketCountMax?: number;
  /**
   * Maximum number of unsent bytes on one connection. Above it, new packets are dropped. Default
   * 256 KiB. At most 64 MiB.
   */
  readonly bufferedBytesMax?: number;
  /**
   * The most received packets that may wait for delivery to the gossip layer. At this limit,
   * reading from the connections pauses. Default 512. At most 65,536.
   */
  readonly waitingPacketCountMax?: number;
  /** Largest packet sent or received; set the same at both ends. Default 64 KiB. At most 4 MiB. */
  readonly packetBytesMax?: number;
  /**
   * The peer is pinged once packets have been sent for this long without proof that they arrive.
   * Default 15 s. At most a day.
   */
  readonly keepAliveIntervalMs?: number;
  /**
   * Time for the peer to answer a keep-alive ping before the connection is closed. Default 10 s. At
   * most a day.
   */
  readonly keepAliveTimeoutMs?: number;
  /**
   * Maximum number of peers with a link at the same time. Packets to further peers are dropped.
   * Default 1024. At most 65,536.
   */
  readonly linkCountMax?: number;
}

const DEFAULTS: Required<AreaTransportTuning> = {
  dialTimeoutMs: 10_000,
  queuedPacketCountMax: 64,
  bufferedBytesMax: 256 * 1024,
  waitingPacketCountMax: 512,
  packetBytesMax: 64 * 1024,
  keepAliveIntervalMs: 15_000,
  keepAliveTimeoutMs: 10_000,
  linkCountMax: 1024,
};

/** The allowed values of each option. */
export const TUNING_RULES: OptionRules<AreaTransportTuning>['optional'] = {
  dialTimeoutMs: option.integer(1, 600_000),
  queuedPacketCountMax: option.integer(1, 65_536),
  bufferedBytesMax: option.integer(1, 64 * 1024 * 1024),
  waitingPacketCountMax: option.integer(1, 65_536),
  packetBytesMax: option.integer(1, 4 * 1024 * 1024),
  keepAliveIntervalMs: option.integer(1, 86_400_000),
  keepAliveTimeoutMs: option.integer(1, 86_400_000),
  linkCountMax: option.integer(1, 65_536),
};

/** The tuning with defaults filled in; its values must have been checked. */
export function resolveTuning(tuning: AreaTransportTuning): Required<AreaTransportTuning> {
  return { ...DEFAULTS, ...definedOf(tuning) };
}

/**
 * Picks the tuning options that are set. Callers pass all options of a transport, so options that
 * are not about tuning must be filtered out.
 */
function definedOf(tuning: AreaTransportTuning): Partial<Required<AreaTransportTuning>> {
  const names = Object.keys(DEFAULTS) as (keyof AreaTransportTuning)[];
  return Object.fromEntries(
    names.filter((name) => tuning[name] !== undefined).map((name) => [name, tuning[name]]),
  );
}
