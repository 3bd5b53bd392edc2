import type { Clock, Logger } from '@konsul/runtime';
import { ADVERT_COUNT_MAX } from '../core/advert.js';
import type { ReachCore } from '../core/reach-core.js';

/** Listing them reads the adverts of every neighbour, which is too much for each change of a route. */
const AGE_MS_MAX = 1000;

/** Returns a function that lists the datacenters without an advert, and warns when the first one appears. */
export function watchLeftOut(
  core: Pick<ReachCore, 'leftOut'>,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): () => readonly string[] {
  let names: readonly string[] = [];
  let validUntilMs = Number.NEGATIVE_INFINITY;
  return () => {
    if (clock.nowMs() < validUntilMs) return names;
    validUntilMs = clock.nowMs() + AGE_MS_MAX;
    const hadRoom = names.length === 0;
    names = core.leftOut;
    if (hadRoom && names.length > 0) {
      const message = `a neighbour gets routes to at most ${ADVERT_COUNT_MAX} datacenters; the others are left out`;
      logger.warn(message, { datacenters: names.join(' ') });
    }
    return names;
  };
}
