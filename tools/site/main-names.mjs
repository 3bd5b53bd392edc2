/**
 * The names with which the users of an entry point begin. They open its page in the reference. Every
 * package's main entry point needs a line.
 *
 * @type {Readonly<Record<string, readonly string[]>>}
 */
export const MAIN_NAMES = {
  '@konsul/agent': ['startAgent', 'loadConfig', 'Agent'],
  '@konsul/agent/testing': [
    'startTestAgent',
    'simulateFederation',
    'faultScripts',
    'runWithFaults',
  ],
  '@konsul/area-transport': ['createAreaTransport'],
  '@konsul/client': ['createClient', 'Client', 'KeyValue', 'Registration', 'Lock', 'ApiError'],
  '@konsul/cluster': ['startCluster', 'Cluster', 'Store', 'Topic', 'Group', 'ClusterError'],
  '@konsul/discovery': ['discover', 'DiscoveredService'],
  '@konsul/discovery/fetch': ['useServiceNames', 'createServiceFetch'],
  '@konsul/discovery/grpc': ['registerServiceResolver'],
  '@konsul/discovery/http': ['createServiceAgents'],
  '@konsul/federation-router': [
    'startFederatedServer',
    'FederatedServer',
    'createFederationRouter',
    'FederationRouter',
    'attachPool',
  ],
  '@konsul/mesh': ['serveAs', 'connectService', 'Caller'],
  '@konsul/raft': ['createRaft', 'Raft', 'StateMachine', 'createWalLogStore'],
  '@konsul/replicator': [
    'createReplicator',
    'createGroupReplicator',
    'ReplicatorOptions',
    'Replicator',
    'ReplicatorStatus',
    'ReplicatorEvents',
    'WriteOperation',
    'Item',
    'Version',
    'SetAside',
    'ReplicatedStore',
    'MemoryStore',
    'MemoryPeers',
    'ReplicationTarget',
    'Peers',
  ],
  '@konsul/rpc': ['createPortListener', 'createRpcServer', 'createConnectionPool', 'defineMethod'],
  '@konsul/runtime': ['Driver', 'ProtocolCore', 'Clock', 'Logger'],
  '@konsul/serf': ['createSerf', 'Serf', 'SerfEvents', 'createHashRing', 'HashRing'],
  '@konsul/simulation': ['World', 'generateFaultPlan', 'checkLinearizability'],
  '@konsul/swim': [
    'createSwim',
    'SwimOptions',
    'Swim',
    'SwimEvents',
    'Member',
    'JoinResult',
    'Keyring',
    'createNetworkTransport',
    'SwimTransport',
  ],
};
