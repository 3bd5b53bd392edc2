import { isSameAddress, type Member } from '@konsul/swim/core/internal';
import type { SerfContext } from '../context.js';
import type { QueryReply } from '../effect.js';
import type { EventPipeline } from '../event-pipeline.js';
import { describeMember } from '../member-table.js';
import type { OutgoingQueries } from './outgoing-queries.js';

/**
 * The query by which a member asks the pool which address it knows for a name that two members use.
 * Source: Serf.
 */
export const CONFLICT_QUERY = '_serf_conflict';

interface Vote {
  responseCount: number;
  matchCount: number;
  /** True when all members have answered or the query has ended. */
  isCounted: boolean;
  /** Whether another member answers pings at the other address; undefined until that is known. */
  isOtherThere: boolean | undefined;
}

/**
 * Decides which member keeps a name that two members use. We ask the pool which address it knows
 * for our name, and ping the other address.
 *
 * This is stricter than Serf: a vote without answers decides nothing, only votes of live members
 * count, and there is a pause between votes. So a forged announcement can neither stop a member nor
 * make it flood the pool.
 *
 * The ping ensures that a dead member cannot keep a name. After a crash and a restart at another
 * address, most members still vote for the old address. But the ping to it gets no answer, so the
 * restarted member keeps running.
 */
export class Conflicts {
  readonly #context: SerfContext;
  readonly #pipeline: EventPipeline;
  readonly #queries: OutgoingQueries;
  #askedAtMs: number = Number.NEGATIVE_INFINITY;

  constructor(parts: {
    readonly context: SerfContext;
    readonly pipeline: EventPipeline;
    readonly queries: OutgoingQueries;
  }) {
    this.#context = parts.context;
    this.#pipeline = parts.pipeline;
    this.#queries = parts.queries;
  }

  onConflict(existing: Member, other: Member): void {
    const { codec, config, nowMs, state } = this.#context;
    const describe = (member: Member): ReturnType<typeof describeMember> =>
      describeMember(member, codec.decodeTags(member.meta), { status: 'alive', statusTime: 0 });
    this.#pipeline.deliver({
      type: 'name-conflict',
      existing: this.#context.members.get(existing.name)?.view ?? describe(existing),
      other: describe(other),
    });
    const isAskingDue = nowMs - this.#askedAtMs >= config.conflictIntervalMs;
    const isOurs = this.#context.isLocal(existing.name) && state === 'running';
    if (isOurs && isAskingDue && config.isConflictResolutionEnabled) this.#ask(other);
  }

  #ask({ name, host, port }: Member): void {
    const vote: Vote = {
      responseCount: 0,
      matchCount: 0,
      isCounted: false,
      isOtherThere: undefined,
    };
    this.#askedAtMs = this.#context.nowMs;
    this.#context.commandSwim(
      (commandId) => ({ type: 'ping', commandId, to: { host, port, name } }),
      (outcome) => {
        vote.isOtherThere = outcome.type === 'pong' && !outcome.isOwn;
        this.#decide(vote);
      },
    );
    this.#queries.send({
      name: CONFLICT_QUERY,
      payload: this.#context.codec.encodeConflictQuestion(name),
      silentName: name,
      onReply: (reply) => this.#count(vote, reply),
      onEnd: () => {
        vote.isCounted = true;
        this.#decide(vote);
      },
    });
  }

  #count(vote: Vote, reply: QueryReply): void {
    const { codec, members, swim } = this.#context;
    if (reply.type === 'ack' || members.get(reply.from)?.status !== 'alive') return;
    const answer = codec.decodeConflictAnswer(reply.payload);
    if (answer === undefined) return;
    vote.responseCount += 1;
    const local = swim.localMember;
    if (answer === 'none' || local === undefined) return;
    if (answer.port === local.port && isSameAddress(answer.address, local.address)) {
      vote.matchCount += 1;
    }
  }

  /**
   * Reports `name-lost` if another member answers at the other address and our address lacks a
   * majority of the votes. Without any votes, nothing is reported. Called twice, when the votes are
   * counted and when the ping has ended; only the second call has both results and can decide.
   */
  #decide({ responseCount, matchCount, isCounted, isOtherThere }: Vote): void {
    // Decide nothing unless this member is running: one that is leaving gives up its name anyway.
    if (!isCounted || isOtherThere !== true || this.#context.state !== 'running') return;
    const majorityCount = Math.floor(responseCount / 2) + 1;
    if (responseCount === 0 || matchCount >= majorityCount) return;
    this.#pipeline.deliver({ type: 'name-lost', responseCount, matchCount });
  }
}
