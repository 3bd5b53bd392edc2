import type { Permission } from './http-permissions.js';
import type { RegisteredProxy } from './registered-proxy.js';

/** An instance in a list of the API. */
export interface ListedInstance {
  readonly Node: {
    readonly Address: string;
    readonly TaggedAddresses?: Readonly<Record<string, string>> | null;
  };
  readonly Service: {
    readonly Address: string;
    readonly Port: number;
    readonly TaggedAddresses?: Readonly<
      Record<string, { readonly Address: string; readonly Port: number }>
    >;
    readonly Weights?: { readonly Passing: number; readonly Warning?: number };
  };
  /** The checks of the instance and of its node. */
  readonly Checks?: readonly { readonly Status: string }[] | null;
}

/** An intention in a list of the API. */
export interface ListedIntention {
  readonly SourceName: string;
  readonly DestinationName?: string;
  readonly Action?: string;
  readonly Permissions?: readonly Permission[];
}

/** The answer of a prepared query. */
export interface QueryResult {
  readonly Service: string;
  readonly Datacenter: string;
  readonly Nodes: readonly ListedInstance[] | null;
}

/** The routes of the agent's API that plans read, with the parts of their answers that matter. */
export interface PlanAnswers {
  'GET /v1/agent/service/*id': RegisteredProxy;
  'GET /v1/agent/connect/ca/leaf/:service': {
    readonly CertPEM: string;
    readonly PrivateKeyPEM: string;
  };
  'GET /v1/agent/connect/ca/roots': {
    readonly TrustDomain: string;
    readonly Roots: readonly { readonly RootCert: string }[] | null;
  };
  'GET /v1/config/:kind': readonly { readonly Name: string }[];
  'GET /v1/config/:kind/:name': object;
  'GET /v1/connect/access/*name': {
    readonly Intentions: readonly ListedIntention[];
    readonly DefaultAllow: boolean;
    readonly Regions: readonly { readonly Datacenters: readonly string[] }[];
  };
  'GET /v1/connect/intentions/match': Readonly<Record<string, readonly ListedIntention[] | null>>;
  'GET /v1/connect/region/*name': { readonly Allowed: boolean; readonly Reason: string };
  'GET /v1/health/connect/*name': readonly ListedInstance[];
  'GET /v1/health/service/*name': readonly ListedInstance[];
  'GET /v1/query/:id/execute': QueryResult;
}

/** The outcome of a read. Without any field, the agent has no such thing. */
export interface Reading<Value> {
  /** The last answer. It stays while later reads fail. */
  readonly value?: Value;
  /** The failure of the first read, until one succeeds. */
  readonly error?: Error;
  /** The agent's reason, while it refuses the token. */
  readonly refusal?: string;
}

/** A pure function that makes a plan. It returns undefined while it lacks an answer. */
export type Planner<Input, Plan> = (source: PlanSource, input: Input) => Plan | undefined;

/** The only input of a planner beside its arguments. */
export interface PlanSource {
  /**
   * Gives the answer of a route, or undefined until the first attempt has ended. It never waits,
   * so a planner asks for all independent answers before it looks at one.
   */
  read<Route extends keyof PlanAnswers>(
    route: Route,
    params?: Readonly<Record<string, string>>,
    query?: Readonly<Record<string, string | boolean | undefined>>,
  ): Reading<PlanAnswers[Route]> | undefined;
  /**
   * Gives the last plan that a planner has made for this input, which must be JSON. So a part that
   * waits for an answer holds back nothing else. An unchanged part stays the same object.
   */
  part<Input, Plan>(planner: Planner<Input, Plan>, input: Input): Plan | undefined;
}

/** Whether the agent has answered a read, if only with a refusal. */
export function isAnswered<Value>(reading: Reading<Value> | undefined): reading is Reading<Value> {
  return reading !== undefined && (reading.error === undefined || reading.refusal !== undefined);
}
