import type { Clock, Rng, TurnSource } from '@konsul/runtime/internal';
import { Answer } from '../answer.js';
import { AnswerCache, type Cacheable } from '../cache/answer-cache.js';
import { answerChanges, FOLLOWED_REQUEST_BYTES_MAX } from '../cache/changes-endpoint.js';
import { STALE_LEASE_MS } from '../cache/remote-validator.js';
import { Call } from '../call.js';
import type { ReuseRules, Send } from '../datacenter-rules.js';
import type { Endpoint } from '../endpoint.js';
import type { ServerRole } from '../server-role.js';
import { FollowPolicy } from './follow-policy.js';
import { readAhead } from './read-ahead.js';
import { type DropReason, type FollowedAnswer, Source } from './source.js';

const ANSWER_COUNT_MAX = 8192;
const BYTES_MAX = 67_108_864;
const ANSWER_BYTES_MAX = 8_388_608;
const REPLACEMENT_BYTES_MAX = 2_097_152;
/** The memory of an answer besides its key and its content. */
const OVERHEAD_BYTES = 1500;
/** The most reads under way that no caller waits for. */
const PREFETCH_COUNT_MAX = 16;
/** The time without new answers from a datacenter that tracks none, because it is full or older. */
const UNTRACKED_PAUSE_MS = 10_000;

export interface FollowedAnswersOptions {
  readonly send: Send;
  readonly rules: ReuseRules;
  readonly role: Pick<ServerRole, 'createWatchSet'>;
  readonly cacheShare?: number | undefined;
  readonly turns: TurnSource;
  readonly clock: Clock;
  readonly rng: Rng;
}

type Keys = Pick<FollowedAnswer, 'key' | 'question'>;

/** The new answer that a confirmation has brought. Nobody tracks it. */
interface Replacement extends Cacheable {
  readonly answer: Answer;
  readonly sentAtMs: number;
}

/**
 * The answers of other datacenters that this server follows. A full table takes no further ones:
 * evicting would cost the link more than forwarding does.
 */
export class FollowedAnswers {
  readonly #options: FollowedAnswersOptions;
  readonly #policy = new FollowPolicy();
  readonly #answers = new Map<string, FollowedAnswer>();
  readonly #replacements = new AnswerCache<Replacement>(REPLACEMENT_BYTES_MAX);
  /** By consistency mode and datacenter. */
  readonly #sources = new Map<string, Source>();
  /** By datacenter. */
  readonly #pausedUntilMs = new Map<string, number>();
  #bytes = 0;
  #prefetchCount = 0;
  #isStopped = false;

