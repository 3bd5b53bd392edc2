import type { Deadline, Endpoint } from '@konsul/runtime/core/internal';
import { applyAlive } from './alive-rule.js';
import {
  META_BYTES_MAX,
  PROTOCOL_VERSION_MAX,
  PROTOCOL_VERSION_MIN,
  USER_MESSAGE_BYTES_MAX,
} from './config.js';
import type { SwimContext } from './context.js';
import { applyDead } from './dead-rule.js';
import type { DirectBroadcasts } from './direct-broadcasts.js';
import type { CommandId, SwimCommand } from './input.js';
import type { Joins } from './joins.js';
import { isLive } from './member.js';
import type { AliveMessage, VersionVector } from './messages.js';
import { sendParts, sendWithPiggyback } from './packets.js';
import type { PushPull } from './push-pull.js';
import { nextIncarnation } from './refutation.js';
import type { Streams } from './streams.js';
import type { SwimTimer } from './timer.js';

/** A command that has not ended yet, with its time limit. */
interface Waiting {
  readonly deadline: Deadline<SwimTimer>;
  /** Cleans up when the time is over. */
  readonly onTimeout?: () => void;
}

/** The parts of a core that commands use. */
export interface CommandParts {
  readonly context: SwimContext;
  readonly streams: Streams;
  readonly pushPull: PushPull;
  readonly joins: Joins;
  readonly direct: DirectBroadcasts;
  /** Starts probes, gossip and exchanges. */
  readonly startTimers: () => void;
}

type CommandOf<Type extends SwimCommand['type']> = Extract<SwimCommand, { readonly type: Type }>;

/** Carries out the host's commands. */
export class Commands {
  readonly #parts: CommandParts;
  readonly #context: SwimContext;
  readonly #waiting = new Map<CommandId, Waiting>();
  /** Commands that wait until an announcement of ours was sent often enough. */
  readonly #broadcasting = new Set<CommandId>();

  constructor(parts: CommandParts) {
    this.#parts = parts;
    this.#context = parts.context;
  }

