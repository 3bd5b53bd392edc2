// Runs the files that MUTATION_RUN lists, in that order and in one worker.
import { appendFileSync, readFileSync } from 'node:fs';
import { defineConfig, mergeConfig } from 'vitest/config';
import { BaseSequencer, type Reporter, type TestSpecification } from 'vitest/node';
import { packageTests } from '../../suite/package-tests.js';
import { rootDirectory } from '../../support/checkout.js';

interface Run {
  readonly tests: readonly string[];
  /** Gets a line of JSON for each file as it ends, so a run that is killed keeps its results. */
  readonly report: string;
  readonly testTimeout: number;
  readonly bail: number;
}

const run: Run = JSON.parse(readFileSync(process.env['MUTATION_RUN'] as string, 'utf8'));
const pathOf = (moduleId: string): string => moduleId.slice(rootDirectory.length);
const write = (line: object): void => appendFileSync(run.report, `${JSON.stringify(line)}\n`);

class GivenOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number => run.tests.indexOf(pathOf(moduleId));
    return [...files].sort((one, other) => rankOf(one) - rankOf(other));
  }
}

const reporter: Reporter = {
  onTestModuleEnd(file) {
    const [failed] = file.children.allTests('failed');
    const [error] = failed?.result().errors ?? file.errors();
    const failure = `${failed?.fullName ?? 'outside of a test'}: ${error?.message}`;
    write({
      test: pathOf(file.moduleId),
      durationMs: file.diagnostic().duration,
      ...file.meta(),
      ...(!file.ok() && { failure }),
    });
  },
  onTestRunEnd(_files, [error]) {
    if (error !== undefined) write({ failure: `an unhandled error: ${error.message}` });
  },
};

const config = packageTests('mutation');

export default mergeConfig(
  { ...config, test: { ...config.test, include: [...run.tests] } },
  defineConfig({
    root: rootDirectory,
    test: {
      setupFiles: [`${rootDirectory}test/mistakes/mutate/record-probes.ts`],
      // A mutation can make a loop allocate without end.
      execArgv: ['--max-old-space-size=1500'],
      maxWorkers: 1,
      bail: run.bail,
      testTimeout: run.testTimeout,
      hookTimeout: run.testTimeout,
      cache: false,
      update: 'none',
      sequence: { sequencer: GivenOrder },
      reporters: [reporter],
    },
  }),
);
