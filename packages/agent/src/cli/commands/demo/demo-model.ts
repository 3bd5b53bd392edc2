import type { DemoCluster } from './demo-cluster.js';
import type { DemoStep } from './demo-step.js';
import type { DemoStage } from './stage.js';
import type { DemoTopology } from './topology.js';

/** A demo: a cluster, and the steps that demonstrate it. */
export interface DemoModel {
  readonly topology: DemoTopology;
  /** The title of the first step, which starts the agents. */
  readonly opening: string;
  /** The steps after the first one. */
  readonly steps: readonly DemoStep<DemoStage>[];
  /**
   * Commands that the user can try from another terminal.
   *
   * @param program - the command that starts this program.
   */
  readonly commandsToTry: (cluster: DemoCluster, program: string) => readonly string[];
}
