import type { Rng } from '@konsul/runtime';
import { randomBetween } from '@konsul/runtime/core';

const DEFAULT_WAIT_MS = 300_000;
const WAIT_MS_MAX = 600_000;
const JITTER_DIVISOR = 16;

/** The time that a blocking read waits at least, if nothing changes. */
export function askedWaitMs(askedMs: number | undefined): number {
  return askedMs === undefined || askedMs <= 0 ? DEFAULT_WAIT_MS : Math.min(askedMs, WAIT_MS_MAX);
}

/**
 * How long a read waits for a change: five minutes by default, ten at most. A random part of up to
 * a sixteenth is added, so that reads that began together do not end together.
 */
export function jitteredWaitMs(askedMs: number | undefined, rng: Rng): number {
  const waitMs = askedWaitMs(askedMs);
  return waitMs + randomBetween(rng, 0, waitMs / JITTER_DIVISOR);
}

/**
 * The longest time that the answering server may hold a blocking read with this requested wait
 * time, including the jitter.
 */
export function longestWaitMs(askedMs: number | undefined): number {
  const waitMs = askedWaitMs(askedMs);
  return waitMs + waitMs / JITTER_DIVISOR;
}
