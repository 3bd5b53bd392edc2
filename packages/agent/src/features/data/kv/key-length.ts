import type { ApiRequest } from '../../../kit/http/api-request.js';
import { HttpError } from '../../../kit/http/http-error.js';
import type { Requester } from '../../../request/requester.js';
import type { ByteString } from '../../../store/byte-string.js';
import { kvGet } from './endpoints.js';

/** Even fully percent-encoded, such a key fits into the 64 KiB that HTTP/2 libraries allow a path. */
const KEY_BYTES_MAX = 16_384;

/**
 * Refuses to create a key that is too long. A stored key stays writable, whatever its length.
 * @throws HttpError 400
 */
export async function refuseLongKey(
  key: ByteString,
  requester: Requester,
  request: Pick<ApiRequest, 'options'>,
): Promise<void> {
  if (key.length <= KEY_BYTES_MAX) return;
  const { value } = await requester.read(kvGet, { key }, request.options);
  if (value !== undefined) return;
  throw new HttpError(400, `Key is too long (${key.length} > ${KEY_BYTES_MAX} bytes)`);
}
