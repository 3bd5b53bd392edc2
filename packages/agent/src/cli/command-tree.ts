import type { CommandTree } from '@konsul/runtime/command-line';
import type { CommandContext } from './command.js';
import { aclCommands } from './commands/acl/tree.js';
import { globalCommands } from './commands/global/tree.js';
import { machine } from './commands/machine/tree.js';
import { migrateCommands } from './commands/migrate/tree.js';
import { mirrorCommands } from './commands/mirror/tree.js';
import { rolloutCommands } from './commands/rollout/tree.js';
import { syncCommands } from './commands/sync/tree.js';
import { config, connect, intention, secure, tls } from './security-commands.js';

type AgentCommands = CommandTree<CommandContext>;

function completionFor(shell: 'bash' | 'fish' | 'zsh'): AgentCommands[string] {
  return {
    synopsis: `Prints the completion script for ${shell}`,
    load: async () =>
      (await import('./commands/completion/completion.js')).completion(shell, commandTree),
  };
}

const kv: AgentCommands = {
  delete: {
    synopsis: 'Removes data from the KV store',
    load: async () => (await import('./commands/kv/delete.js')).kvDelete,
  },
  export: {
    synopsis: 'Exports a tree from the KV store as JSON',
    load: async () => (await import('./commands/kv/export.js')).kvExport,
  },
  get: {
    synopsis: 'Retrieves or lists data from the KV store',
    load: async () => (await import('./commands/kv/get.js')).kvGet,
  },
  import: {
    synopsis: 'Imports a tree stored as JSON to the KV store',
    load: async () => (await import('./commands/kv/import.js')).kvImport,
  },
  mirror: {
    synopsis: 'Keeps keys equal to those of another datacenter',
    load: async () => (await import('./commands/kv/mirror.js')).kvMirror,
  },
  set: {
    synopsis: 'Sets or updates data in the KV store',
    load: async () => (await import('./commands/kv/put.js')).kvPut,
  },
  put: {
    synopsis: 'Sets or updates data in the KV store',
    load: async () => (await import('./commands/kv/put.js')).kvPut,
  },
};

const catalog: AgentCommands = {
  datacenters: {
    synopsis: 'Lists all known datacenters',
    load: async () => (await import('./commands/catalog/datacenters.js')).catalogDatacenters,
  },
  nodes: {
    synopsis: 'Lists all nodes in the given datacenter',
    load: async () => (await import('./commands/catalog/nodes.js')).catalogNodes,
  },
  services: {
    synopsis: 'Lists all registered services in a datacenter',
    load: async () => (await import('./commands/catalog/services.js')).catalogServices,
  },
};

const area: AgentCommands = {
  create: {
    synopsis: 'Creates a network area with another datacenter',
    load: async () => (await import('./commands/operator/area/create.js')).areaCreate,
  },
  delete: {
    synopsis: 'Deletes a network area',
    load: async () => (await import('./commands/operator/area/delete.js')).areaDelete,
  },
  join: {
    synopsis: 'Joins servers of the other datacenter of a network area',
    load: async () => (await import('./commands/operator/area/join.js')).areaJoin,
  },
  list: {
    synopsis: 'Lists network areas',
    load: async () => (await import('./commands/operator/area/list.js')).areaList,
  },
  members: {
    synopsis: 'Lists the servers of network areas',
    load: async () => (await import('./commands/operator/area/members.js')).areaMembers,
  },
  update: {
    synopsis: 'Changes a network area',
    load: async () => (await import('./commands/operator/area/update.js')).areaUpdate,
  },
};

const autopilot: AgentCommands = {
  'get-config': {
    synopsis: 'Shows the settings of autopilot',
    load: async () => (await import('./commands/operator/autopilot/get-config.js')).getConfig,
  },
  'set-config': {
    synopsis: 'Changes settings of autopilot',
    load: async () => (await import('./commands/operator/autopilot/set-config.js')).setConfig,
  },
  state: {
    synopsis: 'Shows how healthy the servers are',
    load: async () => (await import('./commands/operator/autopilot/state.js')).autopilotState,
  },
};

const raft: AgentCommands = {
  'list-peers': {
    synopsis: 'Shows the Raft configuration',
    load: async () => (await import('./commands/operator/raft/list-peers.js')).raftListPeers,
  },
  'remove-peer': {
    synopsis: 'Removes a server from the Raft configuration',
    load: async () => (await import('./commands/operator/raft/remove-peer.js')).raftRemovePeer,
  },
  'transfer-leader': {
    synopsis: 'Hands leadership to another server',
    load: async () =>
      (await import('./commands/operator/raft/transfer-leader.js')).raftTransferLeader,
  },
};

