import { SLOW_TESTS } from './slow-tests.js';
import { suite } from './suite.js';

/** The simulator relies on undocumented parts of Node, so these tests run on each major version. */
const include = [
  'packages/simulation/test/node-apis/*.test.ts',
  'packages/simulation/test/programs/*.test.ts',
];

/** The stage `slow` runs these on Node 24. */
const exclude = process.version.startsWith('v24.') ? SLOW_TESTS : [];

export default suite([{ name: `Node ${process.versions.node}`, include, exclude }], {
  maxWorkers: 2,
});
