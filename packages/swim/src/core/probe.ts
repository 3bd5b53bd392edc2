import { type Deadline, randomRatio } from '@konsul/runtime/core/internal';
import { nextBeatMs } from './beat.js';
import type { SwimContext } from './context.js';
import { askHelpers, type Look, looksOf, newLook, pingOf, pingTarget } from './look.js';
import { isLive } from './member.js';
import type { AckMessage } from './messages.js';
import { STREAM_PING_PROTOCOL } from './name-check.js';
import { ProbeSchedule } from './probe-schedule.js';
import type { Reachability } from './reachability.js';
import type { StreamFailure } from './stream-requests.js';
import type { Streams } from './streams.js';
import { applySuspect } from './suspect-rule.js';
import type { SwimTimer } from './timer.js';

/**
 * Probes one member per interval: first directly, then through other members and over a stream. One
 * such probe attempt is called a look. If an attempt fails, the next round probes the same member
 * again before suspecting it.
 *
 * Source: SWIM 3.1 and 4.3; Lifeguard IV-A for nacks and health, IV-C for the buddy system. Neither
 * has the second attempt.
 */
export class Prober {
  readonly #context: SwimContext;
  readonly #streams: Streams;
  readonly #reachability: Reachability;
  readonly #schedule: ProbeSchedule;
  /** The current look. */
  #look: Look | undefined;
  /** A failed probe attempt that is to be repeated. Set only while no attempt is running. */
  #doubt: Look | undefined;
  /**
   * Whether the interval ended during a probe attempt; the next round then follows directly after
   * the attempt.
   */
  #isRoundDue = false;

  constructor(context: SwimContext, streams: Streams, reachability: Reachability) {
    this.#reachability = reachability;
    this.#context = context;
    this.#streams = streams;
    this.#schedule = new ProbeSchedule(context);
  }

  /**
   * Starts the first round at a random instant of the interval, so that members do not
   * probe at the same moment.
   */
  start(): void {
    const { config, nowMs, deadlines, rng } = this.#context;
    if (config.probeIntervalMs === 0) return;
    const firstMs = nowMs + randomRatio(rng) * config.probeIntervalMs;
    deadlines.schedule(firstMs, { type: 'probe-round' });
  }

