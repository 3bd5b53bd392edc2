// The intended changes since the last release that can break a program. Each needs an upgrade step in
// a changeset, unless no user doc shows the changed part. A release empties both lists.

const AGENT_USERS = [
  'AgentOptions',
  'ConnectOptions',
  'DiscoveryOptions',
  'MeshOptions',
  'ServiceAgentOptions',
  'ServiceCallOptions',
  'ServiceDispatcherOptions',
];
const CALL_OPTIONS = [
  'CallAllOptions',
  'CallOptions',
  'DatacenterCallOptions',
  'StreamingCallOptions',
];
const REMOVED = [
  // Second names of options.
  ...[...AGENT_USERS, 'ClientOptions', 'ConnectionOptions'].map((type) => `${type}.address`),
  ...[...AGENT_USERS, 'ServeOptions'].map((type) => `${type}.authorityPem`),
  ...CALL_OPTIONS.map((type) => `${type}.deadlineMs`),
  'Agent.gateway',
  // Only `view` reads a `ReplicatedStore`, and only the replicator writes to it.
  ...[
    'commit',
    'data',
    'get',
    'items',
    'reduce',
    'replace',
    'snapshot',
    'values',
    'versionOf',
    'watch',
    'wholeMax',
  ].map((name) => `ReplicatedStore.${name}`),
  // Parts that served only peers before 0.10.
  '@konsul/raft.PeerProtocol',
  '@konsul/raft.RaftCapability',
  'ElectionStatus.uncheckedLinks',
  'FederationElection.UncheckedLinks',
  'FederationStatus.IgnoresHome',
  'GlobalUsage.FallbackReason',
  'KeyvStoreParts.isUpgraded',
  'MemoryRaftNetwork.transport().peerProtocol',
  'RaftTransport.peerProtocol',
  'RolloutDefinition.AllowOlder',
  'RolloutSchedule.AllowOlder',
  'WriteEndpoint.answerWithoutChange',
  // The option `ping` has the wider type `ReportingPing`.
  '@konsul/federation-router.ServingPing',
];

export const EXPORT_BREAKS: readonly string[] = [
  ...REMOVED.map((name) => `${name} is removed`),
  // No default suits all programs.
  '@konsul/cluster/keyv.keyvStore() needs more arguments',
  '@konsul/cluster/rate-limit.rateLimitStore() needs more arguments',
  // Unset differs from `false`: writes are then durable while automatic failover is in effect.
  'AgentSettings.globalData.durableWrites was boolean, and is boolean | undefined',
  'AgentSettings.globalData.primaryExecutes was "auto" | "on" | "off", and is "auto" | "on"',
  // The simulator's defaults of 0.8 and 0.9 are removed.
  ...[
    'FederationOptions.world',
    'RunOptions',
    'RunWithFaultsOptions.world',
    'RunWorldOptions',
    'WorldOptions',
  ].map(
    (type) => `${type}.defaults was "0.8" | "0.9" | "0.10" | undefined, and is "0.10" | undefined`,
  ),
  ...['World.defaults', 'WorldDefaults'].map(
    (name) => `${name} was "0.8" | "0.9" | "0.10", and is "0.10"`,
  ),
  'VirtualDisk(defaults) is removed',
  // The reason `not-understood-by-all` is removed.
  'RaftError.reason was RaftErrorReason | undefined, and is RaftErrorReason | undefined',
  'RaftErrorDetails.reason was RaftErrorReason | undefined, and is RaftErrorReason | undefined',
  'RaftErrorReason was RaftErrorReason, and is RaftErrorReason',
  // Choices about access and lost writes, for which no default suits all programs.
  'ClusterCertificates.names is new and required',
  'ElectionHost.acknowledgement is new and required',
  'GroupReplicatorOptions.mayJoin is made required',
  'ReplicatorOptions.mayJoin is made required',
];

export const PROGRAM_BREAKS: readonly string[] = [
  'command konsul rollout prefix set lost -allow-older',
  'command konsul rollout start lost -allow-older',
  'setting global_data.primary_executes lost effect',
  'setting global_data.primary_executes refuses "off"',
];
