import type { Finding } from '../../core/audit.js';
import type { LogPosition } from '../../core/member.js';
import type { Schema } from '../../schema.js';
import type { Audit } from '../../wire/command-codec.js';
import type { Codec } from '../codec.js';
import type { Host } from '../host.js';

/** The questions that a state has for its server. */
export interface StateHooks {
  /** The term in which this server leads. Nobody awaits the answers of other entries here. */
  leadingTerm(): number | undefined;
  /** The number of committed entries after an audit; 0 for one that this server leads. */
  lagOf(index: number): number;
  /** Whether the state has applied its own log from before this process, and all entries of earlier leaders. */
  hasCaughtUp(): boolean;
  isSkipped(position: LogPosition): boolean;
  /** Resolves if the group skips an entry that has failed, and otherwise rejects. */
  onFailure(position: LogPosition, error: unknown): Promise<void>;
}

export interface StateParts {
  readonly commands: Schema;
  readonly codec: Codec;
  readonly host: Host;
  readonly hooks: StateHooks;
}

/** The last audit entry that a replica has applied. */
export interface AppliedAudit {
  readonly index: number;
  readonly audit: Audit;
  /** Undefined if the entry was too old to be worth the work. */
  readonly finding: Finding | undefined;
}

/** A replica that stays, because the leader's image did not hash alike after its restore. */
export interface KeptReplica {
  readonly reason: string;
  /** Otherwise only an audit has found a difference. */
  readonly hasOtherOutcomes: boolean;
  /** A program may have changed since, so the replica is audited again. */
  readonly isDue: boolean;
}
