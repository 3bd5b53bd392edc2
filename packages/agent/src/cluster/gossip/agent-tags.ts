import { createSerfCodec } from '@konsul/serf';
import { META_BYTES_MAX } from '@konsul/swim/internal';
import type { AgentConfig } from '../../config/agent-config.js';
import { encodeSettingsTag } from '../../config/agreed-settings.js';
import { isEnrolling } from '../../config/own-tokens.js';
import { LOG_FORMAT, VERSION } from '../../version.js';
import {
  BEHIND_GATEWAY_TAGS,
  encodeClientTags,
  encodeDialTags,
  encodeGatewayTags,
  encodeServerTags,
  POOL_TAG,
  type ServerTags,
} from './member-tags.js';

const RAFT_PROTOCOL_VERSION = 3;

/** Marks a client agent that enrols. The leader registers its node only once it has. */
export const ENROLS_TAG = 'enrols';

/**
 * Marks a client agent with a security file whose release reads the files of a datacenter. A server
 * shows its release by its log format, since its segments may leave no room for another tag.
 */
export const READS_FILES_TAG = 'reads_files';

/** Marks a server that has loaded the security file of its datacenter. */
export const OWN_FILE_TAG = 'own_file';

/** Marks an agent whose machine has lost the address that it announces. */
export const ADDRESS_LOST_TAG = 'addr_lost';

/** The settings of a client agent that must agree in its datacenter. Servers are asked for theirs. */
export const SETTINGS_TAG = 'cfg';

/** The ports of a server's HTTP API, DNS and xDS. Servers that run checks send none there. */
export const API_PORTS_TAG = 'api_ports';

/** The room for the tags that a running agent sets when it fails. */
const RESERVED_BYTES = 128;

/** The size of tags in gossip. */
export function tagBytes(tags: Readonly<Record<string, string>>): number {
  return createSerfCodec().encodeTags(tags).length;
}

/** The tags by which this agent describes itself in its LAN pool. */
export function lanTags(
  { config, nodeId }: { readonly config: AgentConfig; readonly nodeId: string },
  wanPort: number | undefined,
  clusterId: string | undefined,
): Record<string, string> {
  if (!config.isServer) {
    const tags = encodeClientTags({
      datacenter: config.datacenter,
      id: nodeId,
      build: VERSION,
      hasAcls: config.acl.isEnabled === true,
      segment: config.segment,
    });
    const needed = {
      ...tags,
      ...(config.security && { [READS_FILES_TAG]: '1' }),
      ...(isEnrolling(config) && { [ENROLS_TAG]: '1' }),
    };
    const all = { ...needed, [SETTINGS_TAG]: encodeSettingsTag(config) };
    return tagBytes(all) + RESERVED_BYTES <= META_BYTES_MAX ? all : needed;
  }
  return {
    ...encodeServerTags({ ...serverTags(config, nodeId), wanJoinPort: wanPort, clusterId }),
    ...(config.security?.format === 2 && { [OWN_FILE_TAG]: '1' }),
    ...(config.wanGateways.length > 0 ? BEHIND_GATEWAY_TAGS : {}),
    ...(config.agentless.checkTargets.length > 0 && { [API_PORTS_TAG]: apiPortsOf(config).join() }),
    // The address of this server in each segment, for the segment's clients.
    ...Object.fromEntries(
      config.segments.map(({ name, advertiseAddress, port }) => [
        `sl_${name}`,
        `${advertiseAddress}:${port}`,
      ]),
    ),
  };
}

/** The configured ports of the HTTP API, DNS and xDS. */
export function apiPortsOf({ listeners }: Pick<AgentConfig, 'listeners'>): number[] {
  const { http, https, dns, grpc = [], grpcTls = [] } = listeners;
  const ports = [http, https, dns, grpc, grpcTls].flat().map(({ port }) => port);
  return [...new Set(ports)].filter((port) => port > 0);
}

/** The tags by which a server describes itself in a pool with several datacenters. */
export function wideTags(
  { config, nodeId }: { readonly config: AgentConfig; readonly nodeId: string },
  clusterId: string | undefined,
): Record<string, string> {
  const tags = encodeServerTags({ ...serverTags(config, nodeId), clusterId });
  const paths = { ...encodeDialTags(config.isDialOnly), ...encodeGatewayTags(config.wanGateways) };
  return { ...tags, ...paths, [POOL_TAG]: 'wan' };
}

function serverTags(config: AgentConfig, nodeId: string): ServerTags {
  return {
    datacenter: config.datacenter,
    id: nodeId,
    rpcPort: config.ports.server,
    wanJoinPort: undefined,
    isBootstrap: config.isBootstrap,
    expectCount: config.bootstrapExpect,
    build: VERSION,
    raftVersion: RAFT_PROTOCOL_VERSION,
    isNonVoter: config.isReadReplica,
    usesTls: config.tls.internalRpc.verifyOutgoing,
    hasAcls: config.acl.isEnabled === true,
    segment: '',
    clusterId: undefined,
    logFormat: LOG_FORMAT,
  };
}
