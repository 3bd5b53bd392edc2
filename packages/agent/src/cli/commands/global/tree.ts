import type { CommandTree } from '@konsul/runtime/command-line';
import type { CommandContext } from '../../command.js';

/** The commands below `global`. */
export const globalCommands: CommandTree<CommandContext> = {
  history: {
    synopsis: 'Shows the last values of a global entry, and their writers',
    load: async () => (await import('./history.js')).globalHistory,
  },
  undo: {
    synopsis: 'Restores an earlier value of a global entry',
    load: async () => (await import('./undo.js')).globalUndo,
  },
  usage: {
    synopsis: 'Shows the size of global data, and its limits',
    load: async () => (await import('./usage.js')).globalUsage,
  },
};
