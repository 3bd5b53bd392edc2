import { isIP } from 'node:net';
import { type ConnectionOptions, checkServerIdentity } from 'node:tls';

/**
 * The TLS options that demand a name in the server's certificate, whichever host is dialled. An IP
 * address is only verified, not sent: RFC 6066 section 3 forbids that, and Node throws.
 */
export function serverNameOptions(
  name: string,
): Pick<ConnectionOptions, 'servername' | 'checkServerIdentity'> {
  const bare = name.replace(/^\[|\]$/g, '');
  if (isIP(bare) === 0) return { servername: bare };
  return { servername: '', checkServerIdentity: (_, peer) => checkServerIdentity(bare, peer) };
}
