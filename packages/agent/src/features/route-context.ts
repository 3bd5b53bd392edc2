import type { AnswerContext } from '../kit/http/route.js';
import type { Turns } from '../request/turns.js';
import type { LocalAgent } from './operations/agent/local-agent.js';

/** The parts of the agent that routes need to answer requests. */
export interface RouteContext extends AnswerContext {
  readonly local: LocalAgent;
  /** Limits the total time for which long-running tasks keep the event loop busy. */
  readonly turns: Turns;
}
