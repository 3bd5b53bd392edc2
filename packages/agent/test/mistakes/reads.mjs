export const mistakes = [
  {
    name: 'a follower without a leader answers a default read',
    file: 'request/default-reads.ts',
    text: "currency !== 'current') await",
    replacement: "currency === 'behind') await",
    test: 'test/safety/reads.test.ts',
  },
  {
    name: 'a leader shows an older state than its followers',
    file: 'request/default-reads.ts',
    text: '!hasUnappliedEntries(role)',
    replacement: 'true',
    test: 'test/safety/reads.test.ts',
  },
  {
    name: "a former leader's answer makes a follower current",
    file: 'request/read-index.ts',
    text: ' || committed.term === 0',
    replacement: '',
    test: 'test/safety/reads.test.ts',
  },
  {
    name: 'a state of unknown age counts as current after a crash',
    file: 'cluster/leader-contact.ts',
    text: '? UNKNOWN_AGE_MS : undefined',
    replacement: '? 0 : undefined',
    test: 'test/safety/restarted-server.test.ts',
  },
  {
    name: 'the stored time of a contact counts for a state that has lost entries',
    file: 'cluster/leader-contact.ts',
    text: 'one.appliedIndex <= appliedIndex',
    replacement: 'true',
    test: 'src/cluster/leader-contact.test.ts',
  },
];
