import type { CommandTree } from '@konsul/runtime/command-line';
import type { CommandContext } from '../../command.js';

export const mirrorCommands: CommandTree<CommandContext> = {
  accept: {
    synopsis: 'Lets a stopped copy follow a source that differs',
    load: async () => (await import('./copies.js')).mirrorAccept,
  },
  create: {
    synopsis: 'Begins to copy a folder of keys from other datacenters',
    load: async () => (await import('./define.js')).mirrorCreate,
  },
  delete: {
    synopsis: 'Ends a mirror, or one of its copies',
    load: async () => (await import('./copies.js')).mirrorDelete,
  },
  list: {
    synopsis: 'Shows the state and the age of each copy',
    load: async () => (await import('./list.js')).mirrorList,
  },
  update: {
    synopsis: 'Changes the token or the quota of a mirror',
    load: async () => (await import('./define.js')).mirrorUpdate,
  },
  'write-back': {
    synopsis: 'Gives a rebuilt or restored source its keys back',
    load: async () => (await import('./write-back.js')).mirrorWriteBack,
  },
};
