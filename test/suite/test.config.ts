import { suite, TEST_FOLDERS, TESTS_OF_OTHER_STAGES, testsIn } from './suite.js';

/** These tests force many garbage collections or start many processes, which is slow in a large worker. */
const apart = [
  'test/project/command-blocks.test.ts',
  'packages/*/test/wire-fuzz.test.ts',
  'test/support/fuzz-campaign.test.ts',
];

const groups = [
  {
    name: 'all',
    include: testsIn(TEST_FOLDERS),
    exclude: [...apart, ...TESTS_OF_OTHER_STAGES],
  },
  { name: 'small heaps', include: apart },
];

export default suite(groups, { maxWorkers: 3 });
