import type { Deadline, Endpoint, ProtocolCore } from '@konsul/runtime/core/internal';
import { SHARED_WAKE_LATE_MS_MAX, unreachable } from '@konsul/runtime/core/internal';
import { CatchUp } from './catch-up.js';
import { Commands } from './commands.js';
import type { SwimConfig } from './config.js';
import { SwimContext, type SwimCoreOptions } from './context.js';
import { onSuspicionTimeout } from './dead-rule.js';
import { DirectBroadcasts } from './direct-broadcasts.js';
import type { SizeWarning, SwimEffect } from './effect.js';
import { Gossiper } from './gossip.js';
import { HeldTimers } from './held-timers.js';
import { Inbox } from './inbox.js';
import type { SwimCommand, SwimInput } from './input.js';
import { Joins } from './joins.js';
import { LongWork } from './long-work.js';
import { isLive, type Member } from './member.js';
import { NameClaim } from './name-claim.js';
import { broadcastBytesMax } from './packets.js';
import { Prober } from './probe.js';
import { PushPull } from './push-pull.js';
import { Reachability } from './reachability.js';
import { Relays } from './relay.js';
import { Streams } from './streams.js';
import { isFailureTimer, isProbeStep, type SwimTimer } from './timer.js';

/** Inputs that are not commands. */
type WorldInput = Exclude<SwimInput, SwimCommand>;

/**
 * One member of a SWIM cluster as a synchronous state machine. It knows which members are present
 * and decides what to send to them. It speaks memberlist's protocol through its codec.
 *
 * A packet takes this path: a `datagram` input is decoded, and probes and acks are handled in the
 * same step. All other messages ("news") wait for `flush`. Then `applyAlive`, `applySuspect` and
 * `applyDead` check them, change the table, and queue them for gossip. `nextDeadlineMs` tells when
 * the next round is due.
 *
 * Source: Das, Gupta, Motivala, "SWIM" (2002); Dadgar, Phillips, Currey, "Lifeguard" (2018).
 */
export class SwimCore implements ProtocolCore<SwimInput, SwimEffect> {
  readonly #context: SwimContext;
  readonly #longWork: LongWork;
  readonly #streams: Streams;
  readonly #prober: Prober;
  readonly #relays: Relays;
  readonly #gossiper: Gossiper;
  readonly #direct: DirectBroadcasts;
  readonly #pushPull: PushPull;
  readonly #catchUp: CatchUp;
  readonly #nameClaim: NameClaim;
  readonly #commands: Commands;
  readonly #inbox: Inbox;
  readonly #held: HeldTimers;
  /** After a stall of our own process, no member is accused or declared dead before this instant. */
  #failureTimersWaitUntilMs: number = Number.NEGATIVE_INFINITY;

