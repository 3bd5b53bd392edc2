import { randomKey } from '@konsul/runtime/command-line/internal';
import { requireWords } from '../attempt.js';
import type { CliCommand } from '../command.js';

/** The command `keygen`. Source: Serf's command of the same name. */
export const keygen: CliCommand = {
  usage: '',
  help: 'Makes a new key for encrypted gossip.',
  flags: [],
  async run({ host, positionals, say }) {
    requireWords(positionals, { min: 0, max: 0, complaint: 'This command takes no arguments.' });
    say(randomKey(host.rng));
    return 0;
  },
};
