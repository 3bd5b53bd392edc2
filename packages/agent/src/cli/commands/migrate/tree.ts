import type { CommandTree } from '@konsul/runtime/command-line';
import type { CommandContext } from '../../command.js';

/** The commands below `migrate`. */
export const migrateCommands: CommandTree<CommandContext> = {
  check: {
    synopsis: 'Says which parts of a running Consul would not work with Konsul',
    load: async () => (await import('./check.js')).migrateCheck,
  },
  record: {
    synopsis: "Saves hashes of Consul's data, for a comparison after Consul has stopped",
    load: async () => (await import('./verify.js')).migrateRecord,
  },
  'start-empty': {
    synopsis: "Lets a datacenter that waits for Consul's data answer without it",
    load: async () => (await import('./start-empty.js')).migrateStartEmpty,
  },
  verify: {
    synopsis: "Compares Konsul's data with Consul's after an import",
    load: async () => (await import('./verify.js')).migrateVerify,
  },
};
