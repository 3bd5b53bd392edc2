import type { SerfContext } from '../context.js';
import type { EventPipeline } from '../event-pipeline.js';
import type { SerfCommand } from '../input.js';
import type { UserEventMessage } from '../messages.js';

/** Largest user event that any configuration allows. Source: Serf. */
export const USER_EVENT_BYTES_MAX = 9_216;

const WARNING_INTERVAL_MS = 60_000;
const MISSED_HINT =
  'this member was cut off or too slow; a larger eventBufferCount on all members bridges more';

type UserEventCommand = Extract<SerfCommand, { readonly type: 'user-event' }>;

/**
 * Sends user events, and delivers each received event once.
 *
 * A member remembers only the last `eventBufferCount` Lamport times and rejects older events. So
 * while half that many events are still being gossiped, our own events wait, and `userEvent`
 * resolves later. At least one event per gossip interval is still sent, however many events other
 * members send. HashiCorp's Serf lacks this backpressure, and loses the oldest events of a burst.
 */
export class UserEvents {
  readonly #context: SerfContext;
  readonly #pipeline: EventPipeline;
  readonly #waiting: UserEventCommand[] = [];
  /** Events whose delivery is put off. */
  #held: UserEventMessage[] = [];
  #holdsUntilMs = Number.NEGATIVE_INFINITY;
  #lastSentAtMs = Number.NEGATIVE_INFINITY;
  #reportedMissedCount = 0;
  #warnedAtMs = Number.NEGATIVE_INFINITY;

  constructor(context: SerfContext, pipeline: EventPipeline) {
    this.#context = context;
    this.#pipeline = pipeline;
  }

  send(command: UserEventCommand): void {
    const { queueCountMax } = this.#context;
    if (this.#waiting.length === 0 && this.#hasRoom()) {
      this.#sendNow(command);
    } else if (this.#waiting.length >= queueCountMax) {
      const detail = `${queueCountMax} events wait to be sent already`;
      this.#context.fail(command.commandId, 'too-many-events', detail);
    } else if (this.#encode(command) !== undefined) {
      this.#waiting.push(command);
    }
  }

  /**
   * Sends waiting events for as long as `#hasRoom` allows. If this member is leaving, they fail
   * instead.
   */
  sendWaiting(): void {
    while (this.#waiting.length > 0 && this.#hasRoom()) {
      const command = this.#waiting.shift() as UserEventCommand;
      if (this.#context.state === 'running') this.#sendNow(command);
      else this.#context.fail(command.commandId, 'left', 'the member leaves');
    }
  }

  /**
   * Whether an event can be sent at once. Always true when no gossip is running or this member is
   * leaving, because waiting would not help then.
   */
  #hasRoom(): boolean {
    const { config, state, swim, broadcasts, nowMs } = this.#context;
    const { gossipIntervalMs } = config.swim;
    const isGossiping = gossipIntervalMs > 0 && swim.liveMemberCount > 1;
    if (!isGossiping || state !== 'running') return true;
    if (nowMs - this.#lastSentAtMs >= gossipIntervalMs) return true;
    return broadcasts.countOf('event') < Math.ceil(config.eventBufferCount / 2);
  }

  #sendNow(command: UserEventCommand): void {
    const encoded = this.#encode(command);
    if (encoded === undefined) return;
    this.#lastSentAtMs = this.#context.nowMs;
    this.#context.eventClock.increment();
    if (this.#admit(encoded.message)) this.#deliver(encoded.message);
    this.#context.spread('event', { bytes: encoded.bytes });
    this.#context.complete(command.commandId, { type: 'done' });
  }

  /**
   * Encodes an event with the current Lamport time. If it is too large, fails the command and
   * returns undefined.
   */
  #encode({
    commandId,
    name,
    payload,
    canCoalesce,
  }: UserEventCommand):
    | { readonly message: UserEventMessage; readonly bytes: Uint8Array }
    | undefined {
    const { codec, config, eventClock } = this.#context;
    const { time } = eventClock;
    const message: UserEventMessage = { type: 'user-event', time, name, payload, canCoalesce };
    const bytes = codec.encode(message);
    // Serf has two limits, before and after encoding. The encoded event is never shorter than name and
    // payload, so one check covers both.
    if (bytes.length <= config.userEventBytesMax) return { message, bytes };
    const detail = `event of ${bytes.length} bytes, at most ${config.userEventBytesMax} are allowed`;
    this.#context.fail(commandId, 'too-large', detail);
    return undefined;
  }

  /**
   * Delivers an event to the host if it is new.
   * @returns whether it is new and must be gossiped further.
   */
  apply(message: UserEventMessage): boolean {
    if (!this.#admit(message)) return false;
    const { nowMs, config } = this.#context;
    if (nowMs < this.#holdsUntilMs && this.#held.length < config.eventBufferCount)
      this.#held.push(message);
    else this.#deliver(message);
    return true;
  }

  /** Other members' events that arrive before `untilMs` wait for `release`. They are still gossiped. */
  hold(untilMs: number = Number.POSITIVE_INFINITY): void {
    this.#holdsUntilMs = untilMs;
  }

  /** Delivers the held events, except for the old ones. */
  release(isOld?: (message: UserEventMessage) => boolean): void {
    const held = this.#held;
    this.#held = [];
    this.#holdsUntilMs = Number.NEGATIVE_INFINITY;
    for (const message of held) if (isOld?.(message) !== true) this.#deliver(message);
  }

  /** Records an event. @returns whether it is new. */
  #admit(message: UserEventMessage): boolean {
    const { eventClock, events, missed } = this.#context;
    const { time, name, payload } = message;
    if (!this.#context.hasWitnessed(eventClock, time)) return false;
    missed.advance(eventClock.time);
    const admission = events.admit(time, { name, payload }, eventClock.time);
    if (admission === 'too-old') {
      // Late copies of a delivered event are normal in a burst.
      if (missed.onRefused(time, message) !== 'known') this.#context.reject('serf-event-too-old');
    } else if (admission === 'slot-full') {
      missed.onRefused(time, message);
      this.#context.reject('serf-event-slot-full');
    }
    if (admission !== 'new') return false;
    missed.onDelivered(time, message);
    return true;
  }

  #deliver({ time, name, payload, canCoalesce }: UserEventMessage): void {
    this.#context.count('events');
    this.#pipeline.onUserEvent({ type: 'user-event', time, name, payload, canCoalesce });
  }

  /** Tells the host of the events that were found to be missed since the last call. */
  reportMissed(): void {
    const { missed, nowMs } = this.#context;
    const count = missed.count - this.#reportedMissedCount;
    if (count === 0) return;
    this.#reportedMissedCount = missed.count;
    this.#context.count('events.missed', count);
    this.#pipeline.deliver({ type: 'events-missed', count });
    if (nowMs - this.#warnedAtMs < WARNING_INTERVAL_MS) return;
    this.#warnedAtMs = nowMs;
    const fields = { count, totalCount: missed.count, hint: MISSED_HINT };
    this.#context.log('warn', 'user events were missed', fields);
  }
}
