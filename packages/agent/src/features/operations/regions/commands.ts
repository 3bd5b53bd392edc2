import { tableKey } from '../../../store/byte-string.js';
import { type Command, defineCommand } from '../../../store/command.js';
import { flag, maybeNested, messageCodec, text, texts } from '../../../store/message.js';
import type { State } from '../../../store/state.js';
import { isInside, outsiderOf, type Region } from './region.js';
import {
  declaredRegion,
  pinnedVersions,
  pinTable,
  REGION_FORMAT,
  regionCodec,
  strictest,
} from './table.js';

/** A change of the pinned versions of one region. */
export interface PinChange {
  readonly name: string;
  /** The datacenter whose log has the command. */
  readonly datacenter: string;
  /** A version to pin besides that of the config entry. */
  readonly wanted: Region | undefined;
  /** Whether to drop the pinned versions that all datacenters of `route` are inside of. */
  readonly isReleasing: boolean;
  readonly route: readonly string[];
}

/**
 * The pinned versions after a change. The config entry is read in the same step, so that a leader
 * cannot pin a version again that a caller has just released.
 */
export function versionsAfter(state: State, change: PinChange): readonly Region[] {
  const { name, datacenter, wanted, isReleasing, route } = change;
  const kept = pinnedVersions(state, name).filter(
    (version) => !isReleasing || outsiderOf(version, route) !== undefined,
  );
  const added = [wanted, declaredRegion(state, name)].flatMap((version) =>
    version !== undefined && isInside(version, datacenter) ? [version] : [],
  );
  return strictest([...kept, ...added]);
}

/** Pins a region in this datacenter, or releases it. */
export const pinRegion: Command<'region-pin', PinChange> = defineCommand({
  type: 'region-pin',
  number: 80,
  growth: 'reserve',
  format: () => REGION_FORMAT,
  body: messageCodec<PinChange>({
    name: text(1),
    datacenter: text(2),
    wanted: maybeNested(3, regionCodec),
    isReleasing: flag(4),
    route: texts(5),
  }),
  reduce(transaction, change) {
    const { name } = change;
    const versions = versionsAfter(transaction.base, change);
    if (versions.length === 0) transaction.table(pinTable).delete(tableKey(name));
    else transaction.table(pinTable).put({ name, versions });
    return undefined;
  },
});
