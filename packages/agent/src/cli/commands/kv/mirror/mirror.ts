import type * as api from '@konsul/client/api';
import { type Answer, type CallOptions, isApiError } from '@konsul/client/fetch';
import type { CommandClient } from '../../../http-client.js';
import { KeyWriter } from '../key-writer.js';
import { pairsOf } from '../pair.js';
import {
  doubtOf,
  doubtOfDeletions,
  hasLostData,
  type KeyTree,
  type MirrorPlan,
  markOf,
  marksOfFound,
  marksOfLost,
  nextIndex,
  planMirror,
  type SourceAnswer,
  type WrittenMarks,
} from './mirror-plan.js';
import { doubtOfRenaming } from './mirror-regions.js';
import { type MirrorStatus, STATUS_ROOT, type StatusStore } from './mirror-status.js';

/** Maximum time that a request to the source waits for a change. */
const WAIT_SECONDS = 60;
/**
 * The source counts as unreachable if it sends nothing for this long. This exceeds `WAIT_SECONDS`,
 * because the source may wait 1/16 longer than requested.
 */
const ANSWER_TIMEOUT_MS = 90_000;
/** The number of missing keys that are read from the source at the same time. */
const OPEN_READ_COUNT_MAX = 16;
/** A read that the source's rate limit refuses is repeated at this interval, for up to a minute. */
const RATE_PAUSE_MS = 1000;
const RATE_PAUSE_COUNT_MAX = 60;
/** A proxy before the source may refuse with 401. */
const DENIED = [401, 403];
/** The statuses with which an API that has no regions answers the request for them. */
const WITHOUT_REGIONS = [400, 404, 405, 501];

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
  /** Whether keys that the source seems to have lost count as deleted. */
  readonly allowsEmpty: boolean;
  readonly warn: (text: string) => void;
  readonly pause: (durationMs: number) => Promise<void>;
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
  /** The number of copies that stay because the source seems to have lost their keys. */
  readonly lostCount: number;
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
  #hasWarnedOfRegions = false;
  #hasWarnedOfSlash = false;

  constructor(options: MirrorOptions) {
    this.#options = options;
    this.#writer = new KeyWriter(options.target);
  }

  /**
   * Runs one round: waits for a change at the source, and then copies the differences. The first
   * round does not wait, nor does the one after an untrusted answer.
   */
  async round(): Promise<MirrorRound> {
    const { target, toPrefix, status, sourceName, allowsEmpty } = this.#options;
    this.#status ??= await status.load();
    const memory = this.#status;
    const { written } = memory;
    // An empty answer is judged last, since the keys that it lacks must first be marked as lost.
    const emptyAllowed = { index: -1, written };
    let answer = await this.#ask({ index: this.#index, wait: `${WAIT_SECONDS}s` });
    const first = doubtOf(answer, emptyAllowed);
    if (first !== undefined) return this.#doubted(first);
    const { tree } = answer;
    await this.#changeMarks(
      marksOfFound((key) => allowsEmpty || tree.has(key), written),
      written,
    );
    const held = treeOf(await list(target, toPrefix, {}), toPrefix);
    if (planMirror(tree, held, written).deletes.length > 0) {
      // Confirm deletions by a consistent read: a single server may be behind, or have lost data.
      answer = await this.#ask({ consistent: true });
      const second =
        doubtOf(answer, emptyAllowed) ??
        doubtOfDeletions(answer) ??
        (await this.#examineMissing(answer, held, memory));
      if (second !== undefined) return this.#doubted(second);
    }
    const plan = planMirror(answer.tree, held, written);
    const last =
      doubtOf(answer, allowsEmpty ? emptyAllowed : memory) ??
      (await this.#doubtOfRegions(plan.puts));
    if (last !== undefined) return this.#doubted(last);
    this.#warnOfSlash(answer.tree);
    await this.#carryOut(plan, answer.tree, held);
    if (answer.index !== memory.index) await status.saveIndex(sourceName, answer.index);
    this.#status = { index: answer.index, written };
    this.#index = nextIndex(answer.index, this.#index);
    const { puts, deletes, kept, lost } = plan;
    const counts = { putCount: puts.length, deleteCount: deletes.length, lostCount: lost.length };
    return { doubt: undefined, kept, ...counts };
  }

  /** Names the first key that loses or doubles a slash, because only one prefix ends with one. */
  #warnOfSlash(tree: KeyTree): void {
    const { fromPrefix, toPrefix, warn } = this.#options;
    const isFolder = (prefix: string): boolean => prefix === '' || prefix.endsWith('/');
    if (this.#hasWarnedOfSlash || isFolder(fromPrefix) === isFolder(toPrefix)) return;
    const key = [...tree.keys()].find((rest) =>
      isFolder(fromPrefix) ? rest !== '' : rest.startsWith('/'),
    );
    if (key === undefined) return;
    this.#hasWarnedOfSlash = true;
    const [from, to] = [fromPrefix, toPrefix].map((prefix) => JSON.stringify(prefix + key));
    warn(`${from} is copied to ${to}, because only one of the two prefixes ends with "/"`);
  }

  /**
   * Reads each key whose copy would be deleted, and marks these keys if the source has lost its data.
   * A list does not tell an anonymous caller that it hides keys, and another datacenter takes a local
   * token for the anonymous one. But the read of a single hidden key is always denied.
   *
   * @returns the reason why nothing may be deleted, if there is one.
   */
  async #examineMissing(
    answer: SourceAnswer,
    held: KeyTree,
    memory: MirrorStatus,
  ): Promise<string | undefined> {
    const { source, datacenter, fromPrefix, allowsEmpty } = this.#options;
    const { puts, deletes } = planMirror(answer.tree, held, memory.written);
    let storeIndex = 0;
    for (let at = 0; at < deletes.length; at += OPEN_READ_COUNT_MAX) {
      const keys = deletes.slice(at, at + OPEN_READ_COUNT_MAX).map((key) => fromPrefix + key);
      const reads = await Promise.all(
        keys.map((key) =>
          this.#withinRate(() =>
            source.request('GET /v1/kv/*key', {
              params: { key },
              query: { dc: datacenter },
              accepts: [403, 404],
              timeoutMs: ANSWER_TIMEOUT_MS,
            }),
          ),
        ),
      );
      const hidden = keys[reads.findIndex(({ status }) => status === 403)];
      if (hidden !== undefined) {
        return `access control of the source hides "${hidden}": use a token that may read all keys below the prefix, and is global if the source is a datacenter`;
      }
      // The answer for a missing key has the index of the whole store.
      storeIndex = Math.max(storeIndex, ...reads.map(({ index }) => index || 0));
    }
    if (!allowsEmpty && hasLostData(answer, { puts, storeIndex }, memory))
      await this.#changeMarks(marksOfLost(deletes, memory.written), memory.written);
    return undefined;
  }

  /** Changes `written` only after the store, so that a failed attempt is repeated. */
  async #changeMarks(changes: WrittenMarks, written: Map<string, string>): Promise<void> {
    if (changes.size === 0) return;
    await this.#options.status.saveMarks([...changes.keys()], new Map([...written, ...changes]));
    for (const [key, mark] of changes) written.set(key, mark);
  }

  async #doubtOfRegions(keys: readonly string[]): Promise<string | undefined> {
    const { source, datacenter, fromPrefix, toPrefix, warn } = this.#options;
    if (keys.length === 0 || fromPrefix === toPrefix) return undefined;
    const answer = await this.#withinRate(() =>
      source.request('GET /v1/operator/regions', {
        query: { dc: datacenter },
        accepts: [...DENIED, ...WITHOUT_REGIONS],
        timeoutMs: ANSWER_TIMEOUT_MS,
      }),
    ).catch((error: unknown) => {
      const { cause } = error as Error;
      if (isApiError(cause) && cause.code === 'UNSUPPORTED') return undefined;
      throw error;
    });
    if (DENIED.includes(answer?.status ?? 0) && !this.#hasWarnedOfRegions) {
      this.#hasWarnedOfRegions = true;
      warn('without operator:read, the mirror cannot check that renamed keys stay in their region');
    }
    if (answer?.status !== 200) return undefined;
    return doubtOfRenaming(keys, this.#options, answer.json());
  }

  /** A round that began again at each refusal would never finish more reads than the limit's burst. */
  async #withinRate<Result>(read: () => Promise<Result>): Promise<Result> {
    for (let pauseCount = 0; ; pauseCount += 1) {
      try {
        return await read();
      } catch (error) {
        const { cause } = error as Error;
        const isLimited = isApiError(cause) && cause.status === 429;
        if (!isLimited || pauseCount === RATE_PAUSE_COUNT_MAX) throw error;
      }
      await this.#options.pause(RATE_PAUSE_MS);
    }
  }

  #doubted(doubt: string): MirrorRound {
    this.#index = 0;
    return { doubt, putCount: 0, deleteCount: 0, kept: [], lostCount: 0 };
  }

  async #ask(query: ListQuery): Promise<SourceAnswer> {
    const { source, datacenter, fromPrefix } = this.#options;
    const response = await this.#withinRate(() =>
      list(source, fromPrefix, { ...query, dc: datacenter }),
    );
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
