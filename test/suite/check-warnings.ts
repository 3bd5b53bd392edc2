// A setup file of Vitest: a warning of Konsul fails the test, unless the test calls `expectWarning`.
import { afterAll, beforeEach } from 'vitest';
import { forgetWarnings } from '../../packages/runtime/src/warn-once.js';
import { checkWarnings, noteWarning } from '../support/warnings.js';

const OWN_TYPES = ['KonsulWarning', 'ContractWarning'];
/** A majority would carry on without a Raft server that stops, so a test might not notice. */
const STOPPED = /^konsul error: the node stopped because of an error/;
const { emitWarning } = process;

process.emitWarning = (warning: string | Error, ...rest: unknown[]): void => {
  const options = rest[0] as string | { type?: string } | undefined;
  const type = typeof options === 'string' ? options : options?.type;
  if (OWN_TYPES.includes(type ?? '')) noteWarning(String(warning));
  else Reflect.apply(emitWarning, process, [warning, ...rest]);
};

// Most tests cause faults on purpose, and pass no logger. `loggedLines` gets these lines.
// The filter stays, since a test's members may still log while they stop.
if (console.error.name !== 'printOthers') {
  const { error: print } = console;
  console.error = function printOthers(...values: unknown[]): void {
    const line = String(values[1]);
    if (STOPPED.test(line)) process.emitWarning(line, 'KonsulWarning');
    else if (!/^konsul (warn|error): /.test(line)) print(...values);
  };
}

function check(): void {
  // Otherwise the order of the tests would decide which of them gets a warning.
  forgetWarnings();
  checkWarnings();
}

// These callbacks run in reverse order, so this one runs after those of the test.
beforeEach(({ onTestFinished }) => onTestFinished(check));

afterAll(() => {
  process.emitWarning = emitWarning;
  check();
});
