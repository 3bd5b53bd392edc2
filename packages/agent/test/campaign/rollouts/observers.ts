import type { RolloutJson } from '../../rollouts/rollout-json.js';
import { type Call, indexOf, isRead, jsonOf, type Pair, pairsOf } from '../call.js';
import type { WorkloadContext } from '../workload.js';
import { KEYS } from './trial.js';

/** Even an unchanged value is seen this often, which the rules about timeouts need as evidence. */
const KEYS_WAIT_MS = 1000;
const ROLLOUTS_WAIT_MS = 3000;
const ANSWER_MS = 2000;

/** The answer to a blocking query. It shows the state at some moment during the call. */
export interface View<Item> {
  readonly call: Call;
  readonly items: readonly Item[];
}

/** Blocking queries in every datacenter, on the keys of the workload and on the list of rollouts. */
export class Observers {
  /** In the order of their arrival, from all datacenters. */
  readonly keyViews: View<Pair>[] = [];
  readonly rolloutViews: View<RolloutJson>[] = [];
  readonly #context: WorkloadContext;
  #isStopped = false;

  constructor(context: WorkloadContext, onKeys: (view: View<Pair>) => void) {
    this.#context = context;
    for (const datacenter of context.datacenters) {
      void this.#watch(datacenter, `/v1/kv/${KEYS}?recurse&`, KEYS_WAIT_MS, (call) => {
        const view = { call, items: pairsOf(call) };
        this.keyViews.push(view);
        onKeys(view);
      });
      void this.#watch(datacenter, '/v1/rollouts?', ROLLOUTS_WAIT_MS, (call) => {
        this.rolloutViews.push({ call, items: jsonOf<RolloutJson[]>(call) ?? [] });
      });
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #watch(
    datacenter: string,
    path: string,
    waitMs: number,
    onAnswer: (call: Call) => void,
  ): Promise<void> {
    let client = this.#context.client('rollout observer', datacenter);
    for (let index = 0; !this.#isStopped;) {
      // A consistent read asks the primary, so it would show nothing of a datacenter that is cut off.
      const query = `index=${index}&wait=${waitMs}ms`;
      const call = await client.get(path + query, { timeoutMs: waitMs + ANSWER_MS });
      if (isRead(call)) {
        index = indexOf(call);
        onAnswer(call);
      } else {
        await this.#context.sleep(200);
        client = this.#context.client('rollout observer', datacenter);
      }
    }
  }
}
