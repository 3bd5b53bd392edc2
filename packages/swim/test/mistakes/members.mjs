export const mistakes = [
  {
    name: 'a member that has left returns from an address outside the allowed networks',
    file: 'core/alive-rule.ts',
    text: 'heard;\n  if (!context.filter.allows(message.address)) {',
    replacement: 'heard;\n  if (false) {',
    test: 'test/rules.test.ts',
  },
];
