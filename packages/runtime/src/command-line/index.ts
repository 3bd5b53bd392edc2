// Helpers for command-line programs. They parse flags in Go's style, run commands and print their
// help, format tables, listen to process signals, and generate random encryption keys.
export type { Command, CommandCall, CommandNode, CommandTree } from './command.js';
export type { FlagSpec } from './flag-spec.js';
export { booleanFlags, listFlags, valueFlags } from './flag-spec.js';
export type { GivenFlag } from './flag-values.js';
export { FlagValues } from './flag-values.js';
export { formatTable } from './format-table.js';
export type { CommandGroup } from './help.js';
export { examplesOf } from './help.js';
export type { ParsedArguments } from './parse-arguments.js';
export { parseArguments } from './parse-arguments.js';
export type { CommandProcess, ProcessSignal, SignalOptions } from './process.js';
export { commandProcess } from './process.js';
export type { Program } from './program.js';
export { runProgram } from './program.js';
export { randomKey } from './random-key.js';
