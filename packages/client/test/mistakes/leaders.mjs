export const mistakes = [
  {
    name: 'a former leader writes',
    file: 'client.ts',
    text: ', ...fencesOf(name, options)',
    replacement: '',
    test: 'test/leader-writes.test.ts',
  },
  {
    name: "the term's signal aborts a last write",
    file: 'recipes/lead.ts',
    text: 'withFencedWrites(lock.signal,',
    replacement: 'withFencedWrites(signal,',
    test: 'test/leader-writes.test.ts',
  },
  {
    name: 'the release aborts a write that outlasts the work',
    file: 'recipes/leader-writes.ts',
    text: "lock.removeEventListener('abort', onLoss);",
    replacement: '',
    test: 'test/leader-writes.test.ts',
  },
  {
    name: 'a former leader cannot release its other locks',
    file: 'recipes/leader-writes.ts',
    text: ' && queue === undefined',
    replacement: '',
    test: 'test/leader-writes.test.ts',
  },
];