const datacenter: AgentCommands = {
  admit: {
    synopsis: 'Chooses among clusters that have the same datacenter name',
    load: async () => (await import('./commands/datacenter/admit.js')).datacenterAdmit,
  },
  clusters: {
    synopsis: 'Shows which cluster the name of each datacenter means',
    load: async () => (await import('./commands/datacenter/clusters.js')).datacenterClusters,
  },
  federate: {
    synopsis: 'Creates a federation of datacenters, or joins one',
    load: async () => (await import('./commands/datacenter/federate.js')).datacenterFederate,
  },
  list: {
    synopsis: 'Shows the datacenters and how current their global data is',
    load: async () => (await import('./commands/datacenter/list.js')).datacenterList,
  },
  promote: {
    synopsis: 'Makes a datacenter the primary, when the old one is gone',
    load: async () => (await import('./commands/datacenter/promote.js')).datacenterPromote,
  },
  remove: {
    synopsis: 'Takes a datacenter out of the federation',
    load: async () => (await import('./commands/datacenter/remove.js')).datacenterRemove,
  },
  'set-aside': {
    synopsis: 'Shows global keys that replication discarded in a conflict',
    load: async () => (await import('./commands/datacenter/set-aside.js')).datacenterSetAside,
  },
  switch: {
    synopsis: 'Hands the primary role to another datacenter',
    load: async () => (await import('./commands/datacenter/switch.js')).datacenterSwitch,
  },
};

const snapshot: AgentCommands = {
  import: {
    synopsis: 'Imports a snapshot of Consul',
    load: async () => (await import('./commands/snapshot/import.js')).snapshotImport,
  },
  inspect: {
    synopsis: 'Shows the contents of a saved state',
    load: async () => (await import('./commands/snapshot/inspect.js')).snapshotInspect,
  },
  restore: {
    synopsis: 'Restores a saved state',
    load: async () => (await import('./commands/snapshot/restore.js')).snapshotRestore,
  },
  save: {
    synopsis: 'Saves the state of the servers',
    load: async () => (await import('./commands/snapshot/save.js')).snapshotSave,
  },
};

const services: AgentCommands = {
  deregister: {
    synopsis: 'Removes services from an agent',
    load: async () => (await import('./commands/services/deregister.js')).servicesDeregister,
  },
  register: {
    synopsis: 'Registers services with an agent',
    load: async () => (await import('./commands/services/register.js')).servicesRegister,
  },
};

const service: AgentCommands = {
  get: {
    synopsis: 'Shows the instances of a service, in any datacenters',
    load: async () => (await import('./commands/service/get.js')).serviceGet,
  },
};

const cluster: AgentCommands = {
  reconcile: {
    synopsis: 'Makes the datacenters of a federation agree again, and proves that they do',
    load: async () => (await import('./commands/cluster/reconcile.js')).clusterReconcile,
  },
  recover: {
    synopsis: 'Lets one server continue alone after most others are lost',
    load: async () => (await import('./commands/cluster/recover.js')).clusterRecover,
  },
  status: {
    synopsis: 'Shows whether the servers of datacenters are healthy',
    load: async () => (await import('./commands/cluster/status.js')).clusterStatus,
  },
};

const backup: AgentCommands = {
  create: {
    synopsis: 'Saves the state of the servers to a file',
    load: async () => (await import('./commands/backup/create.js')).backupCreate,
  },
  restore: {
    synopsis: 'Restores a state from a file',
    load: async () => (await import('./commands/backup/restore.js')).backupRestore,
  },
};

