import type { Reporter, TestSpecification } from 'vitest/node';

const INTERVAL_MS = 15_000;

/** Prints a line now and then when the output is redirected, where Vitest shows no progress. */
export class Progress implements Reporter {
  readonly #skippedCount: () => number;
  #doneCount = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(skippedCount: () => number) {
    this.#skippedCount = skippedCount;
  }

  onTestRunStart(files: readonly TestSpecification[]): void {
    if (process.stdout.isTTY && !process.env['CI']) return;
    const startMs = performance.now();
    this.#timer = setInterval(() => {
      const seconds = Math.round((performance.now() - startMs) / 1000);
      const dueCount = files.length - this.#skippedCount();
      process.stdout.write(`${this.#doneCount} of ${dueCount} files after ${seconds} s\n`);
    }, INTERVAL_MS).unref();
  }

  onTestModuleEnd(): void {
    this.#doneCount += 1;
  }

  onTestRunEnd(): void {
    clearInterval(this.#timer);
  }
}
