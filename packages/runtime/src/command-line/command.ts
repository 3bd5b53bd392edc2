import type { FlagSpec } from './flag-spec.js';
import type { FlagValues } from './flag-values.js';

/** The arguments of a command, and its two outputs. */
export interface CommandCall {
  readonly flags: FlagValues;
  readonly positionals: readonly string[];
  /** Prints a line to standard output. */
  readonly say: (line: string) => void;
  /** Prints a line to standard error. */
  readonly complain: (line: string) => void;
}

/** One command of a program. */
export interface Command<Context> {
  /** The usage text after the command's name, for example `[options] KEY [VALUE]`. */
  readonly usage: string;
  /** The description in the command's help, one sentence or more. */
  readonly help: string;
  readonly flags: readonly FlagSpec[];
  /**
   * Position (from 0) of an argument that may begin with a dash without being a flag. Only needed
   * if flags may stand between the arguments.
   */
  readonly dataAt?: number;
  /** Position (from 0) of the first argument that belongs to a program that this command runs. */
  readonly programAt?: number;
  /** The exit code after an error, for a command whose answer "no" has the code 1. Default 1. */
  readonly errorCode?: number;
  /** Runs the command. @returns the exit code. */
  run(context: Context): Promise<number>;
}

/** A command, whose module is loaded when it is called, or a group of commands. */
export type CommandNode<Context> =
  | { readonly synopsis: string; readonly load: () => Promise<Command<Context>> }
  | { readonly synopsis: string; readonly children: CommandTree<Context> };

/** Commands by name. */
export type CommandTree<Context> = Readonly<Record<string, CommandNode<Context>>>;
