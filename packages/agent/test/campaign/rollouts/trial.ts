import type { Failure } from '../../rollouts/application.js';
import type { Call } from '../call.js';

/** All keys of the workload are below this prefix. */
export const KEYS = 'global/rollouts/';

/** A rollout changes the key `a` from `old` to this value, and creates the key `b` with it. */
export const NEW = 'new';

/**
 * How an application in the first wave reacts to the new value. Besides failing, it can show a new
 * check that is critical for a few seconds (`hiccup`), or go into `maintenance`.
 */
export type Reaction = Failure | 'hiccup' | 'maintenance';

/** The choices for one rollout. Its items are its own, and are named after it. */
export interface Plan {
  /** The name of the rollout, of its application, and of its items. */
  readonly name: string;
  /**
   * - `keys`: only the two keys.
   * - `prefix`: the two keys, by a plain transaction below a rollout prefix.
   * - `allow`: also a new intention that allows `web`.
   * - `lift`: also an intention for `web` that changes from deny to allow.
   * - `policy`: also the deletion of a policy that a token links.
   */
  readonly cargo: 'keys' | 'prefix' | 'allow' | 'lift' | 'policy';
  /** The datacenters of all waves. */
  readonly waves: readonly (readonly string[])[];
  readonly holdMs: number;
  readonly reaction: Reaction | undefined;
}

/** A write of an item that a rollout changes. */
export interface Rival {
  readonly call: Call;
  /** The key `a`, or the source of an intention. */
  readonly item: 'a' | 'web' | 'intruder';
  /** The value or the action that the write leaves; undefined for a deletion. */
  readonly result: string | undefined;
  /** After a denial: a read of the intention in the same datacenter. */
  readonly echo?: Call;
}

/** A read of a rollout's intention or policy, between two reads of its key `b`. */
export type Sample = readonly [before: Call, item: Call, after: Call];

/** One rollout, and all that the clients did about it. */
export interface Trial extends Plan {
  /** The path of the token that links the policy. */
  readonly tokenPath: string | undefined;
  /** The writes that made the items and the token. */
  readonly preparation: readonly Call[];
  readonly start: Call;
  /** The application's report of its {@link Reaction}, and of the end of a hiccup. */
  harm?: Call;
  relief?: Call;
  readonly steering: Call[];
  readonly rivals: Rival[];
  readonly samples: Sample[];
  /** An update of the token's description, by a client that sends back all else that it read. */
  rename?: Call;
  /** Writes that no rollout may refuse. */
  readonly bystanders: { readonly rule: 9 | 13; readonly call: Call }[];
  /** Requests that must fail. */
  readonly trespasses: { readonly rule: 12 | 13; readonly call: Call }[];
}

export function keyOf({ name }: Plan, key: string): string {
  return `${KEYS}${name}/${key}`;
}

export function intentionPath({ name }: Plan, source: string): string {
  return `/v1/connect/intentions/exact?source=${source}&destination=${name}`;
}

export function policyPath({ name }: Plan): string {
  return `/v1/acl/policy/name/${name}`;
}

export function hasIntention({ cargo }: Plan): boolean {
  return cargo === 'allow' || cargo === 'lift';
}

/** The number of a datacenter's wave, counted from 1. */
export function waveOf({ waves }: Plan, datacenter: string): number {
  return 1 + waves.findIndex((names) => names.includes(datacenter));
}

/** The datacenter in which the application runs. */
export function canaryOf({ waves }: Plan): string {
  return waves[0]?.[0] ?? '';
}
