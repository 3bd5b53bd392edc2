import type { CommandId } from '@konsul/swim/core';
import type { SerfContext } from '../context.js';
import type { EventPipeline } from '../event-pipeline.js';
import type { LeaveMessage } from '../messages.js';
import type { SnapshotLog } from '../snapshot-log.js';
import type { Intents } from './intents.js';

/** A leave message to spread. */
interface Announcement {
  readonly message: LeaveMessage;
  /**
   * Called once: with true when the message has been gossiped often enough or no other member is
   * left, with false on a timeout.
   */
  readonly onEnd: (isSpread: boolean) => void;
}

/** Announces that this member leaves, and declares other members gone. */
export class Departure {
  readonly #context: SerfContext;
  readonly #pipeline: EventPipeline;
  readonly #snapshot: SnapshotLog;
  readonly #intents: Intents;
  /** Repeated leave commands, which end together with the first one. */
  readonly #waiting: CommandId[] = [];
  /** The `end` functions of all announcements that are still spreading. */
  readonly #announcements = new Set<(isSpread: boolean) => void>();

  constructor(parts: {
    readonly context: SerfContext;
    readonly pipeline: EventPipeline;
    readonly snapshot: SnapshotLog;
    readonly intents: Intents;
  }) {
    this.#context = parts.context;
    this.#pipeline = parts.pipeline;
    this.#snapshot = parts.snapshot;
    this.#intents = parts.intents;
  }

  /**
   * Leaves in three steps. First the leave intent spreads, so that the others do not take our
   * silence for a failure. Then the SWIM layer announces its own leave. Last comes a pause, so that
   * the news can spread before we stop. A step that times out does not stop the leave.
   */
  leave(commandId: CommandId): void {
    const { state } = this.#context;
    if (state === 'left') {
      this.#context.complete(commandId, { type: 'done' });
      return;
    }
    this.#waiting.push(commandId);
    if (state === 'leaving') return;
    this.#context.state = 'leaving';
    this.#snapshot.onLeave();
    this.#announce({
      message: this.#leaveMessage(this.#context.localName, false),
      onEnd: () => this.#leaveBelow(),
    });
  }

  /**
   * Spreads a leave intent for another member. With `isPrune`, all members also forget that member.
   * If it may still be running, the prune is put off until it is gone, so that it can refute the
   * leave and stay. HashiCorp's Serf differs: it would forget a live member permanently, and block
   * while that member leaves.
   */
  forceLeave(command: {
    readonly commandId: CommandId;
    readonly node: string;
    readonly isPrune: boolean;
  }): void {
    const { commandId, node, isPrune } = command;
    const record = this.#context.members.get(node);
    const isPresent = record?.status === 'alive' || record?.status === 'leaving';
    const message = this.#leaveMessage(node, isPrune && !isPresent);
    if (isPrune && isPresent) {
      record.pruneTime = message.time;
      this.#context.log('info', 'a member is pruned once it is gone', { node });
    }
    this.#announce({
      message,
      onEnd: (isSpread) => {
        if (isSpread) this.#context.complete(commandId, { type: 'done' });
        else this.#context.fail(commandId, 'timeout', 'removal was not spread in time');
      },
    });
  }

  onMemberGone(name: string): void {
    // If no other member is alive, nobody needs the pending leave announcements: end them as
    // successful.
    if (this.#isAlone()) for (const end of this.#announcements) end(true);
    const record = this.#context.members.get(name);
    if (record?.pruneTime === undefined || record.pruneTime !== record.statusTime) return;
    this.#announce({ message: this.#leaveMessage(name, true), onEnd: () => undefined });
  }

  #leaveMessage(node: string, isPrune: boolean): LeaveMessage {
    const { memberClock } = this.#context;
    const time = memberClock.time;
    memberClock.increment();
    return { type: 'leave', time, node, isPrune };
  }

  #announce({ message, onEnd }: Announcement): void {
    const { config, deadlines, nowMs, codec } = this.#context;
    this.#intents.applyLeave(message);
    if (this.#isAlone()) {
      onEnd(true);
      return;
    }
    const end = (isSpread: boolean): void => {
      if (!this.#announcements.delete(end)) return;
      deadlines.cancel(deadline);
      onEnd(isSpread);
    };
    this.#announcements.add(end);
    const deadline = deadlines.schedule(nowMs + config.broadcastTimeoutMs, () => end(false));
    this.#context.spread('intent', {
      bytes: codec.encode(message),
      onFinished: () => end(true),
    });
  }

  #isAlone(): boolean {
    return this.#context.swim.liveMemberCount <= 1;
  }

  #leaveBelow(): void {
    const { config } = this.#context;
    this.#context.commandSwim(
      (commandId) => ({ type: 'leave', commandId, timeoutMs: config.broadcastTimeoutMs }),
      () => this.#lingerOn(),
    );
  }

  #lingerOn(): void {
    const { config, deadlines, nowMs } = this.#context;
    deadlines.schedule(nowMs + config.leavePropagateDelayMs, () => this.#finish());
  }

  #finish(): void {
    this.#context.state = 'left';
    this.#pipeline.flush();
    this.#pipeline.deliver({ type: 'left' });
    for (const commandId of this.#waiting) this.#context.complete(commandId, { type: 'done' });
    this.#waiting.length = 0;
  }
}
