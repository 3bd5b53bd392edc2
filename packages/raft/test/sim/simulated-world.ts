import type { Rng } from '@konsul/runtime/core';
import type { RaftMessage } from '../../src/core/index.js';
import type { PlantedBug } from '../planted/planted-bug.js';
import type { Conditions } from './conditions.js';
import type { EventQueue } from './event-queue.js';
import type { Invariants, Servers } from './invariants.js';
import type { SimulatedServer } from './simulated-server.js';

/** The surroundings of a server. */
export interface SimulatedWorld extends Servers {
  readonly queue: EventQueue;
  readonly conditions: Conditions;
  readonly plantedBug: PlantedBug | undefined;
  readonly invariants: Invariants;
  /** The state hash of every snapshot ever taken, by identifier. */
  readonly images: Map<string, number>;
  isHealed: boolean;
  readonly onElected: (server: SimulatedServer) => void;
  /**
   * Returns a separate random source for each `concern`, so that unrelated events do not change its
   * numbers.
   */
  rngFor(concern: string): Rng;
  record(text: string): void;
  transmit(message: RaftMessage): void;
}
