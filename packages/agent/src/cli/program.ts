import { runProgram } from '@konsul/runtime/command-line';
import { AgentError, isAgentError } from '../errors.js';
import type { CliHost, CommandContext } from './command.js';
import { commandTree } from './command-tree.js';
import { consulCommands } from './consul-commands.js';
import { CommandClient } from './http-client.js';

/**
 * Runs a command line.
 *
 * @param argv - the arguments, without program and script.
 * @returns the exit code. Wrong arguments and errors of an agent result in a non-zero exit code,
 * not in a rejection.
 */
export function runCli(argv: readonly string[], host: CliHost): Promise<number> {
  return runProgram<CommandContext>(argv, {
    name: 'konsul',
    commands: commandTree,
    foreignCommands: consulCommands,
    areFlagsMixed: true,
    stdout: host.stdout,
    stderr: host.stderr,
    contextOf: (call) => {
      return { ...call, host, client: new CommandClient(call.flags, host), runCommandLine: runCli };
    },
    fail: (problem) => {
      throw new AgentError('INVALID_USAGE', problem);
    },
    explain,
  });
}

/**
 * Returns the text to print for an error, or undefined for an unexpected error. A usage error also
 * names the command that shows the help: printing the whole help would push the reason off the
 * screen.
 */
function explain(error: unknown, command: string): string | undefined {
  // Print the system's message for an unreadable file, since it contains the file's name.
  if (error instanceof Error && 'syscall' in error && 'path' in error) return `${error.message}\n`;
  // Print the system's message for a port that is in use, since it contains the port.
  if (error instanceof Error && 'syscall' in error && 'port' in error) return `${error.message}\n`;
  // Errors of the libraries begin with their code in brackets. Remove it.
  if (error instanceof Error && /^(Api|Discovery|Mesh)Error$/.test(error.name)) {
    return `${error.message.replace(/^\[\w+\] /, '')}\n`;
  }
  if (!isAgentError(error)) return undefined;
  const isUsage = error.code === 'INVALID_USAGE';
  return isUsage ? `${error.detail}\n\nFor help: ${command} -help\n` : `${error.detail}\n`;
}
