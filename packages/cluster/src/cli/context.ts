import type { CommandCall, CommandProcess } from '@konsul/runtime/command-line';
import {
  type Clock,
  type Disk,
  escapeControls,
  type Network,
  type Rng,
} from '@konsul/runtime/internal';
import type { HostLookup } from '@konsul/swim';

/** The process and the machine under the command; tests replace them. */
export interface Surroundings extends CommandProcess {
  readonly clock: Clock;
  readonly disk: Disk;
  readonly lookup: HostLookup;
  readonly rng?: Rng | undefined;
  readonly isOutputTerminal: boolean;
  /** A simulated network, which carries no TLS. Default: the machine's. */
  readonly network?: Network | undefined;
}

/** One run of a command. */
export type Context = Surroundings & CommandCall;

/** The exit code when the command has not done its job. `status` keeps 1 for "there are problems". */
export const EXIT_FAILED = 2;

/** An expected failure. Each line may quote a peer, so it is escaped before it is printed. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  readonly lines: readonly string[];

  constructor(...lines: readonly string[]) {
    super(lines.join('\n'));
    this.lines = lines;
  }
}

/** JSON for a terminal. `JSON.stringify` alone leaves the controls from U+007F on as they are. */
export function jsonText(value: unknown): string {
  return escapeControls(JSON.stringify(value, undefined, 2), '\n');
}
