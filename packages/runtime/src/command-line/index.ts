// For command-line programs: parses flags in Go's style, runs commands and prints their help, and
// listens to the signals of the process.
export type { Command, CommandCall, CommandNode, CommandTree } from './command.js';
export type { FlagSpec } from './flag-spec.js';
export type { GivenFlag } from './flag-values.js';
export { FlagValues } from './flag-values.js';
export type { CommandGroup } from './help.js';
export type { ParsedArguments } from './parse-arguments.js';
export { parseArguments } from './parse-arguments.js';
export type { CommandProcess, ProcessSignal, SignalOptions } from './process.js';
export { commandProcess } from './process.js';
export type { Program } from './program.js';
export { runProgram } from './program.js';
