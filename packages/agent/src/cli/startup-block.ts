import type { AgentConfig } from '../config/agent-config.js';
import { VERSION } from '../version.js';
import type { RunningAgent } from './command.js';

/** The column in which values begin. */
const LABEL_WIDTH = 20;

/**
 * The text that an agent prints before its log. Its format is Consul's, since scripts wait for it.
 */
export function startupBlock(
  config: AgentConfig,
  { nodeId, isGossipEncrypted }: Pick<RunningAgent, 'nodeId' | 'isGossipEncrypted'>,
): string {
  const { ports, isServer, datacenter } = config;
  const segment = isServer ? '<all>' : config.segment;
  const { http, https, httpSockets, grpc, grpcTls } = config.listeners;
  const clients = [
    ...new Set((http.length > 0 ? http : https).map(({ host }) => host)),
    ...httpSockets.map((path) => `unix://${path}`),
  ];
  const { internalRpc } = config.tls;
  const isAutoEncrypted = config.autoEncrypt.isFetching || config.autoEncrypt.isIssuing;
  const rows: [string, string][] = [
    ['Version', `'${VERSION}'`],
    ['Node ID', `'${nodeId}'`],
    ['Node name', `'${config.nodeName}'`],
    ['Datacenter', `'${datacenter}' (Segment: '${segment}')`],
    ['Server', `${isServer} (Bootstrap: ${config.isBootstrap})`],
    [
      'Client Addr',
      `[${clients.join(' ')}] (HTTP: ${ports.http}, HTTPS: ${ports.https}, gRPC: ${grpc?.[0]?.port ?? -1},${grpcTls?.[0] ? ` gRPC-TLS: ${grpcTls[0].port},` : ''} DNS: ${ports.dns})`,
    ],
    ['Cluster Addr', `${config.advertiseAddress} (LAN: ${ports.serfLan}, WAN: ${ports.serfWan})`],
    [
      'Encrypt',
      `Gossip: ${isGossipEncrypted}, TLS-Outgoing: ${internalRpc.verifyOutgoing}, TLS-Incoming: ${internalRpc.verifyIncoming}, Auto-Encrypt-TLS: ${isAutoEncrypted}`,
    ],
  ];
  const page = addressOfPages(config);
  if (page !== undefined) rows.push(['Web interface', page]);
  const lines = rows.map(([label, text]) => `${label.padStart(LABEL_WIDTH)}: ${text}`);
  return `${lines.join('\n')}\n\n==> Log data will now stream in as it occurs:\n`;
}

/** The URL of the web interface on this machine; undefined: it is off. */
function addressOfPages({ ui, listeners }: AgentConfig): string | undefined {
  const { http, https } = listeners;
  const [place] = http.length > 0 ? http : https;
  if (!ui.isEnabled || place === undefined) return undefined;
  const host = { '0.0.0.0': '127.0.0.1', '::': '::1' }[place.host] ?? place.host;
  const shown = host.includes(':') ? `[${host}]` : host;
  const path = ui.contentPath.replace(/^\/?/, '/').replace(/\/?$/, '/');
  return `${http.length > 0 ? 'http' : 'https'}://${shown}:${place.port}${path}`;
}
