import type { Deadline } from '@konsul/runtime/core/internal';
import { accusationOf } from './accusation.js';
import type { SwimContext } from './context.js';
import type { StreamId } from './input.js';
import type { MemberRecord } from './membership-table.js';
import type { PingMessage } from './messages.js';
import { sendParts, sendWithPiggyback } from './packets.js';
import type { SwimTimer } from './timer.js';

/** Peers that send nacks announce this protocol or a newer one. */
const NACK_PROTOCOL = 4;

/** One probe attempt, called a look: from the first ping of a member to success or failure. */
export interface Look {
  readonly record: MemberRecord;
  /**
   * The member's incarnation when the attempt began. A higher one later shows that the member is
   * alive.
   */
  readonly incarnation: number;
  readonly seqNo: number;
  readonly startedAtMs: number;
  /**
   * The failed probe attempt for the same member just before this one. Late answers to it still
   * count.
   */
  readonly previous: Look | undefined;
  /** The number of this attempt among consecutive ones, from 1. */
  readonly attempt: number;
  /** When the first of the consecutive attempts began. */
  readonly firstAtMs: number;
  /** From this instant on, a direct ack is late. */
  readonly directEndsAtMs: number;
  /** The attempt fails at this instant, if it has not succeeded. */
  deadlineMs: number;
  /** The direct ack is late, and other members were asked to ping. */
  isDirectOver: boolean;
  /** The members that were asked to ping for us. */
  helpers: readonly MemberRecord[];
  nackCountExpected: number;
  nackCount: number;
  /** The member answered over a stream. */
  isStreamAnswered: boolean;
  streamId: StreamId | undefined;
  timer: Deadline<SwimTimer> | undefined;
}

/**
 * Starts a probe attempt. It lasts one probe interval, or several while our health score is above
 * 0. Repeated attempts for the same member get that extra time only once: together they last as
 * long as one attempt at our current score, plus one interval for each further attempt. This keeps
 * the whole probe short even if we can receive nothing. Repeated attempts are not in SWIM or
 * memberlist.
 */
export function newLook(
  context: SwimContext,
  record: MemberRecord,
  previous: Look | undefined,
): Look {
  const { config, nowMs, health } = context;
  const { probeIntervalMs, probeTimeoutMs } = config;
  const attempt = (previous?.attempt ?? 0) + 1;
  const firstAtMs = previous?.firstAtMs ?? nowMs;
  const togetherMs = probeIntervalMs * (health.multiplier + attempt - 1);
  const deadlineMs = Math.max(firstAtMs + togetherMs, nowMs + probeIntervalMs);
  const intervalCount = config.isProbeTimeoutScaled ? (deadlineMs - nowMs) / probeIntervalMs : 1;
  return {
    record,
    incarnation: record.incarnation,
    seqNo: context.nextSeqNo(),
    startedAtMs: nowMs,
    previous,
    attempt,
    firstAtMs,
    directEndsAtMs: nowMs + probeTimeoutMs * intervalCount,
    deadlineMs,
    isDirectOver: false,
    helpers: [],
    nackCountExpected: 0,
    nackCount: 0,
    isStreamAnswered: false,
    streamId: undefined,
    timer: undefined,
  };
}

/** A probe attempt and the failed ones before it, the latest first. */
export function* looksOf(latest: Look | undefined): Generator<Look> {
  for (let look = latest; look !== undefined; look = look.previous) yield look;
}

/** The ping of a probe attempt, for a datagram or a stream. */
export function pingOf(context: SwimContext, { record, seqNo }: Look): PingMessage {
  return { type: 'ping', seqNo, node: record.name, ...context.probeSource };
}

/** Pings the member. If the member is suspected, the packet also carries the suspicion. */
export function pingTarget(context: SwimContext, look: Look): void {
  const { record } = look;
  const ping = pingOf(context, look);
  if (record.state === 'alive' || !context.config.isBuddySystemEnabled) {
    sendWithPiggyback(context, record.endpoint, ping);
    return;
  }
  const { codec } = context;
  const accusation = accusationOf(context, record);
  sendParts(context, record.endpoint, {
    parts: [codec.encodeMessage(ping), codec.encodeMessage(accusation)],
    protocolMax: record.protocolMax,
  });
}

/** Asks other members to ping for us. */
export function askHelpers(context: SwimContext, look: Look): void {
  const { record } = look;
  look.helpers = chooseHelpers(context, look);
  for (const helper of look.helpers) {
    const wantsNack = context.config.isProbeHealthAware && helper.protocolMax >= NACK_PROTOCOL;
    if (wantsNack) look.nackCountExpected += 1;
    sendWithPiggyback(context, helper.endpoint, {
      type: 'indirect-ping',
      seqNo: look.seqNo,
      target: record.address,
      port: record.port,
      node: record.name,
      wantsNack,
      ...context.probeSource,
    });
  }
}

/**
 * Chooses the members to ask for indirect pings. Prefers members that were not asked in earlier
 * attempts, because the cause of their failure may persist.
 */
function chooseHelpers(context: SwimContext, look: Look): readonly MemberRecord[] {
  const { table, config, rng, local } = context;
  const { record } = look;
  const asked = new Set([...looksOf(look.previous)].flatMap(({ helpers }) => helpers));
  const isHelper = (helper: MemberRecord): boolean =>
    helper !== record && helper !== local && helper.state === 'alive';
  const pick = (count: number, isAsked: boolean): MemberRecord[] =>
    table.pickRandom(count, rng, (helper) => isHelper(helper) && asked.has(helper) === isAsked);
  const fresh = pick(config.indirectProbeCount, false);
  const missing = config.indirectProbeCount - fresh.length;
  return asked.size === 0 || missing === 0 ? fresh : [...fresh, ...pick(missing, true)];
}
