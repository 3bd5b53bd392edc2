import type * as api from '@konsul/client/api';
import { formatGoDuration } from '@konsul/runtime/internal';
import { flagsView } from '../../../kit/plain-views.js';
import { fromByteString } from '../../../store/byte-string.js';
import type { GlobalKind } from '../../global-kind.js';
import type { ElectionReport, UnheldReport, VoterLinkReport } from './election-report.js';
import type { FederationReport, JoinForecast } from './messages.js';
import type { SetAsideItem } from './table.js';

/** JSON of a datacenter's role and state in its federation. */
export function federationView(report: FederationReport): api.FederationStatus {
  const { primary, datacenter, election, offering = [], unanswered = [], unheld } = report;
  return {
    Datacenter: datacenter,
    Role: primary === '' ? 'none' : primary === datacenter ? 'primary' : 'secondary',
    Primary: primary,
    ...(primary === '' || report.home === undefined ? {} : { Home: report.home }),
    Epoch: report.epoch,
    Members: report.members,
    State: report.state,
    ...(report.reason === ''
      ? {}
      : ({ Reason: report.reason, Heard: report.heard } satisfies Partial<api.FederationStatus>)),
    Lag: durationOf(report.lagSeconds),
    ...(report.followers.length === 0
      ? {}
      : ({
          Secondaries: report.followers.map(followerView),
        } satisfies Partial<api.FederationStatus>)),
    ProofAge: durationOf(report.proofAgeSeconds),
    LastError: report.lastError,
    ConnectedDatacenters: report.connectedCount,
    ...(report.silent.length === 0
      ? {}
      : ({ Silent: report.silent } satisfies Partial<api.FederationStatus>)),
    SetAside: report.setAsideCount,
    OwnGlobalItems: report.ownItemCount,
    GlobalItems: report.itemCount,
    Removals: report.cuts,
    Federation: report.mark,
    ...(election && { Election: electionView(election) }),
    ...(offering.length === 0 ? {} : { Offering: offering }),
    ...(unanswered.length === 0 ? {} : { Unanswered: unanswered }),
    ...(unheld && { Unheld: unheldView(unheld) }),
  };
}

function electionView({
  voters,
  leader,
  term,
  failureTolerance,
  hubs,
  missingLinks,
  outdated,
}: ElectionReport): api.FederationElection {
  const isLeading = voters.some(({ isReachable }) => isReachable);
  return {
    Voters: voters.map(({ datacenter, isWitness, isReachable }) => ({
      Datacenter: datacenter,
      Witness: isWitness,
      ...(isLeading ? { Reachable: isReachable } : {}),
    })),
    Leader: leader,
    Term: term,
    ...(isLeading ? { FailureTolerance: failureTolerance } : {}),
    ...(hubs.length === 0 ? {} : { Hubs: hubs }),
    ...(missingLinks.length === 0 ? {} : { MissingLinks: missingLinks.map(linkView) }),
    ...(outdated.length === 0 ? {} : { Outdated: outdated }),
  };
}

function linkView({ between }: VoterLinkReport): api.VoterLink {
  return { Between: between };
}

function unheldView({
  afterIndex,
  upToIndex,
  itemCount,
  ageSeconds,
  lacking,
}: UnheldReport): api.UnheldWrites {
  return {
    ...(afterIndex === 0 ? {} : { AfterIndex: afterIndex, Items: itemCount }),
    UpToIndex: upToIndex,
    Age: durationOf(ageSeconds),
    Lacking: [...lacking].sort(),
  };
}

function followerView({
  datacenter,
  lagSeconds,
}: FederationReport['followers'][number]): api.SecondaryLag {
  return { Datacenter: datacenter, Lag: durationOf(lagSeconds) };
}

/** JSON of a forecast of joining a federation. */
export function forecastView({ added, replaced, removed }: JoinForecast): api.FederationPreview {
  const listOf = ({ count, keys }: JoinForecast['added']): api.FederationKeyList => ({
    Count: count,
    Keys: keys.map(fromByteString),
  });
  return { Added: listOf(added), Replaced: listOf(replaced), Removed: listOf(removed) };
}

function durationOf(seconds: number | undefined): string | null {
  return seconds === undefined ? null : formatGoDuration(Math.round(seconds * 1000) * 1_000_000);
}

/** JSON of a set-aside item. */
export function setAsideView(kinds: readonly GlobalKind[], item: SetAsideItem): api.SetAsideItem {
  return {
    Key: fromByteString(item.key),
    Reason: item.reason,
    IsDeletion: item.isDeleted,
    ...(item.isDeleted ? { Value: null } : contentView(kinds, item)),
    Version: `${item.run}@${item.index}`,
    Index: item.atIndex,
    SetAsideAt: item.setAsideMs === 0 ? null : new Date(item.setAsideMs).toISOString(),
  };
}

/**
 * JSON of a set-aside item's value. If this release cannot decode the value, its raw bytes are
 * shown.
 */
function contentView(
  kinds: readonly GlobalKind[],
  { key, kind: kindNumber, value }: SetAsideItem,
): Pick<api.SetAsideItem, 'Flags' | 'Value'> {
  const kind = kinds.find(({ number }) => number === kindNumber);
  if (kind === undefined || kind.problemOf(key, value) !== undefined) {
    return { Value: Buffer.from(value).toString('base64') };
  }
  const content = kind.contentOf(value);
  return {
    ...(content.flags === undefined ? {} : { Flags: flagsView(content.flags) }),
    Value: Buffer.from(content.value).toString('base64'),
  };
}
