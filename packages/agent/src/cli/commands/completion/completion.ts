import type { CommandTree } from '@konsul/runtime/command-line';
import { refuseMore } from '../../attempt.js';
import type { CliCommand } from '../../command.js';
import { candidatesOf } from './candidates.js';
import { scripts } from './scripts.js';

type Shell = keyof typeof scripts;

const SETUP: Readonly<Record<Shell, string>> = {
  bash: 'add `eval "$(konsul completion bash)"` to ~/.bashrc',
  zsh: 'add `eval "$(konsul completion zsh)"` to ~/.zshrc, after compinit',
  fish: 'run `konsul completion fish > ~/.config/fish/completions/konsul.fish`',
};

/**
 * `completion SHELL`: prints a completion script. The script calls this command again, with
 * `-words` and the command line to complete.
 */
export function completion(shell: Shell, commands: CommandTree<never>): CliCommand {
  return {
    usage: '',
    help: `Prints a script with which ${shell} completes commands and flags. To use it, ${SETUP[shell]}. The program konsul must be on the PATH; an alias is not enough.`,
    flags: [
      { name: 'words', kind: 'boolean', help: 'Complete the last argument.', isHidden: true },
    ],
    async run({ flags, positionals, host, say }) {
      if (flags.isOn('words')) {
        for (const candidate of await candidatesOf(commands, positionals))
          say(candidate.join('\t'));
        return 0;
      }
      refuseMore(positionals, 0);
      host.stdout(scripts[shell]);
      return 0;
    },
  };
}
