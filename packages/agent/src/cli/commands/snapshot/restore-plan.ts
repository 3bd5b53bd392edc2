import type * as api from '@konsul/client/api';
import type { ImageOrigin } from '../../../features/operations/snapshots/archive.js';

/** The sentences of a plan that the servers have computed. */
export function planLines(
  plan: api.RestorePlan,
  { datacenter, clusterId, madeAt }: ImageOrigin,
  { isForced, isRecovery }: { readonly isForced: boolean; readonly isRecovery: boolean },
): readonly string[] {
  const { Datacenter: own, Replaced: replaced, NeedsForce: needsForce } = plan;
  const refusal = isRecovery ? undefined : plan.NeedsRecover;
  const data = plan.GlobalData === 'replaced' ? 'All data' : 'The local data';
  const kept = [
    ...(plan.KeptAreas > 0 ? [`network areas (${plan.KeptAreas})`] : []),
    ...(plan.KeptRegions > 0 ? [`the limits of regions (${plan.KeptRegions})`] : []),
  ];
  const force = isForced
    ? 'Global writes stop in all datacenters, until the unreachable voting datacenters are back.'
    : `The restore is refused: ${needsForce}`;
  return [
    ...originLines(plan, clusterId),
    `${data} of ${own} is replaced by that of ${datacenter} from ${madeAt}. Later changes to it are lost.`,
    ...replaced.map((one) => differenceLine(one, ['brought back', 'changed back', 'removed'])),
    ...(replaced.length === 0 ? ['  The compared entries do not differ.'] : []),
    'Running agents register their services and checks again.',
    ...(kept.length > 0 ? [`These stay: ${kept.join(', ')}.`] : []),
    ...globalLines(plan),
    ...(plan.Isolated === true
      ? isolationLines(own)
      : [...dialLines(plan, clusterId), ...primaryLines(plan)]),
    ...(plan.LosesVote ? [`${own} cannot vote for a primary until it has caught up.`] : []),
    ...(needsForce === '' ? [] : [force]),
    ...(refusal === undefined ? [] : [`The restore is refused: ${refusal}`]),
  ];
}

function isolationLines(own: string): readonly string[] {
  return [
    `This ${own} is isolated permanently: it neither connects to other datacenters nor accepts their requests.`,
    'It is the primary of a new federation, with a new id and secret, and writes its own global data.',
    'The network areas of the backup are dropped. retry_join_wan, consul_link, primary_datacenter and backup.command have no effect.',
    "Warning: the tokens and the certificate authority's key remain those of production. Guard this copy as you guard production.",
    'Tokens and global keys that you delete here stay in the history, unless global_data.history is "off".',
  ];
}

function unheardLines({
  Datacenter: own,
  UnheardMembers: members,
}: api.RestorePlan): readonly string[] {
  if (members === undefined) return [];
  return [
    `${own} does not return to the backup's federation, since none of its members (${members.join(', ')}) has contacted these servers. Tokens that were deleted since the backup work here. To return, link ${own} with a member, and restore again with -recover.`,
  ];
}

function dialLines(plan: api.RestorePlan, savedClusterId: string): readonly string[] {
  const { Datacenter: own, Dialled: dialled = [] } = plan;
  if (dialled.length === 0) return [];
  const advice = `They act as the real ${own} there. To test a backup, use -isolated instead.`;
  return [
    `The servers will connect to: ${dialled.join(', ')}.`,
    ...(plan.ClusterID === savedClusterId ? [] : [advice]),
  ];
}

/** The sentences for servers that compute no plan. */
export function unknownPlanLines({ datacenter, madeAt }: ImageOrigin, reason: string): string[] {
  return [
    `The plan is unknown: ${reason}`,
    `A restore replaces the local data by that of ${datacenter} from ${madeAt}.`,
    'In a federation it brings back no global data, and with automatic failover a restored primary loses that role.',
  ];
}

/** The limits of a restore that has succeeded; undefined if it has replaced all data. */
export function successNote(plan: api.RestorePlan | undefined): string | undefined {
  if (plan === undefined)
    return 'The servers have restored the backup. Global data was not checked.';
  if (plan.GlobalData === 'replaced') return unheardLines(plan)[0];
  if (entersFederation(plan)) {
    return `The servers of ${plan.Datacenter} have restored the backup, and merge its global data into the federation. The merge was not checked: run "konsul datacenter list" to see whether it is in sync.`;
  }
  return `The servers of ${plan.Datacenter} have restored the backup's local data. Global data comes from the federation, and was not checked: run "konsul datacenter list" to see whether it is in sync.`;
}

/** Whether the datacenter stays in a federation that the backup is not of. */
function isFromOutside({
  GlobalData: fate,
  BackupFederation: federation,
}: api.RestorePlan): boolean {
  return (fate === 'merged' || fate === 'copied') && federation !== 'same';
}

function entersFederation(plan: api.RestorePlan): boolean {
  return isFromOutside(plan) && plan.ForeignMerged;
}

