// One caller's blocking query, beside the same query without a cache.
import { isSame, type Reader, type Reading, UNCACHED } from './reader.js';

/** The time that two answers to the same change may lie apart, such as for an election's retries. */
const SLACK_MS = 1000;

export class Watcher {
  readonly #reader: Reader;
  readonly #known: Reading;
  readonly #waitMs: number;
  readonly #hangUp = new AbortController();
  readonly #answers: Promise<readonly [Reading, Reading] | undefined>;

  /** Begins to wait for a change of the reader's latest reference. */
  constructor(reader: Reader, waitMs: number) {
    this.#reader = reader;
    this.#known = reader.latest;
    this.#waitMs = waitMs;
    const { signal } = this.#hangUp;
    const waiting = `index=${Math.max(1, this.#known.index)}&wait=${waitMs}ms`;
    this.#answers = Promise.all([
      reader.send(waiting, signal).then(async (answer) => {
        await reader.readReference();
        return answer;
      }),
      reader.send(`${waiting}&${UNCACHED}`, signal),
    ]).catch((error: unknown) => {
      if (signal.aborted) return undefined;
      throw error;
    });
  }

  hangUp(): void {
    this.#hangUp.abort();
    this.#reader.place.run.count('waits: hung up');
  }

  /**
   * Waits for both answers, and compares them with the references around them.
   *
   * @param promptUntilMs - a change that a reference has shown until then must have ended the wait.
   * The uncached query sets no such bound: it notices a change of its permissions only at
   * the next change of its data.
   */
  async judge(promptUntilMs: number): Promise<void> {
    const answers = await this.#answers;
    if (answers === undefined) return;
    const [cached, uncached] = answers;
    const reader = this.#reader;
    const { run } = reader.place;
    const known = this.#known;
    const references = reader.references.slice(reader.references.indexOf(known));
    const before = references.filter(({ atMs }) => atMs <= cached.atMs - SLACK_MS).at(-1) ?? known;
    const after = references.find(({ sentAtMs }) => sentAtMs >= cached.atMs) ?? reader.latest;
    const around = references.slice(references.indexOf(before), references.indexOf(after) + 1);
    if (Math.abs(cached.atMs - uncached.atMs) < SLACK_MS) around.push(uncached);
    if (!around.some((one) => isSame(one, cached)))
      reader.fail('a wait ends with the answer of that moment', {
        cached,
        uncached,
        before,
        after,
      });
    const isTimeout = ({ sentAtMs, atMs }: Reading): boolean => atMs - sentAtMs >= this.#waitMs;
    const isNews = ({ status, body }: Reading): boolean =>
      status !== known.status || body !== known.body;
    if (isNews(uncached) && !isTimeout(uncached) && cached.atMs > uncached.atMs + SLACK_MS)
      reader.fail('a wait ends as soon as without a cache', { cached, uncached });
    const changed = references.find((one) => one.atMs <= promptUntilMs && isNews(one));
    if (changed !== undefined && known.status !== 403) {
      if (cached.atMs > changed.atMs + SLACK_MS)
        reader.fail('a change ends a wait at once', { cached, known, changed });
      return run.count(`waits: had to end at once, with ${cached.status}`);
    }
    if (known.status === 403) run.count('waits: refused from the start');
    else if (isTimeout(cached)) run.count('waits: timed out');
    else run.count(cached.text === known.text ? 'waits: ended without news' : 'waits: other news');
  }
}
