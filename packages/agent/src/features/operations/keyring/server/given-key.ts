import { RequestError } from '../../../../request/request-error.js';

/**
 * Reads a gossip key in base64, as operators type it, possibly with line ends. Its length is
 * checked later.
 *
 * @throws RequestError INTERNAL for invalid base64, with the error text of Go's decoder, which
 * users of Consul know. Node's own decoder would skip invalid characters, and a wrong key would be
 * installed.
 */
export function readGivenKey(text: string): Uint8Array {
  const bare = text.replace(/[\r\n]/g, '');
  const strange = /[^A-Za-z0-9+/]/.exec(bare.replace(/={1,2}$/, ''));
  if (strange === null) return Buffer.from(bare, 'base64');
  throw new RequestError('INTERNAL', `illegal base64 data at input byte ${strange.index}`);
}