  start(command: CommandOf<'start'>): void {
    if (this.#context.local !== undefined) return;
    const message: AliveMessage = {
      type: 'alive',
      incarnation: 1,
      node: this.#context.config.name,
      address: new Uint8Array(command.address),
      port: command.port,
      meta: command.meta,
      versions: this.#versions(),
    };
    applyAlive(this.#context, message, { from: { host: '', port: 0 }, isOwn: true });
    const local = this.#context.table.get(this.#context.config.name);
    // Our address filter or delegate may have refused our own announcement. We then have no entry
    // in the table, and the member does not start.
    if (local === undefined) return;
    const { address, port, name: node } = local;
    this.#context.local = local;
    this.#context.probeSource = { source: { address, port, node } };
    this.#parts.startTimers();
  }

  join(command: CommandOf<'join'>): void {
    if (this.#isReady(command.commandId)) {
      this.#parts.joins.begin(command);
    }
  }

  leave({ commandId, timeoutMs }: CommandOf<'leave'>): void {
    const { local } = this.#context;
    if (!this.#isReady(commandId) || local === undefined) return;
    this.#context.isLeaving = true;
    this.#waitForBroadcast(commandId, timeoutMs);
    applyDead(
      this.#context,
      { type: 'dead', incarnation: local.incarnation, node: local.name, from: local.name },
      { onSpread: () => this.#settle(commandId) },
    );
  }

  updateMeta({ commandId, meta, timeoutMs }: CommandOf<'update-meta'>): void {
    const { local } = this.#context;
    if (!this.#isReady(commandId) || local === undefined) return;
    if (meta.length > META_BYTES_MAX) {
      const detail = `meta has ${meta.length} bytes, at most ${META_BYTES_MAX} are allowed`;
      this.#context.complete(commandId, { type: 'failed', reason: 'too-large', detail });
      return;
    }
    this.#waitForBroadcast(commandId, timeoutMs);
    applyAlive(
      this.#context,
      {
        ...local.view,
        type: 'alive',
        node: local.name,
        incarnation: nextIncarnation(local.incarnation),
        meta,
      },
      { from: local.endpoint, isOwn: true, onSpread: () => this.#settle(commandId) },
    );
  }

  /**
   * Sends a user message in one datagram. A payload above the packet limit is sent anyway, and the
   * network may lose it. A checksum is added only if the receiver is a known member whose protocol
   * supports checksums.
   */
  sendUser({ to, payload }: CommandOf<'send-user'>): void {
    const bytes = this.#context.codec.encodeMessage({ type: 'user', payload });
    const member = to.name === undefined ? undefined : this.#context.table.get(to.name);
    sendParts(this.#context, to, { parts: [bytes], protocolMax: member?.protocolMax ?? 0 });
  }

  sendUserStream({ commandId, to, payload }: CommandOf<'send-user-stream'>): void {
    if (payload.length > USER_MESSAGE_BYTES_MAX) {
      const detail = `message has ${payload.length} bytes, at most ${USER_MESSAGE_BYTES_MAX} are allowed`;
      this.#context.complete(commandId, { type: 'failed', reason: 'too-large', detail });
      return;
    }
    this.#parts.streams.open({
      to,
      timeoutMs: this.#context.config.streamTimeoutMs,
      message: () => ({ type: 'user', payload }),
      onDone: () => this.#context.complete(commandId, { type: 'done' }),
      onFailure: (failure) => this.#context.complete(commandId, { type: 'failed', ...failure }),
    });
  }

  ping({ commandId, to }: CommandOf<'ping'>): void {
    if (!this.#isReady(commandId)) return;
    const { nowMs, awaited, config } = this.#context;
    const seqNo = this.#context.nextSeqNo();
    this.#wait(commandId, config.probeTimeoutMs, () => awaited.delete(seqNo));
    let isOwn = false;
    awaited.set(seqNo, {
      onOwnPing: () => {
        isOwn = true;
      },
      onAck: ({ payload }, receivedAtMs) => {
        this.#forget(commandId);
        const rttMs = Math.max(0, receivedAtMs - nowMs);
        this.#context.complete(commandId, { type: 'pong', rttMs, payload, isOwn });
      },
    });
    sendWithPiggyback(this.#context, to, {
      type: 'ping',
      seqNo,
      node: to.name ?? '',
      ...this.#context.probeSource,
    });
  }

  broadcast({ payload, name }: CommandOf<'broadcast'>): void {
    const { payloads, config } = this.#context;
    payloads.queue(name === undefined ? { bytes: payload } : { bytes: payload, name });
    payloads.prune(config.broadcastCountMax);
    this.#context.hasFreshBroadcast = true;
    this.#parts.direct.add(payload, name);
  }

  pushPull(to: Endpoint | undefined): void {
    if (to === undefined) this.#parts.pushPull.exchangeWithAny();
    else this.#parts.pushPull.exchange(to, { isJoin: false });
  }

  declareDead(node: string): void {
    const { table, local, config } = this.#context;
    const record = table.get(node);
    if (record === undefined || record === local) return;
    const { incarnation } = record;
    applyDead(this.#context, { type: 'dead', incarnation, node, from: config.name });
  }

  /**
   * Completes commands that wait for an announcement to spread when no other live member is left to receive
   * it. Called after each step.
   */
  settleUnheard(): void {
    if (this.#broadcasting.size === 0) return;
    const { local, table } = this.#context;
    const ownCount = local !== undefined && isLive(local.state) ? 1 : 0;
    if (table.liveCount > ownCount) return;
    for (const commandId of this.#broadcasting) this.#settle(commandId);
  }

  /** Ends a command whose time is over. */
  onTimeout(commandId: CommandId): void {
    const waiting = this.#waiting.get(commandId);
    if (waiting === undefined) return;
    this.#forget(commandId);
    waiting.onTimeout?.();
    this.#context.complete(commandId, {
      type: 'failed',
      reason: 'timeout',
      detail: 'not finished in time',
    });
  }

  #isReady(commandId: CommandId): boolean {
    const { local, isLeaving } = this.#context;
    if (local !== undefined && !isLeaving) return true;
    const reason = local === undefined ? 'not-started' : 'left';
    const detail = local === undefined ? 'the member has not started' : 'the member has left';
    this.#context.complete(commandId, { type: 'failed', reason, detail });
    return false;
  }

  #versions(): VersionVector {
    const { protocolVersion, delegateVersions } = this.#context.config;
    const { min, max, current } = delegateVersions;
    return Uint8Array.of(
      PROTOCOL_VERSION_MIN,
      PROTOCOL_VERSION_MAX,
      protocolVersion,
      min,
      max,
      current,
    );
  }

  #wait(commandId: CommandId, timeoutMs: number, onTimeout?: () => void): void {
    const { deadlines, nowMs } = this.#context;
    const deadline = deadlines.schedule(nowMs + timeoutMs, { type: 'command', commandId });
    this.#waiting.set(commandId, onTimeout === undefined ? { deadline } : { deadline, onTimeout });
  }

  #waitForBroadcast(commandId: CommandId, timeoutMs: number): void {
    this.#wait(commandId, timeoutMs);
    this.#broadcasting.add(commandId);
  }

  /** Completes a command successfully, unless it has ended already. */
  #settle(commandId: CommandId): void {
    if (this.#forget(commandId)) this.#context.complete(commandId, { type: 'done' });
  }

  #forget(commandId: CommandId): boolean {
    this.#context.deadlines.cancel(this.#waiting.get(commandId)?.deadline);
    this.#broadcasting.delete(commandId);
    return this.#waiting.delete(commandId);
  }
}
