import { META_BYTES_MAX } from '@konsul/swim/internal';
import type { SerfCodec } from '../core/codec.js';
import type { Tags } from '../core/messages.js';
import { SerfError } from '../errors.js';

/**
 * @throws SerfError TOO_LARGE when the encoded tags exceed the limit for a member's metadata,
 * `META_BYTES_MAX`.
 */
export function checkTagsSize(tags: Tags, codec: SerfCodec): void {
  const { length } = codec.encodeTags(tags);
  if (length > META_BYTES_MAX) {
    const detail = `tags take ${length} bytes, at most ${META_BYTES_MAX} are allowed`;
    throw new SerfError('TOO_LARGE', detail);
  }
}
