import type { TurnQueue } from '@konsul/runtime/internal';
import type { Offload } from '../host.js';
import type { AnswerContext } from '../kit/http/route.js';

/**
 * The parts of the agent that routes need to answer requests.
 *
 * @typeParam Local - what the routes need of this agent itself. A feature names only its own needs,
 * so that it does not depend on the features that provide the rest.
 */
export interface RouteContext<Local = unknown> extends AnswerContext {
  readonly local: Local;
  /** Limits the total time for which long-running tasks keep the event loop busy. */
  readonly turns: TurnQueue;
  readonly offload: Offload;
}
