import { demandAll } from '../../../kit/access-rules.js';
import {
  type NoRequest,
  noRequestCodec,
  outcomeCodec,
  textCodec,
} from '../../../kit/plain-codecs.js';
import { outcomeOf } from '../../../kit/write-outcome.js';
import type { ReadEndpoint, ServerEndpoint } from '../../../request/endpoint.js';
import { type CommandFailure, commandFailure } from '../../../store/command-failure.js';
import { entryOf } from '../../../store/command-set.js';
import {
  flag,
  listCodec,
  maybeNested,
  messageCodec,
  nested,
  text,
  texts,
} from '../../../store/message.js';
import { tablesIndex } from '../../../store/state.js';
import { summaryPlaces } from '../../data/summary/endpoints.js';
import type { GlobalWriteEndpoint } from '../../global-rule.js';
import {
  applyChange,
  applyRemoval,
  deleteEntry,
  type EntryRemoval,
  setEntry,
} from '../../mesh/config-entries/commands.js';
import { ROUTING_KINDS } from '../../mesh/config-entries/destinations.js';
import { entryRule } from '../../mesh/config-entries/endpoints.js';
import { shapeProblem } from '../../mesh/config-entries/read-entry.js';
import {
  REGION_KIND,
  type RegionChange,
  regionChangeCodec,
  regionManager,
} from '../../mesh/config-entries/region-entry.js';
import { configTable, entryKey } from '../../mesh/config-entries/table.js';
import { borderOf } from './border.js';
import { type Region, regionProblem } from './region.js';
import { regionCodec, watchRegions } from './table.js';

/** Why a change of a region is invalid in any state; undefined: it is valid. */
export function changeProblem({ entry, isDeleted }: RegionChange): CommandFailure | undefined {
  if (entry.kind !== REGION_KIND) {
    return commandFailure('ENTRY_INVALID', `an entry of the kind "${entry.kind}" is no region`);
  }
  if (isDeleted) return undefined;
  const problem = shapeProblem(entry)?.message ?? regionProblem(entry);
  return problem === undefined ? undefined : commandFailure('ENTRY_INVALID', problem);
}

function removalOf({ entry, isConditional, expectedIndex }: RegionChange): EntryRemoval {
  return { kind: entry.kind, name: entry.name, isConditional, expectedIndex };
}

/** Writes or deletes the config entry of a region. It releases no pinned region. */
export const regionApply: GlobalWriteEndpoint<RegionChange, boolean> = {
  name: 'Region.Apply',
  kind: 'write',
  rule: regionManager,
  request: regionChangeCodec,
  response: outcomeCodec,
  command: (change) =>
    changeProblem(change) ??
    (change.isDeleted ? entryOf(deleteEntry, removalOf(change)) : entryOf(setEntry, change)),
  answer: outcomeOf,
  global: entryRule(
    ({ entry }) => entryKey(entry.kind, entry.name),
    (transaction, change) =>
      change.isDeleted
        ? applyRemoval(transaction, removalOf(change))
        : applyChange(transaction, change),
  ),
};

/** Answers why some server of the datacenter cannot enforce regions; empty: all can. */
export const regionCheck: ServerEndpoint<NoRequest, string> = {
  name: 'Region.Check',
  kind: 'server',
  rule: regionManager,
  request: noRequestCodec,
  response: textCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/** The request to enforce a region as it has just been written. */
export interface PinRequest {
  readonly name: string;
  /** Undefined: the region was deleted. */
  readonly wanted: Region | undefined;
  /**
   * The route of the call that changed the region. It counts in addition to the route of this
   * request, so a sender cannot gain by it, and an outsider cannot borrow the sender's place.
   */
  readonly origin: readonly string[];
}

/** Pins a region. Answers why the datacenter still enforces more than is wanted; empty: it does not. */
export const regionPin: ServerEndpoint<PinRequest, string> = {
  name: 'Region.Pin',
  kind: 'server',
  rule: regionManager,
  request: messageCodec<PinRequest>({
    name: text(1),
    wanted: maybeNested(2, regionCodec),
    origin: texts(3),
  }),
  response: textCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/** A region that a datacenter enforces. */
export interface EnforcedRegion {
  readonly region: Region;
  /** Whether the region's config entry says the same. */
  readonly isDeclared: boolean;
}

/** The regions that a datacenter enforces. */
export const regionList: ServerEndpoint<NoRequest, readonly EnforcedRegion[]> = {
  name: 'Region.List',
  kind: 'server',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: noRequestCodec,
  response: listCodec(
    messageCodec<EnforcedRegion>({ region: nested(1, regionCodec), isDeclared: flag(2) }),
  ),
  isLeaderOnly: true,
  standsIn: 'no-leader',
  isRepeatable: true,
};

/** The question whether callers in the datacenter `from` may call a service in `target`. */
export interface ExitQuestion {
  readonly service: string;
  readonly from: string;
  readonly target: string;
}

/**
 * Answers with a region's refusal, or with an empty text. A proxy asks, since it calls through
 * gateways without a lookup of the service that a server could refuse. Such a proxy needs no right
 * on the service, so this needs none.
 */
export const regionExit: ReadEndpoint<ExitQuestion, string> = {
  name: 'Region.Exit',
  kind: 'read',
  rule: demandAll(() => []),
  request: messageCodec<ExitQuestion>({ service: text(1), from: text(2), target: text(3) }),
  response: textCodec,
  read(state, { service, from, target }, watch) {
    for (const kind of ROUTING_KINDS) watch.addPrefix(configTable.name, entryKey(kind));
    const lookup = { endpoint: summaryPlaces, request: { service }, options: {} };
    const refusal = borderOf(state, from)?.exitRefusal(lookup, target);
    const index = Math.max(watchRegions(state, watch), tablesIndex(state, configTable));
    return { index, value: refusal ?? '' };
  },
};