  constructor(options: FollowedAnswersOptions) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#answers.size === 0;
  }

  find(key: string): FollowedAnswer | undefined {
    return this.#answers.get(key);
  }

  /** The answer that a confirmation has brought, if that was sent after a read had arrived. */
  replacementOf(key: string, arrivedAtMs: number): Answer | undefined {
    const found = this.#replacements.find(key);
    return found !== undefined && found.sentAtMs >= arrivedAtMs ? found.answer : undefined;
  }

  /** Notes a read that must cross the link. @returns an entry for `fetch`, if it is to be followed. */
  begin(call: Call, keys: Keys): FollowedAnswer | undefined {
    const nowMs = this.#options.clock.nowMs();
    if (keys.question.length > FOLLOWED_REQUEST_BYTES_MAX) return undefined;
    if (this.#answers.has(keys.key) || !this.#policy.noteMiss(keys.question, nowMs))
      return undefined;
    return this.#add(call, keys);
  }

  /** Sends a read, and keeps its answer if the source tracks it. */
  async fetch(followed: FollowedAnswer, call: Call): Promise<Answer> {
    const { source, id } = followed;
    try {
      const { send, turns } = this.#options;
      const sent = await send(call.with({ follower: source.name, answerId: id }));
      const isWanted = source.isStale && sent.metadata.session !== undefined;
      const limits = { heldBytesMax: ANSWER_BYTES_MAX, turns };
      const answer = isWanted ? await readAhead(call.endpoint, sent, limits) : sent;
      this.#keep(followed, answer);
      return answer.untracked();
    } finally {
      if (followed.content === undefined) source.forget(followed, 'lost');
    }
  }

  stop(): void {
    this.#isStopped = true;
    for (const source of this.#sources.values()) source.end();
  }

  #add(call: Call, { key, question }: Keys, usedAtMs?: number): FollowedAnswer | undefined {
    const { rules, clock, cacheShare = 1 } = this.#options;
    const nowMs = clock.nowMs();
    const bytes = OVERHEAD_BYTES + 3 * key.length;
    const isFull = this.#answers.size >= ANSWER_COUNT_MAX * cacheShare || !this.#hasRoom(bytes);
    const isPaused = nowMs < (this.#pausedUntilMs.get(call.options.datacenter) ?? -Infinity);
    if (isFull || isPaused || this.#isStopped || !rules.isWatched(call)) return undefined;
    const tokenAbroad = rules.tokenAbroad(call);
    if (tokenAbroad === undefined) return undefined;
    const source = this.#sourceOf(call.options.datacenter, call.options.consistency === 'stale');
    const followed: FollowedAnswer = {
      id: source.nextId(),
      key,
      question,
      source,
      call: call.detached(),
      tokenAbroad,
      fetchedAtMs: nowMs,
      holders: new Set(),
      content: undefined,
      bytes,
      usedAtMs: usedAtMs ?? nowMs,
      hitCount: 0,
    };
    source.add(followed);
    this.#answers.set(key, followed);
    this.#bytes += bytes;
    return followed;
  }

  #keep(followed: FollowedAnswer, answer: Answer): void {
    const { clock, turns } = this.#options;
    const { source, call, fetchedAtMs: sentAtMs } = followed;
    const { session, validMs = Infinity, lastContactMs, isLeaderKnown } = answer.metadata;
    if (session === undefined) {
      // A follower there passes a read with a short `max_stale` to its leader, and tracks all others.
      const { maxStaleMs } = call.options;
      if (maxStaleMs > 0 && maxStaleMs < STALE_LEASE_MS) return;
      this.#pausedUntilMs.set(call.options.datacenter, clock.nowMs() + UNTRACKED_PAUSE_MS);
      return;
    }
    if (!source.accept(followed, answer.metadata)) return;
    // The parts of a list that follow such a notice depend on those that the caller holds.
    if (answer.isNotice && answer.metadata.isInParts === true) return;
    // A confirmation can carry only a short answer, and a default read gets no second round trip.
    if (!source.isStale && !isShort(answer)) return;
    const bytes = answer.heldBytes ?? Infinity;
    if (bytes > ANSWER_BYTES_MAX || !this.#hasRoom(bytes)) return;
    followed.bytes += bytes;
    this.#bytes += bytes;
    followed.content = {
      answer: answer.untracked().toKeep(turns),
      read: { sentAtMs, lastContactMs, isLeaderKnown },
      expiresAtMs: sentAtMs + validMs,
    };
    source.watch();
  }

  #hasRoom(bytes: number): boolean {
    return this.#bytes + bytes <= BYTES_MAX * (this.#options.cacheShare ?? 1);
  }

  #onDropped(followed: FollowedAnswer, reason: DropReason): void {
    const { key, question, content, source, holders } = followed;
    const nowMs = this.#options.clock.nowMs();
    this.#answers.delete(key);
    this.#bytes -= followed.bytes;
    followed.content = undefined;
    for (const validity of [...holders]) validity.report('changed');
    if (reason === 'unused') return;
    if (content === undefined) {
      this.#policy.noteLoss(question, nowMs);
      return;
    }
    const isWanted = this.#policy.noteChange(question, followed, nowMs);
    if (isWanted && reason === 'changed' && source.isStale && isShort(content.answer)) {
      void this.#prefetch(followed);
    }
  }

  async #prefetch(former: FollowedAnswer): Promise<void> {
    if (this.#prefetchCount >= PREFETCH_COUNT_MAX) return;
    const followed = this.#add(former.call, former, former.usedAtMs);
    if (followed === undefined) return;
    this.#prefetchCount += 1;
    // The next read meets a failure again, and reports it.
    await this.fetch(followed, followed.call).catch(() => undefined);
    this.#prefetchCount -= 1;
  }

  #sourceOf(datacenter: string, isStale: boolean): Source {
    const { send, rules, role, turns, clock, rng } = this.#options;
    const name = `${isStale} ${datacenter}`;
    const known = this.#sources.get(name);
    if (known !== undefined) return known;
    const source = new Source({
      isStale,
      ask: (request, options) =>
        send(Call.ofRequest(answerChanges as Endpoint, request, { datacenter, ...options })),
      roundTripMs: () => rules.roundTripMsTo(datacenter),
      onDropped: (followed, reason) => this.#onDropped(followed, reason),
      onReplaced: ({ key, call }, envelope, sentAtMs) => {
        if (this.replacementOf(key, sentAtMs) !== undefined) return;
        const answer = Answer.ofEnvelope(call.endpoint, envelope).toKeep(turns);
        const bytes = OVERHEAD_BYTES + key.length + (answer.heldBytes ?? 0);
        this.#replacements.keep(key, { answer, sentAtMs, bytes, release: () => undefined });
      },
      onEnded: () => {
        stopWatching();
        this.#sources.delete(name);
        if (this.#sources.size === 0) this.#replacements.clear();
      },
      clock,
      rng,
    });
    // Client agents reuse answers without asking, so a new refusal must reach them as a change.
    const watch = role.createWatchSet('cache');
    rules.watch(watch);
    const stopWatching = watch.onFire(() => source.end());
    this.#sources.set(name, source);
    return source;
  }
}

function isShort({ long, isNotice, metadata }: Answer): boolean {
  return long === undefined && !isNotice && metadata.isInParts !== true;
}
