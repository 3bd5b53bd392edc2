import type { CheckRegistration } from '../../../config/definitions.js';
import type { CheckStatus, ServiceDefinition } from '../catalog/model.js';

/** The log format of this feature's commands. */
export const AGENTLESS_FORMAT = 10;

/** The outcome of a heartbeat, of a probe, or of waiting for either in vain. */
export interface CheckResult {
  readonly status: CheckStatus;
  readonly output: string;
  /** Whether the check is critical because nothing was heard: no heartbeat, or no answer. */
  readonly isSilent: boolean;
}

/** A check of an instance, with its last written result. */
export interface InstanceCheck extends CheckResult {
  readonly id: string;
  /**
   * It lacks `id`, `serviceId`, `status` and `token`, so that many instances can share it. Its headers
   * may hold secrets, and must appear in no answer.
   */
  readonly definition: CheckRegistration;
}

/** When and why an instance has left the catalog. */
export interface Hiding {
  readonly atWallMs: number;
  /** True if `DeregisterCriticalServiceAfter` has passed; false if the instance was silent. */
  readonly isBySetting: boolean;
}

/** A service instance that belongs to the datacenter, since it has no agent. */
export interface Instance {
  /** The catalog's node for the service's address. */
  readonly node: string;
  /** The same as the id of `service`. */
  readonly id: string;
  readonly service: ServiceDefinition;
  /** Whether it was registered from its own address. Calls from other addresses do not find it. */
  readonly isBound: boolean;
  readonly checks: readonly InstanceCheck[];
  /** The notes of its maintenance check; empty: it is not in maintenance. */
  readonly maintenance: string;
  /** Undefined while the catalog lists the instance. */
  readonly hidden: Hiding | undefined;
  /** The index at which its service or the definitions of its checks were last written. */
  readonly registrationIndex: number;
}

export function isTtl({ definition }: InstanceCheck): boolean {
  return definition.ttlMs !== undefined;
}

/** Whether an instance has checks, and none of them hears anything. */
export function isSilent({ checks }: Instance): boolean {
  return checks.length > 0 && checks.every((check) => check.isSilent);
}

/** Whether an instance has a TTL check that has not expired. */
export function sendsHeartbeats({ checks }: Instance): boolean {
  return checks.some((check) => isTtl(check) && !check.isSilent);
}

/** Whether a result of this check that is not critical brings a hidden instance back. */
export function canBringBack(check: InstanceCheck, { isBySetting }: Hiding): boolean {
  return isTtl(check) || !isBySetting;
}

/** Names one registration of an instance. A change is void once the instance is gone or registered again. */
export type RegistrationKey = Pick<Instance, 'node' | 'id' | 'registrationIndex'>;

/** A change that the leader makes on its own. One that no longer applies is skipped. */
export type Change =
  /** Also brings a hidden instance back, if the status is not critical and `canBringBack` holds. */
  | (RegistrationKey & CheckResult & { readonly type: 'result'; readonly checkId: string })
  /** Void if the instance is hidden, or has no critical check. */
  | (RegistrationKey & Hiding & { readonly type: 'hide' })
  /** Removes a hidden instance for good. Void if the instance is listed. */
  | (RegistrationKey & { readonly type: 'forget' })
  /** Stores an instance as it was before a restore, in place of all that hold its ids. */
  | { readonly type: 'restore'; readonly instance: Instance }
  /** The result of an external node's check. Void unless the check still has this `modifyIndex`. */
  | {
      readonly type: 'external';
      readonly node: string;
      readonly checkId: string;
      readonly modifyIndex: number;
      readonly status: CheckStatus;
      readonly output: string;
    };

/** A caller's change of a registered instance. */
export type Edit =
  | { readonly type: 'deregister' }
  /** Empty notes end the maintenance. */
  | { readonly type: 'maintenance'; readonly notes: string }
  | { readonly type: 'add-check'; readonly check: InstanceCheck }
  | { readonly type: 'remove-check'; readonly checkId: string };

/** The leader's limits. They travel in the log, so that all servers decide alike. */
export interface Limits {
  readonly instanceCountMax: number;
  readonly probesPerSecondMax: number;
}
