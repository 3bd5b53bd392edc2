import type { DemoNode } from './topology.js';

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
