import { errorCodeOf } from '@konsul/client/internal';
import type {
  AgentApi,
  FollowedPath,
  FollowedValue,
  FollowWorld,
} from '@konsul/discovery/internal';
import type { PlanAnswers, Reading } from '../core/plan-source.js';
import { followAgent } from './agent-call.js';

/** One read of a plan. */
export interface PlanRead {
  readonly route: keyof PlanAnswers;
  readonly params: Readonly<Record<string, string>>;
  readonly query: Readonly<Record<string, string | boolean | undefined>>;
}

const ACCESS = 'GET /v1/connect/access/*name';
/** A denial that was written during an outage of the agent is noticed this soon after it. */
const ACCESS_PACE = { retryMsMax: 1000 };
const PACES: Partial<Record<keyof PlanAnswers, Pick<FollowedPath, 'retryMsMax' | 'intervalMs'>>> = {
  [ACCESS]: ACCESS_PACE,
  'GET /v1/connect/intentions/match': ACCESS_PACE,
  // A prepared query does not block.
  'GET /v1/query/:id/execute': { intervalMs: 5000 },
};

/** Keeps the outcome of one read current, from its creation until {@link stop}. */
export class PlanWatch {
  /** Undefined until the first attempt has ended. */
  reading: Reading<unknown> | undefined;
  readonly #followed: FollowedValue;
  #isStopped = false;

  /** @param onChange - called after each new answer, a new refusal, and a failure of the first read. */
  constructor(world: FollowWorld, read: PlanRead, onChange: (reading: Reading<unknown>) => void) {
    const { route, params, query } = read;
    const set = (reading: Reading<unknown>): void => {
      this.reading = reading;
      if (!this.#isStopped) onChange(reading);
    };
    let refused: Pick<Reading<unknown>, 'refusal'> = {};
    const api = route === ACCESS ? missingIfUnsupported(world.api) : world.api;
    const options = {
      ...{ params, query, ...PACES[route] },
      onValue: (value: unknown): void => {
        if (value !== undefined) set({ value });
        // An agent that lacks a route does not block, and its next 404 is no news.
        else if (this.reading === undefined || Object.keys(this.reading).length > 0) set({});
      },
      onRefused: (refusal: string): void => {
        refused = { refusal };
        if (this.reading && this.reading.refusal !== refusal) set({ ...this.reading, refusal });
      },
    };
    this.#followed = followAgent({ ...world, api }, route, options as never);
    this.#followed.start().catch((error: Error) => {
      set({ error, ...refused });
      this.#followed.followLater();
    });
  }

  stop(): void {
    this.#isStopped = true;
    this.#followed.stop();
  }
}

/** A route is missing, too, if the agent has it and its servers do not, as during an upgrade. */
function missingIfUnsupported(api: AgentApi): AgentApi {
  return {
    address: api.address,
    async send(call) {
      const answer = await api.send(call);
      const isMissing = answer.status !== 200 && errorCodeOf(answer) === 'UNSUPPORTED';
      return isMissing ? { ...answer, status: 404, index: 0 } : answer;
    },
  };
}