  constructor(options: SwimCoreOptions) {
    const context = new SwimContext(options);
    this.#context = context;
    this.#direct = new DirectBroadcasts(context);
    this.#held = new HeldTimers(context.deadlines);
    this.#longWork = new LongWork(context);
    this.#streams = new Streams(context, this.#longWork, (request) =>
      this.#inbox.onStreamRequest(request),
    );
    const reachability = new Reachability(context);
    this.#prober = new Prober(context, this.#streams, reachability);
    this.#relays = new Relays(context);
    this.#gossiper = new Gossiper(context);
    this.#pushPull = new PushPull(context, this.#streams, this.#longWork);
    this.#catchUp = new CatchUp(context, this.#pushPull);
    this.#nameClaim = new NameClaim(context, this.#pushPull);
    this.#inbox = new Inbox({
      context,
      direct: this.#direct,
      relays: this.#relays,
      pushPull: this.#pushPull,
      reachability,
    });
    this.#commands = new Commands({
      context,
      direct: this.#direct,
      streams: this.#streams,
      pushPull: this.#pushPull,
      joins: new Joins(context, this.#pushPull),
      startTimers: () => this.#startTimers(),
    });
  }

  get config(): SwimConfig {
    return this.#context.config;
  }

  /** Our own entry; undefined before the start. */
  get localMember(): Member | undefined {
    return this.#context.local?.view;
  }

  /** This member's health score (see Lifeguard's local health multiplier); 0 is healthy. */
  get healthScore(): number {
    return this.#context.health.score;
  }

  /** Number of all known members, including dead ones and those that left; `n` in all formulas. */
  get memberCount(): number {
    return this.#context.table.size;
  }

  /** Number of alive and suspected members, including ourselves. */
  get liveMemberCount(): number {
    return this.#context.table.liveCount;
  }

  /** Set while the cluster is near a size at which nobody can join it. */
  get sizeWarning(): SizeWarning | undefined {
    return this.#context.sizeWatch.warning;
  }

  /** Largest payload of the `broadcast` command in bytes. A longer one fits into no packet. */
  get broadcastBytesMax(): number {
    return broadcastBytesMax(this.#context);
  }

  /** Whether the host has given the `leave` command. */
  get isLeaving(): boolean {
    return this.#context.isLeaving;
  }

  /** Alive and suspected members, including ourselves, in no particular order. */
  liveMembers(): readonly Member[] {
    return this.#context.table.liveMembers();
  }

  /** All known members, including dead ones and those that left, in no particular order. */
  knownMembers(): readonly Member[] {
    return this.#context.table.order.map((record) => record.view);
  }

  member(name: string): Member | undefined {
    return this.#context.table.get(name)?.view;
  }

  /** Whether an alive or suspected member, which may be this one, has announced this address. */
  isLiveAt(endpoint: Endpoint): boolean {
    const record = this.#context.table.at(endpoint);
    return record !== undefined && isLive(record.state);
  }

  step(input: SwimInput, nowMs: number): readonly SwimEffect[] {
    this.#context.nowMs = nowMs;
    this.#dispatch(input);
    return this.#finishCall();
  }

  /** Handles the alive, suspect, dead and user messages that were received in this turn. */
  flush(nowMs: number): readonly SwimEffect[] {
    this.#context.nowMs = nowMs;
    this.#inbox.takeNews();
    this.#streams.endTurn();
    this.#context.sizeWatch.check();
    return this.#finishCall();
  }

  nextDeadlineMs(): number | undefined {
    const nextMs = this.#context.deadlines.nextMs();
    return nextMs === Number.POSITIVE_INFINITY ? undefined : nextMs;
  }

  #finishCall(): readonly SwimEffect[] {
    if (this.#context.local !== undefined) {
      this.#commands.settleUnheard();
      this.#gossiper.arrange();
      this.#catchUp.arrange();
      this.#nameClaim.arrange();
    }
    return this.#context.takeEffects();
  }

  #dispatch(input: SwimInput): void {
    switch (input.type) {
      case 'start':
        this.#commands.start(input);
        break;
      case 'join':
        this.#commands.join(input);
        break;
      case 'leave':
        this.#commands.leave(input);
        break;
      case 'update-meta':
        this.#commands.updateMeta(input);
        break;
      case 'send-user':
        this.#commands.sendUser(input);
        break;
      case 'send-user-stream':
        this.#commands.sendUserStream(input);
        break;
      case 'ping':
        this.#commands.ping(input);
        break;
      case 'broadcast':
        this.#commands.broadcast(input);
        break;
      case 'push-pull':
        this.#commands.pushPull(input.to);
        break;
      case 'declare-dead':
        this.#commands.declareDead(input.node);
        break;
      case 'broadcasts-queued':
        this.#context.hasFreshBroadcast = true;
        break;
      default:
        this.#onWorld(input);
    }
  }

  #onWorld(input: WorldInput): void {
    switch (input.type) {
      case 'tick':
        this.#onTick();
        break;
      case 'datagram':
        this.#inbox.onDatagram(input);
        break;
      case 'stream-accepted':
        this.#streams.onAccepted(input.streamId, input.from);
        break;
      case 'stream-opened':
        this.#streams.onOpened(input.streamId);
        break;
      case 'stream-failed':
        this.#streams.onOpenFailed(input.streamId, input);
        break;
      case 'stream-data':
        this.#streams.onData(input.streamId, input.bytes);
        break;
      case 'stream-ended':
        this.#streams.onEnded(input.streamId);
        break;
      case 'stream-closed':
        this.#streams.onClosed(input.streamId, input.error);
        break;
      case 'datagrams-blocked':
        this.#context.areDatagramsBlocked = true;
        break;
      case 'datagrams-writable':
        this.#onWritable();
        break;
      default:
        unreachable(input);
    }
  }

  #startTimers(): void {
    const { config, deadlines, nowMs } = this.#context;
    this.#prober.start();
    this.#gossiper.start();
    this.#pushPull.start();
    this.#catchUp.start();
    if (config.queueCheckIntervalMs > 0) {
      deadlines.schedule(nowMs + config.queueCheckIntervalMs, { type: 'queue-check' });
    }
  }

  #onTick(): void {
    this.#noticeStall();
    this.#takeDue();
  }

  #takeDue(): void {
    const { deadlines, nowMs, areDatagramsBlocked } = this.#context;
    for (;;) {
      const deadline = deadlines.takeDue(nowMs);
      if (deadline === undefined) return;
      const timer = deadline.value;
      if (nowMs < this.#failureTimersWaitUntilMs && isFailureTimer(timer)) {
        deadlines.reschedule(deadline, this.#failureTimersWaitUntilMs);
      } else if (areDatagramsBlocked && (isProbeStep(timer) || timer.type === 'gossip')) {
        this.#held.hold(deadline);
      } else {
        this.#onDeadline(deadline);
      }
    }
  }

  /**
   * Called when datagrams can be sent again. Resumes the suspended timers: the probe's before that
   * of gossip, so that the probe's result can go out with the gossip.
   */
  #onWritable(): void {
    if (!this.#context.areDatagramsBlocked) return;
    this.#context.areDatagramsBlocked = false;
    this.#context.writableSinceMs = this.#context.nowMs;
    // Check for a stall of our process here too, because this input may arrive before the first
    // tick after the stall.
    this.#noticeStall();
    this.#held.release(isProbeStep);
    this.#takeDue();
    this.#held.release((timer) => timer.type === 'gossip');
    this.#takeDue();
  }

  /**
   * Detects a stall of our own process: a timer is far overdue. Members that seem silent may have
   * answered during the stall, so accusations are delayed until the messages in our sockets have
   * been read. Not in SWIM or memberlist, but in the spirit of Lifeguard's local health.
   */
  #noticeStall(): void {
    const { config, deadlines, nowMs } = this.#context;
    const earliestMs = deadlines.nextMs();
    if (config.stallThresholdMs === 0 || earliestMs === undefined) return;
    const lateMs = nowMs - earliestMs;
    // Drivers deliberately delay timers by up to `SHARED_WAKE_LATE_MS_MAX`, which does not count as
    // a stall.
    if (lateMs <= config.stallThresholdMs + SHARED_WAKE_LATE_MS_MAX) return;
    this.#failureTimersWaitUntilMs = nowMs + config.stallThresholdMs;
    this.#context.measure('sample', 'stall', lateMs);
    this.#context.applyHealth(1);
  }

  #onDeadline(deadline: Deadline<SwimTimer>): void {
    const timer = deadline.value;
    switch (timer.type) {
      case 'probe-round':
        this.#prober.onRound(deadline);
        break;
      case 'probe-timeout':
        this.#prober.onDirectTimeout(timer.seqNo);
        break;
      case 'probe-again':
        this.#prober.onAgain(timer.seqNo);
        break;
      case 'probe-deadline':
        this.#prober.onDeadline(timer.seqNo);
        break;
      case 'suspicion':
        onSuspicionTimeout(this.#context, timer.name);
        break;
      case 'gossip':
        this.#gossiper.onDeadline(deadline);
        break;
      case 'direct-broadcasts':
        this.#direct.onDeadline();
        break;
      case 'push-pull':
        this.#pushPull.onDeadline(deadline);
        break;
      case 'long-work':
        this.#longWork.onDeadline();
        break;
      case 'catch-up':
        this.#catchUp.onDeadline(deadline);
        break;
      case 'name-claim':
        this.#nameClaim.onDeadline();
        break;
      case 'relay':
        this.#relays.onTimeout(timer.seqNo);
        break;
      case 'stream':
        this.#streams.onTimeout(timer.streamId);
        break;
      case 'command':
        this.#commands.onTimeout(timer.commandId);
        break;
      case 'queue-check':
        this.#onQueueCheck(deadline);
        break;
      default:
        unreachable(timer);
    }
  }

  #onQueueCheck(deadline: Deadline<SwimTimer>): void {
    const { updates, payloads, deadlines, config, nowMs } = this.#context;
    this.#context.measure('sample', 'queue.broadcasts', updates.count + payloads.count);
    deadlines.reschedule(deadline, nowMs + config.queueCheckIntervalMs);
  }
}
