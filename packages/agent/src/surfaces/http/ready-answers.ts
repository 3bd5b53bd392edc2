import type { AnswerBasis } from '../../request/kept/answer-basis.js';
import { KeptAnswers } from '../../request/kept/kept-answers.js';
import type { Dispatcher } from './dispatcher.js';
import type { Incoming } from './incoming.js';
import { ReadyAnswer } from './ready-answer.js';
import { type RenderedResponse, type RenderOptions, render } from './rendered-response.js';

/** Longer answers are not cached. They are streamed in pieces while they are read. */
const ANSWER_BYTES_MAX = 524_288;

export interface ReadyAnswersOptions {
  readonly dispatcher: Dispatcher;
  /** Memory limit for all cached answers together. */
  readonly bytesMax: number;
  /** Returns a value that changes with each change of the configuration. */
  readonly configVersion: () => unknown;
  /**
   * Called when the data of an answer has changed, if the answer is cached or blocking queries wait
   * on it.
   */
  readonly onChanged: (key: string, answer: ReadyAnswer) => void;
}

/** The result of a request that was answered by its route, not from the cache. */
export interface MadeAnswer {
  readonly response: RenderedResponse;
  /**
   * The cache entry for the response, if it could be cached. Its data may have changed meanwhile.
   */
  readonly ready?: ReadyAnswer;
}

/** The response cache of one listener. Responses are stored under the keys of their requests. */
export class ReadyAnswers {
  readonly kept: KeptAnswers<ReadyAnswer>;
  readonly #options: ReadyAnswersOptions;
  #isStopped = false;

  constructor(options: ReadyAnswersOptions) {
    this.#options = options;
    this.kept = new KeptAnswers(options.bytesMax);
  }

  /**
   * The answer that was cached for a key under the current configuration. It may be outdated, so
   * check its `basis` before use.
   */
  find(key: string): ReadyAnswer | undefined {
    const answer = this.kept.find(key);
    return answer?.configVersion === this.#options.configVersion() ? answer : undefined;
  }

  /** Answers a request by its route, and caches the response if the read allows it. */
  async make(key: string, incoming: Incoming, form: RenderOptions): Promise<MadeAnswer> {
    const { dispatcher } = this.#options;
    const configVersion = this.#options.configVersion();
    const bases: AnswerBasis[] = [];
    const keeping = { ...incoming.keeping, onBasis: (basis: AnswerBasis) => bases.push(basis) };
    try {
      const answer = await dispatcher.answer({ ...incoming, keeping });
      const { status = 200 } = answer;
      const isKeepable = bases.length === 1 && (status === 200 || status === 404);
      const response = await render(answer, form, isKeepable ? ANSWER_BYTES_MAX : 0);
      if (!isKeepable || response.type !== 'whole' || this.#isStopped) return { response };
      if (response.body.length > ANSWER_BYTES_MAX) return { response };
      const basis = bases.pop() as AnswerBasis;
      const labels = dispatcher.labelsOfRead(incoming.target.path);
      const ready = new ReadyAnswer(response, { key, basis, configVersion, labels });
      return this.#keep(key, ready) ? { response, ready } : { response };
    } finally {
      for (const basis of bases) basis.release();
    }
  }

  stop(): void {
    this.#isStopped = true;
    this.kept.clear();
  }

  /**
   * Adds an answer to the cache, unless its data has changed already.
   * @returns false only if the answer does not fit; an outdated answer still gives true.
   */
  #keep(key: string, answer: ReadyAnswer): boolean {
    const { validity } = answer.basis;
    if (validity.standing === 'changed') {
      answer.release();
      return true;
    }
    validity.listener = () => {
      if (validity.standing !== 'changed') return;
      this.#options.onChanged(key, answer);
      this.kept.drop(key, answer);
    };
    return this.kept.keep(key, answer);
  }
}
