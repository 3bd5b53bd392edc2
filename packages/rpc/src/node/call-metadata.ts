import type { CallMetadata } from '../core/index.js';
import { METADATA_BYTES_MAX, METADATA_ENTRY_BYTES, metadataBytes } from '../core/metadata.js';
import { refuseOption } from '../errors.js';

/**
 * A checked copy of a call's metadata, so that the caller may change its object while the call waits
 * for a connection; undefined for none. Errors quote no value, since it may be a secret.
 *
 * @param fail - throws the caller's own error. Default: RpcError `INVALID_CONFIG`.
 */
export function callMetadata(
  { metadata }: { readonly metadata?: CallMetadata | undefined },
  fail: (problem: string) => never = refuseOption,
): CallMetadata | undefined {
  if (metadata === undefined) return undefined;
  if (Object.prototype.toString.call(metadata) !== '[object Object]') {
    fail('metadata must be a plain object of strings; Object.fromEntries makes one from a Map');
  }
  const copy: Record<string, string> = { ...metadata };
  for (const name of Object.keys(copy)) {
    const value = copy[name];
    if (value === undefined) delete copy[name];
    else if (typeof value !== 'string')
      fail(`metadata[${JSON.stringify(name)}] must be a string; it is of type ${typeof value}`);
  }
  const bytes = metadataBytes(copy);
  if (bytes > METADATA_BYTES_MAX) {
    const bound = `${METADATA_BYTES_MAX} bytes, with ${METADATA_ENTRY_BYTES} added for each entry`;
    fail(`metadata may have at most ${bound}; it has ${bytes}. Send larger data in the body`);
  }
  return bytes === 0 ? undefined : copy;
}
