export const mistakes = [
  {
    name: 'the next wave opens without a report from the end of the hold',
    file: 'features/governance/rollouts/wave-core.ts',
    text: 'return isProven && ',
    replacement: 'return ',
    test: 'test/safety/rollouts.test.ts',
  },
  {
    name: 'a wave opens although a new leader has not watched the whole hold',
    file: 'features/governance/rollouts/wave-core.ts',
    text: ' && watchedForMs - suspectForMs >= holdMs',
    replacement: '',
    test: 'test/safety/rollouts.test.ts',
  },
  {
    name: 'a datacenter that is cut off keeps the new values',
    file: 'features/governance/rollouts/watchdog-core.ts',
    text: 'nowMs - lagMs',
    replacement: 'nowMs',
    test: 'src/features/governance/rollouts/watchdog-core.test.ts',
  },
];
