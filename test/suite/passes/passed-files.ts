import { writeFileSync } from 'node:fs';
import { relative, sep } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Reporter, TestModule, TestSpecification, Vitest } from 'vitest/node';
import { rootDirectory } from '../../support/checkout.js';
import { ProgramsFirst } from '../programs-first.js';
import { isGitCheckout, lastBuildMs, readCheckout } from './checkout-state.js';
import { Inputs } from './inputs.js';
import { PassStore } from './pass-store.js';

type TestFile = TestModule | TestSpecification;

const pathOf = ({ moduleId }: TestFile) => relative(rootDirectory, moduleId).replaceAll(sep, '/');
const nameOf = (file: TestFile) => `${file.project.name} ${pathOf(file)}`;

/** Remembers the test files that pass, and leaves them out of a run with SKIP_PASSED=1. */
export class PassedFiles implements Reporter {
  readonly #store = new PassStore();
  readonly #builtAtMs = lastBuildMs();
  readonly #files = isGitCheckout ? readCheckout(this.#builtAtMs) : new Map();
  readonly #inputs = new Inputs(this.#files);
  #skippedCount = 0;

  get skippedCount(): number {
    return this.#skippedCount;
  }

  /** Vitest lets only its sequencer leave out files. */
  sequencer(): typeof ProgramsFirst {
    const select = this.#select.bind(this);
    return class extends ProgramsFirst {
      override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
        return super.sort(select(files, this.ctx));
      }
    };
  }

  #select(files: TestSpecification[], { config, logger }: Vitest): TestSpecification[] {
    if (!this.#store.skips) return files;
    if (config.coverage.enabled || config.watch) {
      process.stdout.write('SKIP_PASSED has no effect with coverage or in watch mode\n');
      return files;
    }
    const skipped = files.filter((file) =>
      this.#store.canSkip(nameOf(file), this.#inputs.ofTest(pathOf(file))),
    );
    this.#skippedCount = skipped.length;
    const report = process.env['TEST_REPORT'];
    if (report)
      writeFileSync(`${report}.skipped`, skipped.map((file) => `${pathOf(file)}\n`).join(''));
    const count = `${this.#skippedCount} of ${files.length}`;
    process.stdout.write(`Skipping ${count} test files, which have passed with the same inputs\n`);
    // A filter that matches no file must still fail.
    if (this.#skippedCount > 0) {
      config.passWithNoTests = true;
      logger.printNoTestFound = () => undefined;
    }
    return files.filter((file) => !skipped.includes(file));
  }

  onTestModuleEnd(module: TestModule): void {
    if (!module.ok()) this.#store.forget(nameOf(module));
  }

  onTestRunEnd(modules: readonly TestModule[], errors: readonly unknown[], reason: string): void {
    // An unhandled error may come from any file of its worker.
    if (errors.length > 0) for (const module of modules) this.#store.forget(nameOf(module));
    else if (reason !== 'interrupted' && isGitCheckout)
      this.#remember(modules.filter(hasPassedWhole));
  }

  #remember(modules: readonly TestModule[]): void {
    const files = readCheckout(this.#builtAtMs, this.#files);
    const later = isDeepStrictEqual(files, this.#files) ? undefined : new Inputs(files);
    for (const module of modules) {
      const path = pathOf(module);
      const inputs = this.#inputs.ofTest(path);
      const isUnchanged = later === undefined || later.ofTest(path) === inputs;
      if (files.has(path) && isUnchanged) this.#store.remember(nameOf(module), inputs);
    }
  }
}

/** A filter, or a program that is missing today, may have skipped a test that would fail. */
function hasPassedWhole(module: TestModule): boolean {
  const tests = [...module.children.allTests()];
  return (
    module.state() === 'passed' &&
    tests.every((test) => test.result().state === 'passed' && !test.diagnostic()?.flaky)
  );
}
