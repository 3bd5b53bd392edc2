import type { CommandTree } from '@konsul/runtime/command-line';
import type { CommandContext } from '../../command.js';

type Commands = CommandTree<CommandContext>;

const prefix: Commands = {
  delete: {
    synopsis: 'Lets plain writes below a prefix take effect at once again',
    load: async () => (await import('./prefix.js')).prefixDelete,
  },
  list: {
    synopsis: 'Lists the prefixes whose keys change in waves',
    load: async () => (await import('./prefix.js')).prefixList,
  },
  set: {
    synopsis: 'Turns plain writes below a prefix into rollouts',
    load: async () => (await import('./prefix.js')).prefixSet,
  },
};

/** The subcommands of `rollout`. */
export const rolloutCommands: Commands = {
  abort: {
    synopsis: 'Reverts a rollout in all datacenters',
    load: async () => (await import('./steer.js')).rolloutAbort,
  },
  continue: {
    synopsis: 'Resumes a paused rollout',
    load: async () => (await import('./steer.js')).rolloutContinue,
  },
  list: {
    synopsis: 'Lists rollouts',
    load: async () => (await import('./show.js')).rolloutList,
  },
  pause: {
    synopsis: 'Pauses a rollout before its next wave',
    load: async () => (await import('./steer.js')).rolloutPause,
  },
  prefix: { synopsis: 'Prefixes whose keys only change in waves', children: prefix },
  show: {
    synopsis: 'Shows a rollout and its state in each datacenter',
    load: async () => (await import('./show.js')).rolloutShow,
  },
  start: {
    synopsis: 'Changes global data in one group of datacenters after the other',
    load: async () => (await import('./start.js')).rolloutStart,
  },
};
