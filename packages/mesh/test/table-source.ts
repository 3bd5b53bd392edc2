import { buildRequest } from '@konsul/client/internal';
import type { PlanSource, Reading } from '../src/core/plan-source.js';

/** Stands for a read whose first attempt has not ended. */
export const PENDING: unique symbol = Symbol('pending');

/** Answers the reads of planners from a table, by the path after `/v1/`. Other paths are missing. */
export class TableSource implements PlanSource {
  readonly asked: Set<string> = new Set();
  readonly #answers: Readonly<Record<string, unknown>>;

  /** @param answers - values, errors of first reads, or {@link PENDING}. */
  constructor(answers: Readonly<Record<string, unknown>>) {
    this.#answers = {
      'agent/connect/ca/roots': { TrustDomain: 'x.consul', Roots: [] },
      ...answers,
    };
  }

  read(route: string, params: object = {}, query: object = {}): Reading<never> | undefined {
    const options = { params, query: { ...query, stale: false } };
    const path = buildRequest(route, options as never).target.slice('/v1/'.length);
    this.asked.add(path);
    const value = this.#answers[path];
    if (value === PENDING) return undefined;
    if (value instanceof Error) return { error: value };
    return value === undefined ? {} : { value: value as never };
  }

  part<Input, Plan>(planner: (source: PlanSource, input: Input) => Plan, input: Input): Plan {
    return planner(this, input);
  }
}

/** A list of the API with one instance on each host. */
export function instancesAt(...hosts: readonly string[]): readonly object[] {
  return hosts.map((Address) => ({ Node: { Address }, Service: { Address: '', Port: 80 } }));
}
