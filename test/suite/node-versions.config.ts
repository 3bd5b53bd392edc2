import { suite } from './suite.js';

/** The simulator relies on undocumented parts of Node, so these tests run on each major version. */
const include = [
  'packages/simulation/test/node-apis/*.test.ts',
  'packages/simulation/test/programs/*.test.ts',
];

export default suite([{ name: `Node ${process.versions.node}`, include }], { maxWorkers: 2 });
