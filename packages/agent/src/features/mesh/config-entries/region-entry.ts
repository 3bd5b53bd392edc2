import { outcomeCodec } from '../../../kit/plain-codecs.js';
import type { AccessRule } from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import type { Codec } from '../../../store/codec.js';
import { count, flag, messageCodec, nested } from '../../../store/message.js';
import { demandGlobally } from '../../global/federation/global-rights.js';
import type { EntryChange } from './commands.js';
import { entryDefinitionCodec } from './table.js';

/** The kind of the entries that describe regions. */
export const REGION_KIND = 'region';

/**
 * The refusal of each other way to change a region. Only {@link regionWrite} asks the region's
 * datacenters, and knows where its caller is.
 */
export const REGIONS_CHANGE_ALONE =
  'a region changes only by "konsul config write" and "konsul config delete", at an agent that knows regions';

/** The request to write the entry of a region, or to delete it. */
export interface RegionChange extends EntryChange {
  readonly isDeleted: boolean;
}

/** Codec of {@link RegionChange}. */
export const regionChangeCodec: Codec<RegionChange> = messageCodec({
  entry: nested(1, entryDefinitionCodec),
  isConditional: flag(2),
  expectedIndex: count(3),
  isDeleted: flag(4),
});

/** A change of a region concerns several datacenters, so it needs the right in all of them. */
export const regionManager: AccessRule<unknown, never> = demandGlobally(() => [
  { resource: 'operator', name: '', access: 'write' },
]);

/**
 * Changes a region, and answers once its datacenters enforce the result; false if the condition was
 * not met. The feature `regions` answers it.
 */
export const regionWrite: ServerEndpoint<RegionChange, boolean> = {
  name: 'Region.Write',
  kind: 'server',
  rule: regionManager,
  request: regionChangeCodec,
  response: outcomeCodec,
  isLeaderOnly: true,
  isRepeatable: false,
};
