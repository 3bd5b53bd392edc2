import type { Rollout } from '../rollouts/rollout-answer';
import type { Change } from './changes';
import type { GlobalData } from './global-data';
import type { Reached } from './map-layout';
import type { Opinion } from './opinions';

/** A part of the answer, or the reason why it is missing. */
export interface Part<T> {
  readonly Value: T | null;
  readonly Error: string;
  readonly Denied: boolean;
}

export interface RaftServer {
  readonly Name: string;
  readonly Address: string;
  readonly Version: string;
  readonly Status: string;
  readonly Leader: boolean;
  readonly Voter: boolean;
  readonly Healthy: boolean;
  readonly LastContactMs: number | null;
  readonly LastIndex: number;
  readonly StableSince: string;
}

export interface Cause {
  readonly Status: string;
  readonly Service: string;
  readonly CheckID: string;
  readonly CheckName: string;
  readonly Output: string;
  readonly Nodes: readonly string[];
  readonly Services: readonly string[];
  readonly InstanceCount: number;
  readonly Since: string | null;
  /** A change of global data shortly before the failure. */
  readonly JustBefore: Change | null;
}

export interface Certificate {
  readonly Name: string;
  readonly Expires: string;
  readonly Nodes: readonly string[];
}

/** The answer of `/v1/internal/ui/now`. */
export interface NowAnswer {
  readonly Datacenter: string;
  readonly Node: string;
  readonly Version: string;
  readonly Leader: Part<string>;
  readonly Raft: Part<{
    readonly Warnings: readonly string[];
    readonly Servers: readonly RaftServer[];
  }>;
  /** The gossip members; null if the answer is about another datacenter than the agent's own. */
  readonly Members: null | Part<{
    readonly Alive: number;
    readonly FailedCount: number;
    readonly Failed: readonly { readonly Name: string; readonly Address: string }[];
  }>;
  readonly Causes: Part<readonly Cause[]>;
  /** How each server sees the others. Empty unless a running server is unhealthy. */
  readonly Opinions: readonly Opinion[];
  /** The services without a working instance. */
  readonly DownServices: readonly string[];
  readonly Certificates: readonly Certificate[];
  readonly Reached: Part<readonly Reached[]>;
  readonly GlobalData: Part<GlobalData>;
  /** The rollouts that are active or were halted recently. */
  readonly Rollouts: Part<readonly Rollout[]>;
  readonly Changes: Part<readonly Change[]>;
}
