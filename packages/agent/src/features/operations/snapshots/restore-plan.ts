import type * as api from '@konsul/client/api';
import type { Codec } from '../../../store/codec.js';
import { count, flag, many, messageCodec, text, texts } from '../../../store/message.js';

/** The differences between a backup and the present data, for one kind of entries. */
export interface Difference {
  readonly kind: string;
  readonly onlyInBackup: number;
  readonly different: number;
  readonly notInBackup: number;
}

/** The effects that a restore would have. {@link api.RestorePlan} explains the fields. */
export interface RestorePlan {
  readonly datacenter: string;
  readonly clusterId: string;
  readonly backupFederation: string;
  readonly replaced: readonly Difference[];
  readonly globalData: string;
  readonly notRestored: readonly Difference[];
  readonly foreignCount: number;
  readonly isForeignMerged: boolean;
  readonly keptAreaCount: number;
  readonly keptRegionCount: number;
  readonly primary: string;
  readonly primaryAfter: string;
  readonly candidates: readonly string[];
  readonly losesVote: boolean;
  readonly silent: readonly string[];
  readonly needsForce: string;
  readonly needsRecover: string;
  readonly isIsolated: boolean;
  readonly dialled: readonly string[];
  readonly unheardMembers: readonly string[];
}

const differenceCodec = messageCodec<Difference>({
  kind: text(1),
  onlyInBackup: count(2),
  different: count(3),
  notInBackup: count(4),
});

/** Codec of {@link RestorePlan}. */
export const restorePlanCodec: Codec<RestorePlan> = messageCodec({
  datacenter: text(1),
  replaced: many(2, differenceCodec),
  globalData: text(3),
  notRestored: many(4, differenceCodec),
  foreignCount: count(5),
  isForeignMerged: flag(6),
  keptAreaCount: count(7),
  keptRegionCount: count(8),
  primary: text(9),
  primaryAfter: text(10),
  candidates: texts(11),
  losesVote: flag(12),
  silent: texts(13),
  needsForce: text(14),
  clusterId: text(15),
  backupFederation: text(16),
  isIsolated: flag(17),
  dialled: texts(18),
  unheardMembers: texts(19),
  needsRecover: text(20),
});

/** The JSON of a plan. */
export function restorePlanView(plan: RestorePlan): api.RestorePlan {
  return {
    Datacenter: plan.datacenter,
    ClusterID: plan.clusterId,
    BackupFederation: plan.backupFederation,
    Replaced: plan.replaced.map(differenceView),
    GlobalData: plan.globalData,
    NotRestored: plan.notRestored.map(differenceView),
    Foreign: plan.foreignCount,
    ForeignMerged: plan.isForeignMerged,
    KeptAreas: plan.keptAreaCount,
    KeptRegions: plan.keptRegionCount,
    Primary: plan.primary,
    PrimaryAfter: plan.primaryAfter,
    Candidates: plan.candidates,
    LosesVote: plan.losesVote,
    Silent: plan.silent,
    NeedsForce: plan.needsForce,
    ...(plan.needsRecover === '' ? {} : { NeedsRecover: plan.needsRecover }),
    Isolated: plan.isIsolated,
    Dialled: plan.dialled,
    ...(plan.unheardMembers.length === 0 ? {} : { UnheardMembers: plan.unheardMembers }),
  };
}

function differenceView(difference: Difference): api.RestoreDifference {
  return {
    Kind: difference.kind,
    OnlyInBackup: difference.onlyInBackup,
    Different: difference.different,
    NotInBackup: difference.notInBackup,
  };
}
