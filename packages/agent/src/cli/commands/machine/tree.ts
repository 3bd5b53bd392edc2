import type { CommandTree } from '@konsul/runtime/command-line';
import type { CommandContext } from '../../command.js';

export const machine: CommandTree<CommandContext> = {
  allow: {
    synopsis: 'Lets a machine enrol under a banned name again',
    load: async () => (await import('./names.js')).machineAllow,
  },
  list: {
    synopsis: 'Lists the machines, and says why one cannot enrol',
    load: async () => (await import('./names.js')).machineList,
  },
  'replace-secret': {
    synopsis: 'Replaces the secret with which machines enrol',
    load: async () => (await import('./replace-secret.js')).machineReplaceSecret,
  },
  revoke: {
    synopsis: 'Revokes a machine, and bans its name',
    load: async () => (await import('./names.js')).machineRevoke,
  },
  services: {
    synopsis: 'Works with the services that machines may register',
    children: {
      add: {
        synopsis: 'Lets machines register services',
        load: async () => (await import('./services.js')).machineServicesAdd,
      },
      list: {
        synopsis: 'Lists the services that machines may register',
        load: async () => (await import('./services.js')).machineServicesList,
      },
      remove: {
        synopsis: 'Stops machines from registering services',
        load: async () => (await import('./services.js')).machineServicesRemove,
      },
    },
  },
};
