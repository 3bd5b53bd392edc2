import type * as api from '@konsul/client/api';
import type { Answer, CallOptions } from '@konsul/client/fetch';
import type { CommandClient } from '../../../http-client.js';
import { KeyWriter } from '../key-writer.js';
import { pairsOf } from '../pair.js';
import {
  doubtOf,
  doubtOfDeletions,
  type KeyTree,
  type MirrorPlan,
  markOf,
  nextIndex,
  planMirror,
  type SourceAnswer,
} from './mirror-plan.js';
import { type MirrorStatus, STATUS_ROOT, type StatusStore } from './mirror-status.js';

/** Maximum time that a request to the source waits for a change. */
const WAIT_SECONDS = 60;
/**
 * The source counts as unreachable if it sends nothing for this long. This exceeds `WAIT_SECONDS`,
 * because the source may wait 1/16 longer than requested.
 */
const ANSWER_TIMEOUT_MS = 90_000;

export interface MirrorOptions {
  readonly source: CommandClient;
  /** The source's datacenter, if it differs from that of the agent that receives the requests. */
  readonly datacenter: string | undefined;
  /** The source's name in the mirror's status key. */
  readonly sourceName: string;
  readonly target: CommandClient;
  readonly fromPrefix: string;
  readonly toPrefix: string;
  readonly status: StatusStore;
  readonly allowsEmpty: boolean;
}

/** The result of one round of copying. */
export interface MirrorRound {
  /**
   * The reason why the source's answer was not trusted. If it is set, this round has changed
   * nothing.
   */
  readonly doubt: string | undefined;
  readonly putCount: number;
  readonly deleteCount: number;
  readonly kept: readonly string[];
}

/**
 * Keeps the keys below a prefix of the target the same as those of a source, in one round after the
 * other.
 */
export class Mirror {
  readonly #options: MirrorOptions;
  readonly #writer: KeyWriter;
  #status: MirrorStatus | undefined;
  #index = 0;

  constructor(options: MirrorOptions) {
    this.#options = options;
    this.#writer = new KeyWriter(options.target);
  }

  /**
   * Runs one round: waits for a change at the source, and then copies the differences. The first
   * round does not wait, nor does the one after an untrusted answer.
   */
  async round(): Promise<MirrorRound> {
    const { target, toPrefix, status, sourceName } = this.#options;
    this.#status ??= await status.load();
    let answer = await this.#ask({ index: this.#index, wait: `${WAIT_SECONDS}s` });
    const doubt = this.#doubtOf(answer);
    if (doubt !== undefined) return this.#doubted(doubt);
    const held = treeOf(await list(target, toPrefix, {}), toPrefix);
    let plan = planMirror(answer.tree, held, this.#status.written);
    if (plan.deletes.length > 0) {
      // Confirm deletions by a consistent read: a single server may be behind, or have lost data.
      answer = await this.#ask({ consistent: true });
      const second = this.#doubtOf(answer) ?? doubtOfDeletions(answer);
      if (second !== undefined) return this.#doubted(second);
      plan = planMirror(answer.tree, held, this.#status.written);
    }
    await this.#carryOut(plan, answer.tree, held);
    if (answer.index !== this.#status.index) await status.saveIndex(sourceName, answer.index);
    this.#status = { index: answer.index, written: this.#status.written };
    this.#index = nextIndex(answer.index, this.#index);
    const { puts, deletes, kept } = plan;
    return { doubt: undefined, putCount: puts.length, deleteCount: deletes.length, kept };
  }

  #doubtOf(answer: SourceAnswer): string | undefined {
    const memory = this.#status ?? { index: 0, written: new Map() };
    return doubtOf(answer, this.#options.allowsEmpty ? { ...memory, index: -1 } : memory);
  }

  #doubted(doubt: string): MirrorRound {
    this.#index = 0;
    return { doubt, putCount: 0, deleteCount: 0, kept: [] };
  }

  async #ask(query: ListQuery): Promise<SourceAnswer> {
    const { source, datacenter, fromPrefix } = this.#options;
    const response = await list(source, fromPrefix, { ...query, dc: datacenter });
    const { index } = response;
    return {
      index: Number.isSafeInteger(index) && index > 0 ? index : 0,
      isLeaderKnown: response.header('X-Consul-KnownLeader')?.toLowerCase() !== 'false',
      hidden: source.hiddenPartsOf(response),
      tree: treeOf(response, fromPrefix),
    };
  }

  /**
   * Writes and deletes keys. A value's hash is stored before the value is written, and removed
   * after the value is deleted. So even after an interruption, every value that the mirror wrote
   * has a stored hash. A leftover hash does no harm, because a key is only deleted if its value
   * matches the hash.
   */
  async #carryOut({ puts, deletes }: MirrorPlan, source: KeyTree, held: KeyTree): Promise<void> {
    const { toPrefix, status } = this.#options;
    const written = this.#status?.written ?? new Map<string, string>();
    for (const key of puts) {
      const pair = source.get(key);
      if (pair !== undefined) written.set(key, markOf(pair));
    }
    await status.saveMarks(puts, written);
    await this.#writer.write(
      puts.flatMap((key) => {
        const pair = source.get(key);
        return pair === undefined ? [] : [{ ...pair, key: toPrefix + key }];
      }),
    );
    const missed = await this.#writer.write(
      deletes.map((key) => ({
        key: toPrefix + key,
        value: undefined,
        expectedIndex: held.get(key)?.modifyIndex ?? 0,
      })),
    );
    for (const key of deletes) if (!missed.includes(toPrefix + key)) written.delete(key);
    await status.saveMarks(deletes, written);
  }
}

type ListQuery = CallOptions<'GET /v1/kv/*key'>['query'];
type ListAnswer = Answer<readonly api.KvPair[]>;

function list(client: CommandClient, prefix: string, query: ListQuery): Promise<ListAnswer> {
  return client.request('GET /v1/kv/*key', {
    params: { key: prefix },
    query: { ...query, recurse: true },
    accepts: [404],
    timeoutMs: ANSWER_TIMEOUT_MS,
  });
}

function treeOf(answer: ListAnswer, prefix: string): KeyTree {
  return new Map(
    pairsOf(answer)
      .filter(({ key }) => key.startsWith(prefix) && !key.startsWith(STATUS_ROOT))
      .map((pair) => [pair.key.slice(prefix.length), pair]),
  );
}
