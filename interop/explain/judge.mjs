// Asks `konsul explain`, and counts the causes that it names.
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { ownCheckout } from '../releases/agent-process.mjs';

const PROGRAM = join(ownCheckout, 'packages/agent/bin/konsul.mjs');
const ANSWER_MS_MAX = 10_000;

/** @returns the causes that the command named, its whole output, and the time it took. */
function explain(words) {
  return new Promise((resolve) => {
    const startedAtMs = performance.now();
    const call = [PROGRAM, 'explain', '-format=json', ...words];
    execFile(process.execPath, call, { timeout: 30_000 }, (_, stdout, stderr) => {
      const tookMs = performance.now() - startedAtMs;
      try {
        const { Causes } = JSON.parse(stdout);
        resolve({ causes: Causes, tookMs, text: stdout });
      } catch {
        resolve({ causes: [], tookMs, text: `${stdout}${stderr}` });
      }
    });
  });
}

/** Checks that `konsul explain` names the right cause for each injected fault. */
export class Judge {
  #results = [];
  #failures = [];

  /**
   * Runs the faults of one test cluster. An error in the run counts as a fault that was not
   * explained.
   */
  async inWorld(name, run) {
    try {
      await run();
    } catch (error) {
      this.#note(`${name} could not be tested`, { isNamed: false, text: error.stack });
    }
  }

  /**
   * Asks an agent to explain a name. The first cause must be the expected one and must come with a
   * remedy.
   *
   * @param expected - the name of the cause, or undefined if no cause is expected.
   */
  async expect(fault, expected, { at, name = '', flags = [] }) {
    const { causes, tookMs, text } = await explain([`-http-addr=${at}`, ...flags, name]);
    const [first] = causes;
    const isNamed = first?.Cause === expected && (expected === undefined || first.Cure !== '');
    const isInTime = tookMs < ANSWER_MS_MAX;
    this.#note(fault, { isNamed: isNamed && isInTime, tookMs, first, expected, text });
  }

  #note(fault, result) {
    this.#results.push(result);
    const { isNamed, tookMs = 0, first, expected, text } = result;
    const seconds = (tookMs / 1000).toFixed(1).padStart(4);
    console.log(
      `${isNamed ? 'named ' : 'MISSED'} ${seconds} s  ${fault}: ${first?.Text ?? 'no cause'}`,
    );
    if (isNamed) return;
    this.#failures.push(fault);
    console.log(`       expected ${expected ?? 'no cause'}, got ${text}`);
  }

  /** Prints the result. @returns whether the cause of every fault was named in time. */
  summary() {
    const named = this.#results.filter(({ isNamed }) => isNamed);
    const slowest = Math.max(0, ...this.#results.map(({ tookMs = 0 }) => tookMs));
    const times = `the slowest answer took ${(slowest / 1000).toFixed(1)} s`;
    console.log(`${named.length} of ${this.#results.length} faults named; ${times}`);
    return this.#failures.length === 0;
  }
}
