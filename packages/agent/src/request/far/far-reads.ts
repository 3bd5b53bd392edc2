import type { Answer } from '../answer.js';
import type { AnswerTracker } from '../cache/answer-tracker.js';
import type { Freshness } from '../cache/cache-validator.js';
import type { Call } from '../call.js';
import { isWrite } from '../endpoint.js';
import { FarValidator, type FarValidatorOptions } from './far-validator.js';
import { FollowedAnswers, type FollowedAnswersOptions } from './followed-answers.js';
import { RecentWrites } from './freshness-rules.js';
import { formOf, questionOf } from './read-keys.js';
import { SharedQueries, type SharedQueriesOptions } from './shared-queries.js';
import type { FollowedAnswer } from './source.js';

export interface FarReadsOptions extends FollowedAnswersOptions, SharedQueriesOptions {
  readonly tracker: Pick<AnswerTracker, 'lease'>;
  readonly admit: FarValidatorOptions['admit'];
}

/**
 * Takes a server's calls for other datacenters. It answers repeated reads from the answers that it
 * follows, joins equal blocking queries, and forwards everything else (ADR 72).
 */
export class FarReads {
  readonly #options: FarReadsOptions & FarValidatorOptions;
  readonly #answers: FollowedAnswers;
  readonly #queries: SharedQueries;

  constructor(options: FarReadsOptions) {
    this.#options = { ...options, writes: new RecentWrites() };
    this.#answers = new FollowedAnswers(options);
    this.#queries = new SharedQueries(options);
  }

  send(call: Call): Promise<Answer> {
    const { send, rules } = this.#options;
    const { route, consistency, minIndex, isOverview } = call.options;
    // Only the datacenter where a call begins caches, so that ages do not add up.
    if (route !== undefined && route.length > 0) return send(call);
    const isOwn = consistency === 'consistent' || isOverview || isOwnStream(call);
    if (isOwn || !rules.isReusable(call.endpoint)) return send(leaving(call));
    return minIndex > 0 ? this.#queries.send(leaving(call)) : this.#read(call);
  }

  /** Call it when a call that may have written has ended. */
  noteWrite(call: Call, isElsewhere: boolean): void {
    const { route = [], isNamed } = call.options;
    if (this.#answers.isEmpty || route.length > 0) return;
    const isFar = isElsewhere
      ? isWrite(call.endpoint) || isNamed === true
      : this.#options.rules.isGlobalWrite(call);
    if (isFar) this.noteEarlierWrite(call, 0);
  }

  /** Notes a write through the caller's agent, which may have passed another server. */
  noteEarlierWrite({ options }: Call, ageMs: number): void {
    const { writes, clock } = this.#options;
    writes.note(options.node ?? '', clock.nowMs() - ageMs);
  }

  stop(): void {
    this.#answers.stop();
  }

  async #read(call: Call): Promise<Answer> {
    const { send, clock } = this.#options;
    // A client agent asks twice for a long answer, and that is no repeated read.
    const question = (call.longAnswerUse === 'known-long' ? 'long ' : '') + questionOf(call);
    const key = formOf(call) + question;
    const known = this.#answers.find(key);
    let { confirmedSinceMs } = call;
    if (known?.content !== undefined && confirmedSinceMs === undefined) {
      const { answer } = known.content;
      const validator = new FarValidator(known, call, this.#options);
      let freshness = validator.check();
      if (freshness === 'unconfirmed') {
        confirmedSinceMs = clock.nowMs();
        freshness = await validator.confirm();
      } else if (freshness !== undefined) validator.countHits(1);
      if (freshness !== undefined)
        return this.#handOut(call, known, { answer, validator, freshness });
    }
    const replacement = this.#replacementOf(call, key, confirmedSinceMs);
    if (replacement !== undefined) return replacement;
    const followed = this.#answers.begin(call, { key, question });
    if (followed === undefined) return await send(leaving(call));
    const answer = await this.#answers.fetch(followed, leaving(call));
    const validator = new FarValidator(followed, call, this.#options);
    const checked = validator.check();
    if (checked === undefined) return answer;
    const freshness = checked === 'unconfirmed' ? answer.metadata : checked;
    return this.#handOut(call, followed, { answer, validator, freshness });
  }

  #replacementOf(call: Call, key: string, sinceMs: number | undefined): Answer | undefined {
    const { rules, turns } = this.#options;
    const answer = sinceMs === undefined ? undefined : this.#answers.replacementOf(key, sinceMs);
    if (answer === undefined || rules.tokenAbroad(call, answer.metadata.route) === undefined) {
      return undefined;
    }
    rules.countHits(call, 1, sinceMs);
    return answer.reused({}, call.job ?? turns);
  }

  /** Gives a caller its answer, and the means to cache it if it wants to. */
  #handOut(
    call: Call,
    { holders, source, content }: FollowedAnswer,
    found: {
      readonly answer: Answer;
      readonly validator: FarValidator;
      readonly freshness: Freshness;
    },
  ): Answer {
    const { tracker, turns } = this.#options;
    const { answer, validator, freshness } = found;
    const metadata = {
      lastContactMs: freshness.lastContactMs,
      isLeaderKnown: freshness.isLeaderKnown,
    };
    const isLeased = source.isStale && Boolean(call.options.follower);
    // A client agent keeps neither a notice nor the stream that follows it.
    const isKeepable = !answer.isNotice && call.longAnswerUse !== 'known-long';
    if (content !== undefined && isKeepable && (isLeased || call.onValidator !== undefined)) {
      holders.add(validator.validity);
      if (isLeased) Object.assign(metadata, tracker.lease(call, validator));
      else call.onValidator?.(validator);
    }
    return answer.reused(metadata, call.job ?? turns);
  }
}

/** Whether a call asks for a long answer that no other call can use. */
function isOwnStream({ longAnswerUse, options }: Call): boolean {
  const isPlainStale = options.consistency === 'stale' && options.minIndex === 0;
  return longAnswerUse === 'known-long' && (!isPlainStale || options.takesParts === true);
}

/** A call without the options that a client agent has meant for this server. */
function leaving(call: Call): Call {
  const { follower, writeAgeMs } = call.options;
  if (follower === undefined && writeAgeMs === undefined) return call;
  return call.with({ follower: undefined, answerId: undefined, writeAgeMs: undefined });
}
