import { fileURLToPath } from 'node:url';
import { defineConfig, type ViteUserConfig } from 'vitest/config';
import { WAIT_MS } from '../support/wait-limit.js';
import { COMPILED_PATH, compiledSources, sourceAliases } from './compiled-sources.js';

/** The settings in which packages' tests differ. */
export interface PackageTestsOptions {
  /** True when the tests mostly wait for agents to find each other, and use little CPU time. */
  readonly mostlyWait?: boolean;
}

/**
 * Number of workers for tests that mostly wait. Each uses about half a core, so four keep two cores
 * busy while agents still answer in time.
 */
const WAITING_WORKERS = 4;

/**
 * Tests make much garbage, and run much code for a short time. So a large young generation saves CPU
 * time, and so does an optimizing compiler that inlines less.
 */
const V8_FLAGS = [
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--single-threaded-gc',
  '--max-inlined-bytecode-size-cumulative=200',
];

/** The test configuration of every package. */
export function packageTests(name: string, options: PackageTestsOptions = {}): ViteUserConfig {
  const setupFiles = [
    './property-seed.ts',
    './check-warnings.ts',
    './ignore-memory-limit.ts',
    '../support/ignore-stalls.ts',
  ];
  if (process.env['TEST_COSTS']) setupFiles.push('./cost-meter.ts');
  return defineConfig({
    plugins: [compiledSources()],
    resolve: { alias: sourceAliases },
    test: {
      name,
      include: ['src/**/*.test.ts', 'test/**/*.test.ts', '*.test.ts'],
      // Test files share loaded modules, since loading takes most of the time. No package keeps
      // state in its modules that could disturb another test.
      isolate: false,
      // A cached test would import the compiled sources of an earlier run, without a planted mistake.
      fsModuleCache: false,
      execArgv: V8_FLAGS,
      server: { deps: { external: [COMPILED_PATH] } },
      // Vitest requires a separate group for a different number of workers; groups run one after
      // the other.
      ...(options.mostlyWait && { maxWorkers: WAITING_WORKERS, sequence: { groupOrder: 1 } }),
      setupFiles: setupFiles.map((path) => fileURLToPath(new URL(path, import.meta.url))),
      // No test should come near this limit, even on a very busy machine. It only ends a test that
      // hangs.
      testTimeout: 300_000,
      hookTimeout: 300_000,
      expect: { poll: { timeout: WAIT_MS } },
    },
  });
}
