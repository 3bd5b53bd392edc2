import { runProgram } from '@konsul/runtime/command-line';
import { escapeControls } from '@konsul/runtime/internal';
import { reasonOf } from '../errors.js';
import { backupCommand } from './backup-command.js';
import { CommandError, type Context, type Surroundings } from './context.js';
import { jobsCommand } from './jobs-command.js';
import { deleteCommand, getCommand, setCommand } from './key-commands.js';
import { listCommand, mapsCommand } from './list-commands.js';
import { serveCommand } from './serve/serve-command.js';
import { statusCommand } from './status-command.js';

/** Runs a command line. @returns the exit code. */
export function runCli(argv: readonly string[], surroundings: Surroundings): Promise<number> {
  return runProgram<Context>(argv, {
    name: 'konsul-cluster',
    commands: {
      serve: {
        synopsis: 'Runs a member that only holds the store',
        load: async () => serveCommand,
      },
      status: {
        synopsis: 'Shows the members, voters, progress and problems of a cluster',
        load: async () => statusCommand,
      },
      backup: {
        synopsis: 'Saves the replicated state to a file',
        load: async () => backupCommand,
      },
      maps: {
        synopsis: "Lists the store's maps and queues, with their sizes",
        load: async () => mapsCommand,
      },
      list: { synopsis: 'Lists the keys of a map', load: async () => listCommand },
      get: { synopsis: "Prints a key's value", load: async () => getCommand },
      set: { synopsis: 'Writes a key', load: async () => setCommand },
      delete: { synopsis: 'Deletes a key', load: async () => deleteCommand },
      jobs: {
        synopsis: 'Lists queues and jobs; retries, cancels, pauses and resumes',
        load: async () => jobsCommand,
      },
    },
    examples: [
      'konsul-cluster serve -name shop -peers store.internal -directory /data -probe 8080',
      'konsul-cluster status -name jobs -peers jobs.internal',
      'konsul-cluster status -name jobs -json',
      'konsul-cluster backup -name jobs -peers jobs.internal jobs.backup',
      'konsul-cluster list -name shop -prefix a users',
      'konsul-cluster set -name shop -json flags beta true',
      'konsul-cluster jobs -name shop',
      'konsul-cluster jobs -name shop list mails -state failed',
      'konsul-cluster jobs -name shop retry mails welcome-ann',
    ],
    areFlagsMixed: true,
    stdout: surroundings.stdout,
    stderr: surroundings.stderr,
    contextOf: (call) => ({ ...surroundings, ...call }),
    fail(problem) {
      throw new CommandError(problem);
    },
    // An uncaught error would end the process with 1, which is an answer of `status`.
    explain(error, command) {
      const lines = error instanceof CommandError ? error.lines : [reasonOf(error)];
      return `${command}: ${lines.map((line) => escapeControls(line)).join('\n  ')}\n`;
    },
  });
}
