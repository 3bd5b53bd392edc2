import {
  booleanFlags,
  type FlagSpec,
  listFlags,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import { agentFlags } from '../../config/agent-flags.js';
import type { ConfigSources } from '../../config/load-config.js';
import { refuseMore } from '../attempt.js';
import type { CliCommand, CommandContext } from '../command.js';
import { readFormat } from '../config-format.js';

const sourceFlags: readonly FlagSpec[] = [
  ...booleanFlags({ dev: 'Run a single server that keeps its state in memory, for development.' }),
  ...listFlags({
    'config-dir': 'Directory of configuration files, read in the order of their names.',
    'config-file': 'Configuration file; may be a directory.',
    hcl: 'Configuration as a string of HCL.',
  }),
  ...valueFlags({
    'config-format': 'Format of all files, whatever their names: json, hcl or yaml.',
  }),
];

/** `agent`. Source: Consul's command of that name. */
export const agentCommand: CliCommand = {
  usage: '[options]',
  help: 'Runs an agent until it is told to stop. To try Konsul, use -dev. For a datacenter of three servers, first run "konsul secure init" once, on one machine. Copy the server file that it writes to every server. Start each with -server, -bootstrap-expect=3, -data-dir, -security-file, its own address in -bind, and the others in -retry-join. Client agents get the client file.',
  flags: [
    ...sourceFlags,
    ...agentFlags.map(({ name, kind, help }) => ({ name, kind: flagKind(kind), help })),
  ],
  async run(context) {
    refuseMore(context.positionals, 0);
    // Catch SIGHUP during the start, which may take long. An uncaught SIGHUP would end the process,
    // and systemd would count that as a clean exit and not restart the agent. For the same reason,
    // this file imports little, and a server replaces its process before it loads the agent: no
    // signal can be caught while Node starts.
    let isReloadAsked = false;
    const noteReload = (): void => {
      isReloadAsked = true;
    };
    const cancel = context.host.onSignal(noteReload, { only: ['SIGHUP'], isDaemon: true });
    try {
      const sources = sourcesOf(context);
      await context.host.sizeServerHeap?.(async () => {
        const { namesServer } = await import('../../config/names-server.js');
        return !sources.isDev && (await namesServer(sources, context.host.configHost));
      });
      const { runAgent } = await import('./run-agent.js');
      return await runAgent(context, sources, () => isReloadAsked);
    } finally {
      cancel();
    }
  },
};

function flagKind(kind: (typeof agentFlags)[number]['kind']): FlagSpec['kind'] {
  if (kind === 'boolean') return 'boolean';
  return kind === 'list' || kind === 'pairs' ? 'list' : 'value';
}

function sourcesOf({ flags }: CommandContext): ConfigSources {
  const format = readFormat(flags.text('config-format'));
  return {
    paths: flags.inOrder('config-file', 'config-dir'),
    hcl: flags.list('hcl'),
    flags: flags.all(),
    isDev: flags.isOn('dev'),
    ...(format === undefined ? {} : { format }),
  };
}