/** Says so if the backup is of another cluster or federation, whatever the names of the datacenters. */
function originLines(plan: api.RestorePlan, savedClusterId: string): readonly string[] {
  const { Datacenter: own, ClusterID: clusterId, BackupFederation: federation } = plan;
  if (entersFederation(plan)) {
    return [
      'The backup is of another federation, and its global data enters this one: its tokens, management tokens included, become valid in every datacenter.',
    ];
  }
  const isOtherCluster = Boolean(clusterId && savedClusterId) && clusterId !== savedClusterId;
  const isOtherFederation =
    federation === 'other' && plan.Primary !== '' && plan.GlobalData !== 'rejoined';
  if (!isOtherCluster && !isOtherFederation) return [];
  const origin = `The backup is of another ${isOtherFederation ? 'federation' : 'cluster'}.`;
  const tokens = plan.GlobalData === 'replaced' ? 'tokens' : 'local tokens';
  return [`${origin} Its ${tokens} replace those of ${own}, so yours may stop working there.`];
}

/** The fate of the global data of a backup that is of another federation, or of none. */
function outsideLines(plan: api.RestorePlan): readonly string[] {
  const { Datacenter: own, Foreign: count } = plan;
  const pause = `Until it has caught up, usually for some seconds, ${own} serves the backup's global data: the backup's tokens work there, and this federation's do not, yours included, unless the backup has them.`;
  if (plan.ForeignMerged) {
    return [
      `Global entries of the backup that differ from this federation's, and are merged into it: ${count}. Where both have an entry, either value may win, even the older one.`,
      'To take only chosen entries, use -global instead of a whole restore.',
      pause,
    ];
  }
  const origin = plan.BackupFederation === 'none' ? 'was made outside a' : 'is of another';
  const [source, which] =
    plan.GlobalData === 'merged'
      ? ['the other datacenters', ", even those that equal the federation's"]
      : ['the primary', ' because they differ'];
  return [
    `Global data is not restored, since the backup ${origin} federation: ${own} copies it from ${source} again.`,
    `Global entries of the backup that are set aside${which}: ${count}.`,
    'To bring them into the federation, use -global instead of a whole restore.',
    pause,
  ];
}

function differenceLine(
  { Kind, OnlyInBackup, Different, NotInBackup }: api.RestoreDifference,
  words: readonly [string, string, string],
): string {
  const counts = [OnlyInBackup, Different, NotInBackup];
  const parts = counts.flatMap((count, at) => (count > 0 ? [`${count} ${words[at]}`] : []));
  return `  ${Kind}: ${parts.join(', ')}`;
}

function globalLines(plan: api.RestorePlan): readonly string[] {
  const { Datacenter: own, GlobalData: fate, NotRestored: differences, Foreign: foreign } = plan;
  if (fate === 'replaced') return unheardLines(plan);
  const silent = plan.Silent.join(', ');
  if (fate === 'rejoined') {
    return [
      `Global data is not restored: ${own} returns to the backup's federation, and takes the later writes of ${silent}. Their data is unknown here.`,
      `Until ${own} reaches them, it serves the backup's global data, with tokens that were deleted since.`,
    ];
  }
  const risks = [
    ...(plan.Primary === own
      ? ['Global writes that no other datacenter has copied yet are lost.']
      : []),
    ...(silent === ''
      ? []
      : [`The global data of ${silent} is unknown, since there was no answer.`]),
  ];
  if (isFromOutside(plan)) return [...outsideLines(plan), ...risks];
  const source =
    fate === 'merged'
      ? 'merges it with that of the other datacenters, whose later writes win'
      : 'copies it from the primary again';
  const foreignFate = plan.ForeignMerged
    ? 'They enter the whole federation; where it has the same entry, either value may win.'
    : 'They are set aside, unless the federation has them.';
  const words = ['deleted', 'changed', 'created'] as const;
  const isMissed = differences.some(({ OnlyInBackup, Different }) => OnlyInBackup + Different > 0);
  return [
    `Global data is not restored: ${own} ${source}.`,
    ...(differences.length > 0 ? ['These changes since the backup stay:'] : []),
    ...differences.map((one) => differenceLine(one, words)),
    ...(isMissed ? ['To bring such entries back, use -global instead of a whole restore.'] : []),
    ...(foreign > 0
      ? [`Global entries of the backup that ${own} never had: ${foreign}. ${foreignFate}`]
      : []),
    `Until it has caught up, ${own} serves the backup's global data, with tokens that were deleted since.`,
    ...risks,
  ];
}

function primaryLines(plan: api.RestorePlan): readonly string[] {
  const { Datacenter: own, Primary: primary, PrimaryAfter: after, GlobalData: fate } = plan;
  if (primary === '') return [`${own} is in no federation afterwards.`];
  if (after === 'moves') {
    return [
      `The primary moves from ${own} to ${plan.Candidates.join(' or ')}, by an election. Global writes wait for it, and the home stays.`,
    ];
  }
  if (after === 'stays') {
    const wait = fate === 'merged' ? ' Global writes wait until all members have answered it.' : '';
    return [`The primary stays ${primary}.${wait}`];
  }
  if (fate === 'rejoined') return [`The primary is unknown; in the backup it is ${primary}.`];
  if (primary !== own) return [`The primary is unknown; it was ${primary} when last heard.`];
  return [
    fate === 'merged'
      ? `The primary is unknown: ${own} keeps that role, unless an unreachable datacenter was promoted. It takes no global writes until all members answer, or you run "konsul cluster reconcile -force".`
      : `The next primary is unknown: ${own} loses that role, and cannot reach a majority that could elect another. If that majority is permanently lost, run "konsul datacenter promote -without=majority" to resume global writes.`,
  ];
}
