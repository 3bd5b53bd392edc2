import type { DemoCluster } from './demo-cluster.js';
import type { DemoStage } from './stage.js';
import type { DemoNode, DemoTopology } from './topology.js';

/** A demo: a cluster, and the steps that demonstrate it. */
export interface DemoModel {
  readonly topology: DemoTopology;
  /** The title of the first step, which starts the agents. */
  readonly opening: string;
  /** The explanation of the first step. */
  readonly explanation?: readonly string[];
  /** The steps after the first one. */
  readonly steps: readonly DemoStep<DemoStage>[];
  /**
   * Commands that the user can try from another terminal.
   *
   * @param program - the command that starts this program.
   */
  readonly commandsToTry: (cluster: DemoCluster, program: string) => readonly string[];
}

/** The result of a step. */
export interface StepOutcome {
  /** Whether the result is the expected one. */
  readonly holds: boolean;
  /** The observed result, to show if it is not the expected one. */
  readonly saw: string;
}

/** One step of the demo: it shows a feature and checks the result. */
export interface DemoStep<Stage> {
  readonly title: string;
  /** Lines below the title that explain the step's words to a newcomer. */
  readonly explanation?: readonly string[];
  /** The expected result, as one sentence without a full stop. */
  readonly expectation: string;
  /** The agents whose logs are shown if the step fails. */
  readonly agents: readonly DemoNode[];
  /**
   * Runs the step. It must finish in bounded time. If it rejects, the error counts as the observed
   * result.
   */
  run(stage: Stage): Promise<StepOutcome>;
}
