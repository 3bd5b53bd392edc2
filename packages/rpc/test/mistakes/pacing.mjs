export const mistakes = [
  {
    name: 'a paced body is not copied, so a reused buffer changes it on its way',
    file: 'core/transfer/piece-sender.ts',
    text: 'body: new Uint8Array(body)',
    replacement: 'body',
    test: 'test/thin-links.test.ts',
  },
  {
    name: 'a late receipt holds the next piece for long',
    file: 'core/transfer/send-window.ts',
    text: 'Math.min(gapMs, GAP_MS_MAX)',
    replacement: 'gapMs',
    test: 'src/core/transfer/send-window.property.test.ts',
  },
];
