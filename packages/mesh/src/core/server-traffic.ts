/** The server that a connection of another datacenter's server is for. */
export interface WantedServer {
  /** The node's name, percent-encoded and in small letters; empty: any server. */
  readonly node: string;
  /** Empty: the caller does not say it. */
  readonly datacenter: string;
  /** The datacenter that the caller claims to be in; empty: it does not say it. */
  readonly source: string;
}

/**
 * Reads the server name of a connection between servers: `NODE.server.DC.from.SOURCE`. A server
 * that joins knows no node yet, and sends `server.DC.DOMAIN` or no name. Source: `@konsul/rpc`.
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
