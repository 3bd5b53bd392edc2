/** The server that a server of another datacenter wants to connect to. */
export interface WantedServer {
  /** The node's name, percent-encoded and in lower case. Empty means any server. */
  readonly node: string;
  /** The datacenter of the wanted server; empty if the caller does not name it. */
  readonly datacenter: string;
  /** The datacenter that the caller claims to be in; empty if the caller does not name it. */
  readonly source: string;
}

/**
 * Parses the TLS server name of a connection between servers: `NODE.server.DC.from.SOURCE`. A
 * server that is joining knows no node name yet, so it sends `server.DC.DOMAIN` or no name. Source:
 * `@konsul/rpc`.
 *
 * @returns undefined for any other name.
 */
export function parseWantedServer(serverName: string): WantedServer | undefined {
  const exact = /^(.*)\.server\.([\w-]+)\.from\.([\w-]{1,64})$/.exec(serverName);
  if (exact !== null) {
    const [, node = '', datacenter = '', source = ''] = exact;
    return { node, datacenter, source };
  }
  const datacenter = serverName === '' ? '' : /^server\.([\w-]+)\./.exec(serverName)?.[1];
  return datacenter === undefined ? undefined : { node: '', datacenter, source: '' };
}

/** The name of a node in the form of {@link WantedServer.node}. */
export function nodeLabelOf(name: string): string {
  return encodeURIComponent(name).toLowerCase();
}
