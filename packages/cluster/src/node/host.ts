import {
  type Clock,
  createStandardErrorLogger,
  createSystemRng,
  type Disk,
  hostOutputs,
  type Logger,
  type Metrics,
  nodeDisk,
  type Rng,
  systemClock,
} from '@konsul/runtime/internal';
import type { ClusterOptions } from '../cluster.js';
import type { Place } from '../core/placement/place.js';
import { placeFrom } from '../place-options.js';

/** The machine under a member, and its outputs. */
export interface Host {
  readonly clock: Clock;
  readonly rng: Rng;
  readonly disk: Disk;
  readonly logger: Logger;
  /** The time for which a link to an address must fail before that is logged. */
  readonly faultGraceMs: (address: string | undefined) => number;
  readonly metrics: Metrics;
  readonly place: Place | undefined;
  /** The option of that name. */
  readonly containerBytes?: number | undefined;
}

/** A group that waits for a person must be able to say so, also in a program without a logger. */
export const standardErrorLogger: Logger = createStandardErrorLogger('cluster');

export function hostOf(options: ClusterOptions, faultGraceMs: Host['faultGraceMs']): Host {
  const { clock = systemClock, rng = createSystemRng(), disk = nodeDisk } = options;
  const { logger, metrics } = hostOutputs({
    logger: options.logger ?? standardErrorLogger,
    metrics: options.metrics,
  });
  const place = placeFrom(options);
  const given = options.containerBytes;
  const containerBytes = given === undefined ? undefined : Number(given);
  return { clock, rng, disk, logger, faultGraceMs, metrics, place, containerBytes };
}

/** Twelve random hexadecimal digits. */
export function randomId(rng: Rng): string {
  const half = (): string => (rng.uint32() >>> 8).toString(16).padStart(6, '0');
  return half() + half();
}
