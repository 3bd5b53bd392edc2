import { areaKey } from '@konsul/area-transport/internal';
import { isRpcError } from '@konsul/rpc';
import type { Serf, SerfMember } from '@konsul/serf';
import { reasonOf } from '../../../../cluster/other-servers.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { type AgentFinding, nodeNameOf } from '../../../agent-findings.js';

const DIAL_TIMEOUT_MS = 5_000;

/** Opens a new connection with TLS to each other server of an area, to learn whether it would stay in. */
export async function checkTls(
  { context, connections }: Pick<ServerParts, 'context' | 'connections'>,
  peerDatacenter: string,
  pool: Pick<Serf, 'members' | 'localMember'> | undefined,
): Promise<readonly AgentFinding[]> {
  // The write itself refuses TLS for servers without certificates.
  if (!connections.usesTls) return [];
  const own = context.config.datacenter;
  const options = { area: areaKey(own, peerDatacenter), dialTimeoutMs: DIAL_TIMEOUT_MS };
  const check = async ({ name, endpoint, tags }: SerfMember): Promise<AgentFinding> => {
    const datacenter = tags['dc'] ?? peerDatacenter;
    const ready = { name: nodeNameOf(name, datacenter), datacenter, status: 'ready', reason: '' };
    const peer = { host: endpoint.host, port: endpoint.port, name, datacenter, useTls: true };
    try {
      (await connections.open(peer, 'gossip-packet', options)).stream.destroy();
      return ready;
    } catch (error) {
      const code = isRpcError(error) ? error.refusalCode : undefined;
      const isRefused = isRpcError(error, 'HANDSHAKE_FAILED') && code !== 'UNKNOWN_PROTOCOL';
      return { ...ready, status: isRefused ? 'cut-off' : 'unchecked', reason: reasonOf(error) };
    }
  };
  const members = (pool?.members() ?? []).filter(
    ({ name, status }) => status !== 'left' && name !== pool?.localMember().name,
  );
  const findings = await Promise.all(members.map(check));
  if (findings.some(({ datacenter }) => datacenter === peerDatacenter)) return findings;
  const reason = 'none of its servers is in the area';
  return [...findings, { name: '', datacenter: peerDatacenter, status: 'unchecked', reason }];
}
