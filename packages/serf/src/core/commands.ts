import { unreachable } from '@konsul/runtime/core/internal';
import type { SwimOutcome } from '@konsul/swim/core';
import type { SerfContext } from './context.js';
import type { Departure } from './handlers/departure.js';
import { INTERNAL_QUERY_PREFIX, type IncomingQueries } from './handlers/incoming-queries.js';
import type { Intents } from './handlers/intents.js';
import type { KeyRequests } from './handlers/key-requests.js';
import type { Maintenance } from './handlers/maintenance.js';
import type { OpenQuery } from './handlers/open-query.js';
import type { OutgoingQueries } from './handlers/outgoing-queries.js';
import type { Rejoin } from './handlers/rejoin.js';
import type { StateExchange } from './handlers/state-exchange.js';
import type { UserEvents } from './handlers/user-events.js';
import type { QueryId, SerfCommand } from './input.js';
import type { SnapshotLog } from './snapshot-log.js';
import type { RecoveredState } from './snapshot-replay.js';

/**
 * Eager gossip of an event ends within this many rounds, so an event that arrives later counts as
 * newer than the start. Without eager gossip, a backlog can take longer.
 */
const GOSSIP_ROUND_COUNT = 25;

/**
 * The only internal query that a host may send. Members only acknowledge it, which shows which of
 * them our messages reach.
 */
const PING_QUERY = '_serf_ping';

/** The parts of a core that commands use. */
export interface CommandParts {
  readonly context: SerfContext;
  readonly intents: Intents;
  readonly exchange: StateExchange;
  readonly userEvents: UserEvents;
  readonly outgoing: OutgoingQueries;
  readonly incoming: IncomingQueries;
  readonly keys: KeyRequests;
  readonly departure: Departure;
  readonly maintenance: Maintenance;
  readonly rejoin: Rejoin;
  readonly snapshot: SnapshotLog;
}

type CommandOf<Type extends SerfCommand['type']> = Extract<SerfCommand, { readonly type: Type }>;

/** Carries out the host's commands. */
export class Commands {
  readonly #parts: CommandParts;
  readonly #context: SerfContext;
  readonly #queries = new Map<QueryId, OpenQuery>();
  #queryIdNext = 1;

  constructor(parts: CommandParts) {
    this.#parts = parts;
    this.#context = parts.context;
  }

  run(command: SerfCommand): void {
    if (command.type === 'start') this.#start(command);
    else if (command.type === 'cancel-query') this.#cancelQuery(command.queryId);
    else if (this.#isReadyFor(command)) this.#runReady(command);
  }

  #runReady(command: Exclude<SerfCommand, CommandOf<'start' | 'cancel-query'>>): void {
    switch (command.type) {
      case 'join':
        this.#join(command);
        break;
      case 'ping':
        this.#ping(command);
        break;
      case 'leave':
        this.#parts.departure.leave(command.commandId);
        break;
      case 'force-leave':
        this.#parts.departure.forceLeave(command);
        if (command.isExpel) this.#context.stepSwim({ type: 'declare-dead', node: command.node });
        break;
      case 'set-tags':
        this.#setTags(command);
        break;
      case 'user-event':
        this.#parts.userEvents.send(command);
        break;
      case 'query':
        this.#query(command);
        break;
      case 'respond':
        this.#parts.incoming.respond(command);
        break;
      case 'key-request':
        this.#parts.keys.send(command);
        break;
      default:
        unreachable(command);
    }
  }

