export const mistakes = [
  {
    name: 'a paced body is not copied, so a reused buffer changes it on its way',
    file: 'core/transfer/piece-sender.ts',
    text: 'body: new Uint8Array(body)',
    replacement: 'body',
    test: 'test/thin-links.test.ts',
  },
];
