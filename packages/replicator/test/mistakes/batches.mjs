const file = 'core/batching.ts';
const test = 'test/safety/batches.test.ts';

export const mistakes = [
  {
    name: 'only one secondary gets a write at once',
    text: 'UNBATCHED_COUNT = 2',
    replacement: 'UNBATCHED_COUNT = 1',
  },
  {
    name: 'a silent secondary counts as one that gets each write',
    text: 'nowMs + NEXT_PULL_MS',
    replacement: 'Number.POSITIVE_INFINITY',
  },
  {
    name: 'a secondary that stays behind counts as one that gets each write',
    text: 'if (this.#isInSync(pull)) this',
    replacement: 'if (true) this',
  },
  {
    name: 'a voter is batched',
    text: ' || pull.voterId !== undefined',
    replacement: '',
  },
  {
    name: 'an urgent key is batched',
    text: ' || mayBatch?.(key) !== true',
    replacement: '',
  },
  {
    name: 'a batch grows without a limit',
    text: 'if (isFull || ',
    replacement: 'if (',
  },
  {
    name: 'a durable write waits for the batch',
    text: 'if (!hasElections(this.#parts.state.record))',
    replacement: 'if (false)',
  },
  {
    name: 'a write after a pause waits for a batch',
    text: ' && nowMs < before.atMs + BATCH_MS',
    replacement: '',
  },
  {
    name: 'the last batch waits for another event',
    file: 'core/replicator-core.ts',
    text: 'this.#settler, this.#batching,',
    replacement: 'this.#settler,',
  },
].map((mistake) => ({ file, test, ...mistake }));
