import type { ClusterRef, ClusterServer, NameRecord } from './record.js';
import type { Outcome, Report } from './report.js';
import type { Probe } from './rounds.js';

export type NamesInput =
  /** Gossip lists a server as alive, or, without `server`, a known cluster has called. */
  | (ClusterRef & {
      readonly type: 'seen';
      readonly server?: ClusterServer;
      /** Whether it has only shown up in a join that may come from an unrelated federation. */
      readonly isTentative?: boolean;
    })
  | { readonly type: 'reported'; readonly datacenter: string; readonly report: Report }
  /** A message that proves nothing says that a datacenter knows rivals of this cluster. */
  | { readonly type: 'doubted'; readonly datacenter: string }
  | {
      readonly type: 'probed';
      readonly probe: Probe;
      readonly startedMs: number;
      /** By cluster id. */
      readonly outcomes: ReadonlyMap<string, Outcome>;
    }
  /** A record from the disk, or from another server of this datacenter. */
  | { readonly type: 'learned'; readonly record: NameRecord }
  /** A record from another datacenter. */
  | {
      readonly type: 'heard';
      readonly record: NameRecord;
      readonly isAdmitted: boolean;
      /** Whether the record is the sender's own, and the sender says that it is a copy. */
      readonly isOfCopy?: boolean;
    }
  | (ClusterRef & { readonly type: 'admit' })
  | { readonly type: 'free'; readonly datacenter: string };

export type NamesEffect =
  Probe | { readonly type: 'changed'; readonly before: NameRecord; readonly record: NameRecord };
