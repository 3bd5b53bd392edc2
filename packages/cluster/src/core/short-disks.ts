import { allVoters, type GroupView, reportOf, type ShortDisk } from './group-view.js';

/** A voter's room for the log is known only for as long as its report is recent. */
const WRITABLE_MS = 3_000;
/** The store keeps to a voter's disk while that restarts, but must not stay full for one that has died. */
const BOUND_MS = 60_000;

export interface HeardDisk {
  readonly disk: ShortDisk;
  readonly atMs: number;
}

/**
 * The short disks among the voters, each by its own report, by the leader's, or else by `former`. A silent
 * voter keeps its bound on the log, since it must take the leader's log when it returns.
 */
export function shortDisksOf(
  view: GroupView,
  former: readonly HeardDisk[],
  nowMs: number,
): HeardDisk[] {
  const { own, log } = view;
  const told = log.leaderId === own.id ? undefined : reportOf(view, log.leaderId ?? '')?.shortDisks;
  return allVoters(log).flatMap((id) => {
    const isTold = told !== undefined && id !== own.id;
    const report = reportOf(view, id);
    if (isTold || report !== undefined) {
      const disk = isTold ? told.find((one) => one.id === id) : report?.disk;
      return disk === undefined ? [] : [{ disk, atMs: nowMs }];
    }
    return former.filter(({ disk }) => disk.id === id).map((heard) => aged(heard, nowMs));
  });
}

function aged({ disk, atMs }: HeardDisk, nowMs: number): HeardDisk {
  if (nowMs - atMs < WRITABLE_MS) return { disk, atMs };
  const bytesMax = nowMs - atMs < BOUND_MS ? disk.bytesMax : undefined;
  return { disk: { ...disk, bytesMax, writableBytes: undefined, isFull: false }, atMs };
}
