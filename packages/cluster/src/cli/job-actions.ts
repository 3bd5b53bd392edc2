import { suggestion } from '@konsul/runtime/core/internal';
import type { ListOptions } from '../store/api/key-types.js';
import type { JobState } from '../store/api/queue.js';
import type { Part } from '../store/clients/protocol.js';
import type { StoreClient } from '../store/clients/store-client.js';
import type { WaitOptions } from '../wait-options.js';
import {
  jobJson,
  jobTable,
  jobText,
  queueTable,
  quoted,
  type ShownJob,
  type ShownQueue,
} from './job-text.js';

/** The counts of this many queues are read at once. */
const QUEUES_AT_ONCE = 100;

const VERSION_1 =
  'The store has version 1: it shows only failed jobs, and counts delayed ones as waiting. The logs of its members say why it has not moved to version 2.';

/** The outcome of an action. Its texts are escaped. */
export interface Answer {
  readonly text?: string;
  readonly json?: object;
  /** For standard error, also beside JSON. */
  readonly note?: string | undefined;
  /** The action has found nothing to which it applies. */
  readonly isMiss?: boolean;
}

export interface JobPage {
  readonly state: JobState | undefined;
  readonly after: string | undefined;
  readonly limit: number;
}

/** The actions of `konsul-cluster jobs`. */
export class JobActions {
  readonly #store: StoreClient;
  readonly #names: readonly string[];
  readonly #namesWithJobs: readonly string[];
  readonly #limits: WaitOptions;
  readonly #isVersion1: boolean;

  /** @param queues - those in the store. By reading them, the client has learnt the version. */
  constructor(store: StoreClient, queues: readonly Omit<Part, 'kind'>[], limits: WaitOptions) {
    this.#store = store;
    this.#names = queues.map(({ name }) => name);
    this.#namesWithJobs = queues.filter(({ count }) => count > 0).map(({ name }) => name);
    this.#limits = limits;
    this.#isVersion1 = store.status().version === 1;
  }

  async queues(): Promise<Answer> {
    const queues: ShownQueue[] = [];
    while (queues.length < this.#names.length) {
      const names = this.#names.slice(queues.length, queues.length + QUEUES_AT_ONCE);
      queues.push(...(await Promise.all(names.map((name) => this.#status(name)))));
    }
    const text = queues.length === 0 ? 'The store holds no jobs.' : queueTable(queues);
    return { text, json: { queues }, note: this.#isVersion1 ? VERSION_1 : undefined };
  }

  async list(name: string, { state, after, limit }: JobPage): Promise<Answer> {
    const page = { after, limit: limit + 1 };
    const shownState = state ?? (this.#isVersion1 ? 'failed' : undefined);
    const found =
      this.#isVersion1 && shownState === 'failed'
        ? await this.#failed(name, page)
        : await this.#store.queue(name).list({ state, ...page, ...this.#limits });
    const jobs = found.slice(0, limit);
    const next = found.length > limit ? jobs.at(-1)?.cursor : undefined;
    const none = shownState ? `No ${shownState} jobs were found.` : 'No jobs were found.';
    // In version 1 the cursor is an id, which may not be safe to paste into a shell.
    const way = this.#isVersion1 ? 'the last ID as -after' : `-after ${next}`;
    const more = next === undefined ? '' : `\n\nMore jobs follow. Raise -limit, or give ${way}`;
    return {
      text: jobs.length === 0 ? none : jobTable(jobs) + more,
      json: { jobs: jobs.map(jobJson), hasMore: next !== undefined },
      note: this.#nameNote(name) ?? (shownState === state ? undefined : VERSION_1),
    };
  }

  async get(name: string, id: string): Promise<Answer> {
    const [failed] = this.#isVersion1 ? await this.#failed(name, { prefix: id, limit: 1 }) : [];
    // Version 1 cannot tell whether another job exists, and `get` fails with that reason.
    const job = failed?.id === id ? failed : await this.#store.queue(name).get(id, this.#limits);
    if (job !== undefined) return { text: jobText(job), json: jobJson(job) };
    const note = this.#nameNote(name) ?? `The queue ${quoted(name)} has no such job.`;
    return { note, isMiss: true };
  }

  async retry(name: string, id: string): Promise<Answer> {
    const isRetried = await this.#store.queue(name).retry(id, this.#limits);
    const json = { isRetried };
    if (!isRetried) return this.#miss(name, 'has no failed job with this ID', json);
    const status = await this.#status(name).catch(() => undefined);
    const note = status?.isPaused ? 'The queue is paused, so no worker takes the job.' : undefined;
    return { text: 'The job is queued again, with all its attempts.', json, note };
  }

  async cancel(name: string, id: string): Promise<Answer> {
    const isCancelled = await this.#store.queue(name).cancel(id, this.#limits);
    const json = { isCancelled };
    if (!isCancelled) return this.#miss(name, 'has no unfinished job with this ID', json);
    return {
      text: 'Cancelled. If the job runs, it gets its signal, and fails when its handler ends.',
      json,
    };
  }

  /** A queue without jobs may be an idle one, so it is paused, too. */
  async pause(name: string): Promise<Answer> {
    await this.#store.queue(name).pause(this.#limits);
    const text = `The queue ${quoted(name)} is paused. Jobs that already run go on.`;
    return { text, json: { isPaused: true }, note: this.#nameNote(name) };
  }

  async resume(name: string): Promise<Answer> {
    const { isPaused } = await this.#status(name);
    if (!isPaused) return this.#miss(name, 'is not paused', { isResumed: false });
    await this.#store.queue(name).resume(this.#limits);
    return { text: `The queue ${quoted(name)} is resumed.`, json: { isResumed: true } };
  }

  async #status(name: string): Promise<ShownQueue> {
    const queue = this.#store.queue(name);
    if (this.#isVersion1) return { name, ...(await queue.counts(this.#limits)), isPaused: false };
    return { name, ...(await queue.status(this.#limits)) };
  }

  async #failed(name: string, page: ListOptions): Promise<ShownJob[]> {
    const jobs = await this.#store.queue(name).failed({ ...page, ...this.#limits });
    return jobs.map((job) => ({ ...job, state: 'failed', cursor: job.id }));
  }

  #miss(name: string, reason: string, json: object): Answer {
    const text = `Nothing was changed, since the queue ${quoted(name)} ${reason}.`;
    return { text, json, note: this.#nameNote(name), isMiss: true };
  }

  /** The store cannot tell a misspelt queue from an empty one. */
  #nameNote(name: string): string | undefined {
    if (this.#namesWithJobs.includes(name)) return undefined;
    const end = suggestion(name, this.#namesWithJobs, quoted) || '.';
    return `The queue ${quoted(name)} holds no jobs, so its name may be wrong${end}`;
  }
}
