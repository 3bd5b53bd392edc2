import { OutputTail } from '../../outgoing/program-output.js';
import { runToEnd } from '../../outgoing/run-to-end.js';
import { type Probe, programOutput, programStatus } from '../../probes/probe.js';

/**
 * Runs a program: passing if it exits with 0, warning with 1, critical with anything else or after
 * a signal. After the time limit, the program is killed with all its child processes; on Windows
 * only the program itself is killed.
 *
 * @param command - the program and its arguments; it runs without a shell.
 */
export function createScriptProbe(command: readonly string[], outputBytesMax: number): Probe {
  return async (signal) => {
    const output = new OutputTail(outputBytesMax);
    const exitCode = await runToEnd(command, { signal, output });
    return { status: programStatus(exitCode), output: programOutput(output, outputBytesMax) };
  };
}
