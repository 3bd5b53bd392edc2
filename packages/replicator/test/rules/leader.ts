import { seededRng } from '@konsul/runtime';
import {
  type Answer,
  type DifferenceSize,
  defaultReplicatorConfig,
  type Pull,
  ReplicatorCore,
  type ReplicatorEffect,
  type ReplicatorInput,
} from '../../src/core/index.js';
import { defaultWholeMax } from '../../src/core/whole-limit.js';
import type { Site } from './site.js';

export interface LeaderOptions {
  readonly wholeMax?: DifferenceSize;
  /** Default: true. */
  readonly hasPins?: boolean;
  /** Default 0: a pull is answered at once, even without changes. */
  readonly waitMs?: number;
}

/** The leader of a site. The test carries its pulls, and each answer holds one item. */
export class Leader {
  readonly site: Site;
  readonly core: ReplicatorCore;
  /** The site's data after each copy or merge, as `a=1 b=2`. */
  readonly shown: string[] = [];
  /** The leader stops after this number of commits, as if it were deposed. */
  commitsLeft: number = Number.POSITIVE_INFINITY;
  nowMs = 0;
  #call: { readonly callId: number; readonly pull: Pull } | undefined;
  #answer: Answer | undefined;

  constructor(site: Site, options: LeaderOptions = {}) {
    const { wholeMax = defaultWholeMax, hasPins = true, waitMs = 0 } = options;
    this.site = site;
    const store = {
      ...site.view.items,
      get state() {
        return site.state;
      },
      namedMax: 1,
      wholeMax,
      ...(hasPins && { snapshot: () => new Map(site.items) }),
    };
    const config = { ...defaultReplicatorConfig, answerBytesMax: 1, pullIntervalMs: 0, waitMs };
    const { datacenter, index } = site;
    this.core = new ReplicatorCore({ datacenter, store, index, config, rng: seededRng(1) });
  }

  /** The open pull. */
  get pull(): Pull {
    this.step({ type: 'tick' });
    if (this.#call === undefined) throw new Error(`${this.site.datacenter} does not pull`);
    return this.#call.pull;
  }

  serve(from: string, pull: Pull): Answer {
    this.#answer = undefined;
    this.step({ type: 'request', requestId: 1, from, message: pull });
    if (this.#answer === undefined) throw new Error(`${this.site.datacenter} does not answer`);
    return this.#answer;
  }

  /** Makes one round trip to a source. */
  ask(source: Leader): Answer {
    const answer = source.serve(this.site.datacenter, this.pull);
    this.step({ type: 'response', callId: this.#call?.callId ?? 0, message: answer });
    return answer;
  }

  /** Asks until an answer ends the transfer. */
  finish(source: Leader): void {
    for (let count = 0; count < 100; count += 1) if (this.ask(source).isDone) return;
    throw new Error('the transfer does not end');
  }

  step(input: ReplicatorInput): void {
    const effects = [...this.core.step(input, this.nowMs), ...this.core.flush(this.nowMs)];
    for (const effect of effects) this.#execute(effect);
  }

  #execute(effect: ReplicatorEffect): void {
    if (effect.type === 'call' && effect.message.type === 'pull') {
      this.#call = { callId: effect.callId, pull: effect.message };
    }
    if (effect.type === 'respond' && effect.message?.type === 'answer') {
      this.#answer = effect.message;
    }
    if (effect.type !== 'commit' || this.commitsLeft === 0) return;
    this.commitsLeft -= 1;
    const { action } = effect.command;
    const result = this.site.do(action);
    if (action.type === 'apply' || action.type === 'merge') {
      this.shown.push(this.site.data.join(' '));
    }
    this.step({ type: 'committed-command', commandId: effect.commandId, result });
  }
}
