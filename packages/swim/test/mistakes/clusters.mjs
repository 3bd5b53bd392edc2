export const mistakes = [
  {
    name: 'a member off loopback starts without a label or a key',
    file: 'node/check-label.ts',
    text: "transport !== undefined || isLoopbackHost(bind?.host ?? '')",
    replacement: 'true',
    test: 'src/node/check-label.test.ts',
  },
  {
    name: 'a broadcast reaches only a few members of a large cluster',
    file: 'core/direct-broadcasts.ts',
    text: 'this.#isSmall() || this.#hasJustArrived(payload)',
    replacement: 'true',
    test: 'test/broadcast.test.ts',
  },
  {
    name: 'each member that passes a payload on sends it to all',
    file: 'core/direct-broadcasts.ts',
    text: 'this.#isSmall() || this.#hasJustArrived(payload)',
    replacement: 'this.#isSmall()',
    test: 'test/broadcast.test.ts',
  },
];