  /**
   * Whether the command may run now; if not, the command is failed. A running member accepts all
   * commands. A member that is leaving or has left accepts only `leave`.
   */
  #isReadyFor(command: Exclude<SerfCommand, CommandOf<'start' | 'cancel-query'>>): boolean {
    const { state } = this.#context;
    if (state === 'running' || (state !== 'new' && command.type === 'leave')) return true;
    const reason = state === 'new' ? 'not-started' : 'left';
    this.#context.fail(command.commandId, reason, `the member is ${state}, not running`);
    return false;
  }

  #start({ address, port, tags, recovered }: CommandOf<'start'>): void {
    if (this.#context.state !== 'new') return;
    this.#context.state = 'running';
    // A pool still gossips to a restarted member, and only the pool's state tells which events are old.
    const { options, config, nowMs } = this.#context;
    if (options.replaysOldEvents !== true)
      this.#parts.userEvents.hold(nowMs + GOSSIP_ROUND_COUNT * config.swim.gossipIntervalMs);
    if (recovered !== undefined) this.#recover(recovered);
    const meta = this.#context.codec.encodeTags(tags);
    this.#context.stepSwim({ type: 'start', address, port, meta });
    this.#parts.maintenance.start();
    if (recovered !== undefined) this.#parts.rejoin.start();
  }

  /**
   * Restores the Lamport clocks from the snapshot. Events and queries up to the restored times are
   * ignored from then on, because this member saw them before its restart.
   */
  #recover(recovered: RecoveredState): void {
    const { memberClock, eventClock, queryClock, events, queries } = this.#context;
    memberClock.witness(recovered.memberTime);
    eventClock.witness(recovered.eventTime);
    queryClock.witness(recovered.queryTime);
    events.raiseTimeMin(recovered.eventTime + 1);
    queries.raiseTimeMin(recovered.queryTime + 1);
    if (recovered.alive.keys().some((name) => !this.#context.isLocal(name))) {
      this.#parts.exchange.onPoolRecovered();
      this.#parts.userEvents.release();
    }
    this.#parts.snapshot.begin(recovered);
  }

  #join(command: CommandOf<'join'>): void {
    const { commandId, peers, isIgnoringOldEvents, isNameChecked = false } = command;
    if (command.isDryRun === true) {
      this.#context.commandSwim(
        (swimCommandId) => ({ type: 'join', commandId: swimCommandId, peers, isDryRun: true }),
        (outcome) => this.#passOn(commandId, outcome),
      );
      return;
    }
    const { exchange, intents } = this.#parts;
    const endJoin = exchange.beginJoin(isIgnoringOldEvents);
    this.#context.commandSwim(
      (swimCommandId) => ({ type: 'join', commandId: swimCommandId, peers, isNameChecked }),
      (outcome) => {
        endJoin();
        if (outcome.type === 'joined' && this.#context.state === 'running') intents.announceJoin();
        this.#passOn(commandId, outcome);
      },
    );
  }

  #ping({ commandId, to }: CommandOf<'ping'>): void {
    this.#context.commandSwim(
      (swimCommandId) => ({ type: 'ping', commandId: swimCommandId, to }),
      (outcome) => this.#passOn(commandId, outcome),
    );
  }

  #setTags({ commandId, tags }: CommandOf<'set-tags'>): void {
    const { codec, config } = this.#context;
    this.#context.commandSwim(
      (swimCommandId) => ({
        type: 'update-meta',
        commandId: swimCommandId,
        meta: codec.encodeTags(tags),
        timeoutMs: config.broadcastTimeoutMs,
      }),
      (outcome) => this.#passOn(commandId, outcome),
    );
  }

  #passOn(commandId: number, outcome: SwimOutcome): void {
    const { context } = this.#parts;
    if (outcome.type !== 'pong') context.complete(commandId, outcome);
    else context.complete(commandId, { type: 'pong', isOwn: outcome.isOwn });
  }

  #query(command: CommandOf<'query'>): void {
    const { commandId, type: _type, ...request } = command;
    const { name, payload } = command;
    const isPing = name === PING_QUERY && payload.length === 0;
    if (name.startsWith(INTERNAL_QUERY_PREFIX) && !isPing) {
      this.#context.fail(commandId, 'reserved-name', `query ${name} belongs to the protocol`);
      return;
    }
    const queryId = this.#queryIdNext;
    this.#queryIdNext += 1;
    const refusal = this.#parts.outgoing.send({
      ...request,
      wantsResponse: !isPing,
      onStart: (query) => {
        this.#queries.set(queryId, query);
        const { deadlineMs } = query.options;
        this.#context.complete(commandId, { type: 'query-started', queryId, deadlineMs });
      },
      onReply: (reply) => this.#context.emit({ type: 'query-reply', queryId, reply }),
      onEnd: () => {
        this.#queries.delete(queryId);
        this.#context.emit({ type: 'query-ended', queryId });
      },
    });
    if (refusal !== undefined) this.#context.fail(commandId, refusal.reason, refusal.detail);
  }

  #cancelQuery(queryId: QueryId): void {
    const query = this.#queries.get(queryId);
    if (query !== undefined) this.#parts.outgoing.end(query);
  }
}
