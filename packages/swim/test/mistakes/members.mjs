export const mistakes = [
  {
    name: 'a member that has left returns from an address outside the allowed networks',
    file: 'core/alive-rule.ts',
    text: 'heard;\n  if (!context.filter.allows(message.address)) {',
    replacement: 'heard;\n  if (false) {',
    test: 'test/rules.test.ts',
  },
  {
    name: 'a veto that throws admits the member',
    file: 'node/host-delegate.ts',
    text: 'rule === vetoRule ?',
    replacement: 'false ?',
    test: 'test/delegate-faults.test.ts',
  },
];