/** All commands of the command line. */
export const commandTree: AgentCommands = {
  acl: { synopsis: 'Works with access control', children: aclCommands },
  agent: {
    synopsis: 'Runs an agent',
    load: async () => (await import('./commands/agent.js')).agentCommand,
  },
  backup: { synopsis: 'Saves and restores the state of the servers', children: backup },
  catalog: { synopsis: 'Reads the catalog', children: catalog },
  cluster: { synopsis: 'Works with the servers of datacenters', children: cluster },
  completion: {
    synopsis: 'Makes a shell complete commands; needs konsul on the PATH, not an alias',
    children: {
      bash: completionFor('bash'),
      fish: completionFor('fish'),
      zsh: completionFor('zsh'),
    },
  },
  config: { synopsis: 'Works with configuration entries', children: config },
  connect: {
    synopsis: 'Runs sidecar proxies, and works with their certificates',
    children: connect,
  },
  datacenter: {
    synopsis: 'Works with the federation; "operator area" links datacenters',
    children: datacenter,
  },
  debug: {
    synopsis: 'Collects diagnostic data of an agent in an archive',
    load: async () => (await import('./commands/debug.js')).debug,
  },
  demo: {
    synopsis: 'Shows what Konsul does, with two datacenters on this machine',
    load: async () => (await import('./commands/demo.js')).demo,
  },
  event: {
    synopsis: 'Sends an event to all agents of a datacenter',
    load: async () => (await import('./commands/event.js')).event,
  },
  explain: {
    synopsis: 'Says why something does not work, and how to fix it',
    load: async () => (await import('./commands/explain.js')).explain,
  },
  'force-leave': {
    synopsis: 'Forces a failed member to leave the cluster',
    load: async () => (await import('./commands/force-leave.js')).forceLeave,
  },
  gateway: {
    synopsis: 'Runs the gateway through which traffic enters a datacenter',
    load: async () => (await import('./commands/gateway.js')).gateway,
  },
  global: {
    synopsis: 'Shows the history and size of global data, and undoes changes',
    children: globalCommands,
  },
  info: {
    synopsis: 'Shows diagnostic facts about an agent',
    load: async () => (await import('./commands/info.js')).info,
  },
  intention: {
    synopsis: 'Works with intentions: which services may connect to which',
    children: intention,
  },
  join: {
    synopsis: 'Tells an agent to join a cluster',
    load: async () => (await import('./commands/join.js')).join,
  },
  keygen: {
    synopsis: 'Generates a gossip encryption key',
    load: async () => (await import('./commands/keygen.js')).keygen,
  },
  keyring: {
    synopsis: 'Manages the gossip encryption keys',
    load: async () => (await import('./commands/keyring.js')).keyring,
  },
  kv: { synopsis: 'Works with the key-value store', children: kv },
  leave: {
    synopsis: 'Makes an agent leave the cluster and stop',
    load: async () => (await import('./commands/leave.js')).leave,
  },
  lock: {
    synopsis: 'Runs a program while holding a lock',
    load: async () => (await import('./commands/lock.js')).lock,
  },
  login: {
    synopsis: 'Gets a token from an auth method',
    load: async () => (await import('./commands/login.js')).login,
  },
  logout: {
    synopsis: 'Deletes a token that was created by a login',
    load: async () => (await import('./commands/logout.js')).logout,
  },
  machine: { synopsis: 'Works with the machines that have enrolled', children: machine },
  maint: {
    synopsis: 'Turns maintenance mode of a node or service on or off',
    load: async () => (await import('./commands/maint.js')).maint,
  },
  members: {
    synopsis: 'Lists the members of the cluster',
    load: async () => (await import('./commands/members.js')).members,
  },
  migrate: { synopsis: 'Helps to move a cluster from Consul', children: migrateCommands },
  mirror: {
    synopsis: "Keeps read-only copies of other datacenters' keys",
    children: mirrorCommands,
  },
  monitor: {
    synopsis: 'Shows the log of an agent as it is written',
    load: async () => (await import('./commands/monitor.js')).monitor,
  },
  operator: {
    synopsis: 'Works with network areas, Raft, autopilot and load',
    children: {
      area: { synopsis: 'Works with network areas', children: area },
      autopilot: { synopsis: 'Works with the health of the servers', children: autopilot },
      raft: { synopsis: 'Works with the Raft configuration', children: raft },
      top: {
        synopsis: 'Shows the callers and endpoints that cost the servers most',
        load: async () => (await import('./commands/operator/top.js')).operatorTop,
      },
      usage: {
        synopsis: 'Shows how much is registered',
        children: {
          instances: {
            synopsis: 'Counts nodes, services and their instances',
            load: async () =>
              (await import('./commands/operator/usage/instances.js')).usageInstances,
          },
        },
      },
    },
  },
  reload: {
    synopsis: 'Makes an agent read its configuration again',
    load: async () => (await import('./commands/reload.js')).reload,
  },
  rollout: {
    synopsis: 'Changes global data in waves, with automatic rollback',
    children: rolloutCommands,
  },
  rtt: {
    synopsis: 'Estimates the round-trip time between two nodes',
    load: async () => (await import('./commands/rtt.js')).rtt,
  },
  secure: { synopsis: 'Sets up encryption and access control for a cluster', children: secure },
  service: { synopsis: 'Finds the instances of services', children: service },
  services: { synopsis: 'Works with the services of an agent', children: services },
  snapshot: {
    synopsis: 'Saves, restores, inspects and imports the state of the servers',
    children: snapshot,
  },
  sync: { synopsis: 'Registers the services of other systems', children: syncCommands },
  tls: { synopsis: 'Makes certificates for agents', children: tls },
  validate: {
    synopsis: 'Checks configuration files',
    load: async () => (await import('./commands/validate.js')).validate,
  },
  version: {
    synopsis: 'Prints the version',
    load: async () => (await import('./commands/version.js')).version,
  },
  watch: {
    synopsis: 'Runs a program when something changes',
    load: async () => (await import('./commands/watch.js')).watch,
  },
};
