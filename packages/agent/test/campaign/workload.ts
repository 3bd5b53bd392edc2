import type { Rng } from '@konsul/runtime';
import type { SimulatedFederation } from '../../src/testing/index.js';
import type { Call } from './call.js';
import type { Client } from './client.js';
import type { Timeline } from './timeline.js';

/**
 * Clients that use one part of the API while faults happen, and the check of what they saw. A
 * workload shares the federation with others, so it keeps to keys and names of its own.
 */
export interface Workload {
  /** Its name in scripts. */
  readonly name: string;
  /** Whether the guides make its promises for the fallback path of global writes, too. */
  readonly allowsFallback?: boolean;
  /** Runs the clients until `isOver`, and resolves with the check. */
  run(context: WorkloadContext): Promise<Check>;
}

/** Runs after all workloads have ended, the federation has recovered and all copies are equal. */
export type Check = (end: Ending) => readonly Violation[] | Promise<readonly Violation[]>;

export interface WorkloadContext {
  readonly federation: SimulatedFederation;
  /** The first is the primary at the start. */
  readonly datacenters: readonly string[];
  /** Independent of all other steps of the script, so that shrinking does not change the choices. */
  readonly rng: Rng;
  readonly timeline: Timeline;
  /** Resolves once all faults have ended and every datacenter accepts global writes again. */
  readonly recovered: Promise<void>;
  /** @param place - an agent, or a datacenter for a random agent of it. Default: any agent. */
  client(name: string, place?: string): Client;
  nowMs(): number;
  /** Whether the workload's time in the script is over. */
  isOver(): boolean;
  /** Sleeps for a random time between the bounds, or for exactly `minMs`. */
  sleep(minMs: number, maxMs?: number): Promise<void>;
  /** Counts something that really happened, for the summary, under the workload's name. */
  count(what: string, amount?: number): void;
}

/** The global data that all datacenters agree on at the end. */
export interface Ending {
  /** The values of all global keys. */
  readonly keys: ReadonlyMap<string, string>;
  /** The lists of all datacenters, as they were before any check ran. */
  readonly setAside: readonly SetAsideItem[];
}

export interface SetAsideItem {
  readonly datacenter: string;
  readonly key: string;
  readonly index: number;
  /** Undefined for a deletion. */
  readonly value: string | undefined;
}

/** A broken promise. */
export interface Violation {
  /** The promise in the guides' words, without details: shrinking keeps a script that breaks it. */
  readonly promise: string;
  readonly detail: string;
  /** The few calls that show it. */
  readonly calls: readonly Call[];
}
