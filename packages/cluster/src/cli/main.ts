import { nodeDisk, systemClock } from '@konsul/runtime';
import { commandProcess } from '@konsul/runtime/command-line';
import { systemLookup } from '@konsul/swim/internal';
import { runCli } from './program.js';

/** Runs a command line in this process. @returns the exit code. */
export async function main(argv: readonly string[]): Promise<number> {
  // The clock's timers would let the process end while it waits for one of them.
  const hold = setInterval(() => undefined, 60_000);
  const machine = {
    clock: systemClock,
    disk: nodeDisk,
    lookup: systemLookup,
    isOutputTerminal: process.stdout.isTTY,
  };
  return runCli(argv, { ...commandProcess(), ...machine }).finally(() => clearInterval(hold));
}
