import type { ConnectionOptions } from 'node:tls';
import type { MachineTrust } from '../outgoing/machine-trust.js';
import { serverNameOptions } from '../outgoing/server-name.js';

/** The TLS settings of a check's connections. */
export interface ProbeTls {
  /** Accept any certificate. */
  readonly skipsVerification: boolean;
  /** The name that the server's certificate must contain; empty: the host's name. */
  readonly serverName: string;
  readonly trust: MachineTrust;
}

/** The TLS options of a connection to `host`. */
export async function tlsOptionsOf(
  { skipsVerification, serverName, trust }: ProbeTls,
  host: string,
): Promise<Pick<ConnectionOptions, 'rejectUnauthorized' | 'secureContext' | 'servername'>> {
  return {
    rejectUnauthorized: !skipsVerification,
    secureContext: await trust(),
    ...serverNameOptions(serverName === '' ? host : serverName),
  };
}
