import { defineConfig } from 'vitest/config';
import { ProgramsFirst } from './tools/programs-first.js';
import { useTemporaryFolder } from './tools/temporary-folder.mjs';

useTemporaryFolder();

export default defineConfig({
  test: {
    projects: ['packages/*', 'test-support', 'tools', 'examples', 'interop', 'experiments', 'ui'],
    passWithNoTests: true,
    // The reference machine has two cores. Tests that mostly wait get more workers:
    // `tools/package-tests.ts`.
    maxWorkers: 2,
    sequence: { sequencer: ProgramsFirst },
    coverage: {
      provider: 'v8',
      include: ['packages/*/src/**/*.ts'],
      exclude: ['**/gen/**', '**/*.test.ts'],
    },
  },
});
