import type { CommandTree } from '@konsul/runtime/command-line';
import type { CommandContext } from '../../command.js';

/** The commands below `sync`. */
export const syncCommands: CommandTree<CommandContext> = {
  kubernetes: {
    synopsis: 'Keeps the catalog equal to the Services of a Kubernetes cluster',
    load: async () => (await import('./kubernetes.js')).syncKubernetes,
  },
};
