import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { refuseMore } from '../attempt.js';
import type { CliCommand } from '../command.js';

/** `demo`: not a command of Consul. */
export const demo: CliCommand = {
  usage: '[options]',
  help: 'Starts two datacenters and a witness on this machine, and shows step by step how they survive the loss of their primary, roll back a bad change, find a service by one name, explain a fault and mirror keys across a cut link. With -model, it demonstrates that network topology instead.',
  flags: [
    ...booleanFlags({
      once: 'Exit after the walkthrough; the exit code says whether every step succeeded.',
    }),
    ...valueFlags({
      model: 'The network model to show: lan, segments, wan, areas or hub.',
      address:
        'One address for all agents; each agent gets its own ports, starting at 9300. Default: 127.0.1.1 and following, with the usual ports, if the machine has these addresses; otherwise 127.0.0.1.',
    }),
  ],
  async run({ host, flags, positionals, runCommandLine }) {
    refuseMore(positionals, 0);
    const [{ runDemo }, { chooseModel }, { Screen }, { describeProgram }] = await Promise.all([
      import('./demo/run-demo.js'),
      import('./demo/models.js'),
      import('./demo/screen.js'),
      import('./demo/closing.js'),
    ]);
    const model = chooseModel(flags.text('model'));
    const screen = new Screen({ write: host.stdout, isTerminal: process.stdout.isTTY === true });
    const program = describeProgram(process.argv[1] ?? 'konsul', process.cwd());
    const isOnce = flags.isOn('once');
    const address = flags.text('address');
    return runDemo({ host, screen, model, program, runCommandLine, isOnce, address });
  },
};
