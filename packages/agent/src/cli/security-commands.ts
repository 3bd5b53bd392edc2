// Commands for certificates, configuration entries and intentions.
import type { CommandTree } from '@konsul/runtime/command-line';
import type { CommandContext } from './command.js';

type AgentCommands = CommandTree<CommandContext>;

export const tls: AgentCommands = {
  ca: {
    synopsis: 'Works with the CA that signs the certificates of agents',
    children: {
      create: {
        synopsis: 'Creates a certificate authority (CA)',
        load: async () => (await import('./commands/tls/ca-create.js')).tlsCaCreate,
      },
    },
  },
  cert: {
    synopsis: 'Works with certificates',
    children: {
      create: {
        synopsis: 'Makes a certificate for a server, a client or the command line',
        load: async () => (await import('./commands/tls/cert-create.js')).tlsCertCreate,
      },
    },
  },
};

export const connect: AgentCommands = {
  ca: {
    synopsis: 'Works with the certificate authority (CA) of the service mesh',
    children: {
      'get-config': {
        synopsis: 'Shows how certificates are issued',
        load: async () => (await import('./commands/connect/ca-config.js')).caGetConfig,
      },
      rotate: {
        synopsis: 'Makes a new root certificate',
        load: async () => (await import('./commands/connect/ca-config.js')).caRotate,
      },
      'set-config': {
        synopsis: 'Changes how certificates are issued',
        load: async () => (await import('./commands/connect/ca-config.js')).caSetConfig,
      },
    },
  },
  envoy: {
    synopsis: 'Starts Envoy as a sidecar, or prints its bootstrap',
    load: async () => (await import('./commands/connect/envoy/command.js')).connectEnvoy,
  },
  proxy: {
    synopsis: 'Connects a service with others by mutual TLS',
    load: async () => (await import('./commands/connect/proxy.js')).connectProxy,
  },
};

export const config: AgentCommands = {
  delete: {
    synopsis: 'Deletes a config entry',
    load: async () => (await import('./commands/config/entries.js')).configDelete,
  },
  list: {
    synopsis: 'Lists the config entries of a kind',
    load: async () => (await import('./commands/config/entries.js')).configList,
  },
  read: {
    synopsis: 'Shows a config entry',
    load: async () => (await import('./commands/config/entries.js')).configRead,
  },
  write: {
    synopsis: 'Writes a config entry',
    load: async () => (await import('./commands/config/entries.js')).configWrite,
  },
};

export const intention: AgentCommands = {
  check: {
    synopsis: 'Tells whether a service may connect to another',
    load: async () => (await import('./commands/intention/intentions.js')).intentionCheck,
  },
  create: {
    synopsis: 'Allows or denies connections from one service to another',
    load: async () => (await import('./commands/intention/intentions.js')).intentionCreate,
  },
  delete: {
    synopsis: 'Deletes the intention for two services',
    load: async () => (await import('./commands/intention/intentions.js')).intentionDelete,
  },
  get: {
    synopsis: 'Shows the intention for two services',
    load: async () => (await import('./commands/intention/intentions.js')).intentionGet,
  },
  list: {
    synopsis: 'Lists the intentions',
    load: async () => (await import('./commands/intention/intentions.js')).intentionList,
  },
  match: {
    synopsis: 'Shows the intentions for a service',
    load: async () => (await import('./commands/intention/intentions.js')).intentionMatch,
  },
};

export const secure: AgentCommands = {
  check: {
    synopsis: 'Checks that security files are for members of one federation',
    load: async () => (await import('./commands/secure/check.js')).secureCheck,
  },
  federate: {
    synopsis: 'Makes the security files of datacenters those of a federation',
    load: async () => (await import('./commands/secure/federate.js')).secureFederate,
  },
  init: {
    synopsis: 'Writes the security files for a new cluster',
    load: async () => (await import('./commands/secure/init.js')).secureInit,
  },
  kubernetes: {
    synopsis: 'Creates the Secrets and tokens of an installation on Kubernetes',
    load: async () => (await import('./commands/secure/kubernetes.js')).secureKubernetes,
  },
  move: {
    synopsis: 'Moves a running cluster to security files for each datacenter',
    load: async () => (await import('./commands/secure/move.js')).secureMove,
  },
  renew: {
    synopsis: 'Renews the CAs in the security files of datacenters',
    load: async () => (await import('./commands/secure/renew.js')).secureRenew,
  },
  update: {
    synopsis: 'Writes the gossip key in use into security files',
    load: async () => (await import('./commands/secure/update.js')).secureUpdate,
  },
};