  /**
   * Called when a probe interval ends. Starts the next probe, or, if one is still running, notes
   * that the next must follow it at once.
   */
  onRound(deadline: Deadline<SwimTimer>): void {
    const { nowMs, deadlines } = this.#context;
    if (this.#look === undefined) this.#begin();
    else this.#isRoundDue = true;
    deadlines.reschedule(deadline, nextBeatMs(deadline.atMs, this.#roundMs(), nowMs));
  }

  /**
   * Time between probe rounds. It is shorter while a small cluster has members that were never
   * probed, so that their reachability and round-trip time are known early: at the WAN interval,
   * probing six members would take half a minute. Not in SWIM or memberlist.
   */
  #roundMs(): number {
    const { config } = this.#context;
    const { probeIntervalMs, gossipIntervalMs } = config;
    const isEager = config.isFirstProbeEager && gossipIntervalMs > 0;
    if (!isEager || !this.#schedule.hasUnprobed()) return probeIntervalMs;
    return Math.min(probeIntervalMs, gossipIntervalMs);
  }

  /** The direct ack is late: ask other members to ping, and ping over a stream. */
  onDirectTimeout(seqNo: number): void {
    const look = this.#look;
    if (look?.seqNo !== seqNo) return;
    look.isDirectOver = true;
    this.#giveOthersTime(look);
    this.#scheduleNext(look);
    askHelpers(this.#context, look);
    this.#tryStream(look);
  }

  /**
   * While we are unhealthy (health score above 0), a probe attempt lasts several intervals. This
   * pings again in each of them, so that we notice soon when we can receive again. The acks also
   * carry the accusations against us. SWIM and Lifeguard do not do this.
   */
  onAgain(seqNo: number): void {
    const look = this.#look;
    if (look?.seqNo !== seqNo) return;
    this.#scheduleNext(look);
    pingTarget(this.#context, look);
  }

  /** Schedules the end of the probe attempt, or another ping if more than an interval is left. */
  #scheduleNext(look: Look): void {
    const { config, deadlines, nowMs } = this.#context;
    const { seqNo, deadlineMs } = look;
    const againMs = nowMs + config.probeIntervalMs;
    look.timer =
      config.isRecoveryEager && againMs < deadlineMs
        ? deadlines.schedule(againMs, { type: 'probe-again', seqNo })
        : deadlines.schedule(deadlineMs, { type: 'probe-deadline', seqNo });
  }

  /**
   * Ends a probe attempt that got no ack by datagram. It still succeeds if the member has answered
   * over a stream. Otherwise the member is suspected, or is probed again if too few attempts have
   * failed so far.
   */
  onDeadline(seqNo: number): void {
    const look = this.#look;
    if (look?.seqNo !== seqNo) return;
    for (const { isStreamAnswered } of looksOf(look)) {
      if (!isStreamAnswered) continue;
      // The member answered over a stream but not by datagrams. It is alive, and the fault lies in
      // the network or a firewall.
      this.#context.count('probe.stream_only');
      this.#reachability.onStreamAnswer(look.record);
      this.#succeed();
      return;
    }
    const missing = Math.max(0, look.nackCountExpected - look.nackCount);
    this.#context.applyHealth(look.nackCountExpected > 0 ? missing : 1);
    if (this.#isEnough(look)) this.#suspect(look);
    else this.#lookAgain(look);
  }

  /**
   * Whether the member may be suspected now: enough probe attempts have failed, or others suspect
   * it too.
   */
  #isEnough({ record, attempt }: Look): boolean {
    return attempt >= this.#context.config.probeAttemptCount || record.state !== 'alive';
  }

  /**
   * If our own process noticed the timeout of the direct ack late, extends the deadline, so that
   * the indirect pings still get their full time.
   */
  #giveOthersTime(look: Look): void {
    const { nowMs, config } = this.#context;
    if (config.stallThresholdMs === 0) return;
    if (nowMs <= look.directEndsAtMs) return;
    const wholeMs = config.probeIntervalMs - config.probeTimeoutMs;
    look.deadlineMs = Math.max(look.deadlineMs, nowMs + wholeMs);
  }

  #begin(): void {
    const { health, deadlines } = this.#context;
    this.#isRoundDue = false;
    const previous = this.#takeDoubt();
    const record = previous?.record ?? this.#schedule.next();
    if (record === undefined) return;
    record.isProbed = true;
    if (health.multiplier > 1) this.#context.count('degraded.probe');
    const look = newLook(this.#context, record, previous);
    this.#look = look;
    this.#context.awaited.set(look.seqNo, {
      onAck: (ack, receivedAtMs) => this.#onAck(look, ack, receivedAtMs),
      onNack: () => {
        look.nackCount += 1;
      },
    });
    const { seqNo, directEndsAtMs } = look;
    look.timer = deadlines.schedule(directEndsAtMs, { type: 'probe-timeout', seqNo });
    pingTarget(this.#context, look);
  }

  /**
   * Takes the failed probe attempt that is to be repeated. Returns undefined if there is none, or
   * if the member has since announced a new incarnation or is gone.
   */
  #takeDoubt(): Look | undefined {
    const doubt = this.#doubt;
    this.#doubt = undefined;
    if (doubt === undefined) return undefined;
    const { record, incarnation } = doubt;
    if (isLive(record.state) && record.incarnation === incarnation) return doubt;
    this.#letGo(doubt);
    return undefined;
  }

  /**
   * Pings over a stream. If the first packet of a connection is lost, TCP retransmits it only after
   * a second. So if another probe attempt will follow, the connection timeout is extended to cover
   * that attempt too.
   */
  #tryStream(look: Look): void {
    const { config, nowMs } = this.#context;
    const { record } = look;
    if (!config.isStreamPingEnabled || record.protocolMax < STREAM_PING_PROTOCOL) return;
    const moreMs = this.#isEnough(look) ? 0 : config.probeIntervalMs;
    look.streamId = this.#streams.open({
      to: record.endpoint,
      timeoutMs: Math.max(1, look.deadlineMs - nowMs) + moreMs,
      message: () => pingOf(this.#context, look),
      onAnswer: (message) => {
        look.streamId = undefined;
        look.isStreamAnswered = message.type === 'ack' && message.seqNo === look.seqNo;
      },
      onFailure: (failure) => this.#onStreamFailure(look, failure),
    });
  }

  #onStreamFailure(look: Look, failure: StreamFailure): void {
    look.streamId = undefined;
    if (failure.reason !== 'refused') return;
    // The machine is reachable but refuses the connection, so the process is gone. Waiting would
    // tell us nothing more, and the refusal shows that our own network works.
    if (this.#context.config.isRefusalTrusted) this.#suspect(look);
  }

  #onAck(look: Look, ack: AckMessage, receivedAtMs: number): void {
    if (look === this.#look && !look.isDirectOver && this.#hasLeftAtOnce(look)) {
      const rttMs = Math.max(0, receivedAtMs - look.startedAtMs);
      this.#context.measure('sample', 'probeNode', rttMs);
      this.#context.delegate.onPingComplete?.(look.record.view, rttMs, ack.payload);
    }
    this.#reachability.onDatagramAnswer(look.record);
    this.#succeed();
  }

  /**
   * Whether the ping was sent without waiting in our own send queue. If it waited there, its
   * round-trip time says nothing about the network.
   */
  #hasLeftAtOnce({ startedAtMs }: Look): boolean {
    const { areDatagramsBlocked, writableSinceMs } = this.#context;
    return !areDatagramsBlocked && startedAtMs >= writableSinceMs;
  }

  #succeed(): void {
    this.#context.applyHealth(-1);
    this.#finish();
  }

  /**
   * Suspects the member, unless it has announced a new incarnation since the probe attempt began.
   * The suspicion counts from the end of the first failed attempt.
   */
  #suspect(look: Look): void {
    const { record, incarnation } = look;
    if (record.incarnation !== incarnation) {
      this.#finish();
      return;
    }
    let sinceMs = this.#context.nowMs;
    for (const { previous, startedAtMs } of looksOf(look)) {
      if (previous !== undefined) sinceMs = startedAtMs;
    }
    const from = this.#context.config.name;
    applySuspect(
      this.#context,
      { type: 'suspect', incarnation, node: record.name, from },
      { sinceMs },
    );
    this.#finish();
  }

  /**
   * Plans another probe attempt, without suspecting the member. Answers to this attempt still count
   * until the next one ends.
   */
  #lookAgain(look: Look): void {
    this.#context.count('probe.again');
    this.#context.deadlines.cancel(look.timer);
    this.#look = undefined;
    this.#doubt = look;
    if (this.#isRoundDue) this.#begin();
  }

  #finish(): void {
    this.#letGo(this.#look ?? this.#doubt);
    this.#look = undefined;
    this.#doubt = undefined;
    if (this.#isRoundDue) this.#begin();
  }

  /** Ends a probe attempt and the failed ones before it; later answers are ignored. */
  #letGo(latest: Look | undefined): void {
    for (const look of looksOf(latest)) {
      this.#context.awaited.delete(look.seqNo);
      this.#context.deadlines.cancel(look.timer);
      if (look.streamId !== undefined) this.#streams.abandon(look.streamId);
      look.streamId = undefined;
    }
  }
}
