export const mistakes = [
  {
    name: 'a change of keys that a member has missed resolves',
    file: 'node/key-manager.ts',
    text: ' && tally.silentMembers.size === 0',
    replacement: '',
    test: 'test/key-rotation.test.ts',
  },
  {
    name: 'a member that saves no keys changes them',
    file: 'node/serf-host.ts',
    text: 'onKeyringChange !== undefined',
    replacement: 'true',
    test: 'test/key-rotation.test.ts',
  },
  {
    name: 'a change of keys resolves although a member has failed',
    file: 'node/key-manager.ts',
    text: ' && failed.length === 0',
    replacement: '',
    test: 'test/key-rotation.test.ts',
  },
];
