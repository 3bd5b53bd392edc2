import { suggestion } from '../core/nearest-word.js';
import type { Command, CommandCall, CommandTree } from './command.js';
import { FlagValues } from './flag-values.js';
import { type CommandGroup, commandHelp, groupedHelp, treeHelp } from './help.js';
import { parseArguments } from './parse-arguments.js';

/** A program with several commands. */
export interface Program<Context> {
  /** The name as users type it. */
  readonly name: string;
  /** The program's commands. If one of them is `version`, the flags `-v` and `--version` run it. */
  readonly commands: CommandTree<Context>;
  /** The sections of the program's help. Default: one list of all commands, by the alphabet. */
  readonly groups?: readonly CommandGroup[];
  /** Whole command lines, with the program's name. The help of a command shows those that call it. */
  readonly examples?: readonly string[];
  /**
   * Commands that users know from another program but that this one lacks, such as `kv watch`. Each
   * name maps to a text that says why the command is missing, or what to use instead.
   */
  readonly foreignCommands?: Readonly<Record<string, string>>;
  /** Whether flags may also follow other arguments. Default false. */
  readonly areFlagsMixed?: boolean;
  readonly stdout: (text: string) => void;
  readonly stderr: (text: string) => void;
  /**
   * Makes the context for a command. An error thrown here is handled like an error of the command.
   */
  readonly contextOf: (call: CommandCall) => Context | Promise<Context>;
  /** Throws the program's own error for wrong flags, with the given text. */
  readonly fail: (problem: string) => never;
  /**
   * Returns the text to print for an error before the program exits. Returns undefined
   * for a bug, whose error is then rethrown.
   *
   * @param command - the full name of the command, for example `konsul kv put`.
   */
  readonly explain: (error: unknown, command: string) => string | undefined;
}

const HELP = /^(help|--?h(elp)?)$/;

/** The exit code for an unknown command: 127, as in a shell. An unknown subcommand exits with 1. */
const EXIT_UNKNOWN_COMMAND = 127;
const EXIT_UNKNOWN_SUBCOMMAND = 1;
const EXIT_FOREIGN_COMMAND = 1;

/**
 * Runs a command line: finds the command, reads its flags and runs it. Shows help for `help COMMAND`, `-help
 * COMMAND`, and `-h` or `-help` anywhere.
 *
 * @param argv - the words without interpreter and script.
 * @returns the exit code: 127 for an unknown command, 1 for an unknown command of a group or a command that
 * only another program has.
 */
export async function runProgram<Context>(
  argv: readonly string[],
  program: Program<Context>,
): Promise<number> {
  const [first = '', ...others] = argv;
  if (/^--?(v|version)$/.test(first) && Object.hasOwn(program.commands, 'version')) {
    return runProgram(['version', ...others], program);
  }
  const isHelpAsked = HELP.test(first);
  const words = isHelpAsked ? others : argv;
  let name = program.name;
  let tree = program.commands;
  for (const [index, word] of words.entries()) {
    const node = Object.hasOwn(tree, word) ? tree[word] : undefined;
    if (node === undefined) {
      const foreign = foreignCommand(program, words.slice(0, index + 1).join(' '));
      if (foreign === undefined) return endWithoutCommand(program, { name, tree, word });
      program.stderr(foreign);
      return EXIT_FOREIGN_COMMAND;
    }
    name += ` ${word}`;
    if ('load' in node) {
      const rest = isHelpAsked ? ['-help'] : words.slice(index + 1);
      return runCommand(program, await node.load(), { name, argv: rest });
    }
    tree = node.children;
  }
  return endWithoutCommand(program, { name, tree, word: isHelpAsked ? 'help' : undefined });
}

/**
 * The error text for a command that only another program has; undefined if `foreignCommands` does
 * not list it.
 */
function foreignCommand(
  { name, foreignCommands = {} }: Pick<Program<never>, 'name' | 'foreignCommands'>,
  words: string,
): string | undefined {
  if (!Object.hasOwn(foreignCommands, words)) return undefined;
  return `${name} has no command "${words}": ${foreignCommands[words]}\n`;
}

/**
 * The point at which the arguments match no command: the full name so far, its commands, and the
 * unknown word, if there is one.
 */
interface DeadEnd {
  readonly name: string;
  readonly tree: CommandTree<never>;
  readonly word: string | undefined;
}

function endWithoutCommand(
  program: Pick<Program<never>, 'name' | 'groups' | 'examples' | 'stdout' | 'stderr'>,
  { name, tree, word }: DeadEnd,
): number {
  const { groups, examples = [], stdout, stderr } = program;
  const isTop = name === program.name;
  const help = isTop && groups ? groupedHelp(name, tree, groups) : treeHelp(name, tree, examples);
  if (word !== undefined && HELP.test(word)) {
    stdout(help);
    return 0;
  }
  stderr(word === undefined ? help : unknownCommand(name, tree, word));
  return isTop ? EXIT_UNKNOWN_COMMAND : EXIT_UNKNOWN_SUBCOMMAND;
}

/**
 * Builds the error for an unknown command. It only says how to get the help, since printing the
 * whole help would push the error off the screen.
 */
function unknownCommand(name: string, tree: CommandTree<never>, word: string): string {
  const hint = suggestion(word, Object.keys(tree), (known) => `"${known}"`);
  return `"${word}" is not a command of ${name}${hint}\n\nFor the list of commands: ${name} -help\n`;
}

async function runCommand<Context>(
  program: Program<Context>,
  command: Command<Context>,
  { name, argv }: { readonly name: string; readonly argv: readonly string[] },
): Promise<number> {
  const { stdout, stderr } = program;
  try {
    const { areFlagsMixed = false } = program;
    const { values, given, positionals, isHelpAsked } = parseArguments(
      argv,
      command.flags,
      program.fail,
      { areFlagsMixed, dataAt: command.dataAt, programAt: command.programAt },
    );
    if (isHelpAsked) {
      stdout(commandHelp(name, command, program.examples ?? []));
      return 0;
    }
    const call: CommandCall = {
      flags: new FlagValues(values, given),
      positionals,
      say: (line) => stdout(`${line}\n`),
      complain: (line) => stderr(`${line}\n`),
    };
    return await command.run(await program.contextOf(call));
  } catch (error) {
    const text = program.explain(error, name);
    if (text === undefined) throw error;
    stderr(text);
    return command.errorCode ?? 1;
  }
}
