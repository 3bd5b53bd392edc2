import type { OccasionalLog } from '@konsul/runtime/internal';

/** Decides whether a datacenter may join. It never throws or rejects. */
export type JoinGuard = (datacenter: string) => boolean | Promise<boolean>;

/** Wraps the host's `mayJoin`. An error of it counts as a refusal. */
export function joinGuard(mayJoin: JoinGuard, log: OccasionalLog): JoinGuard {
  return (datacenter) => {
    const decide = (isAllowed: boolean): boolean => {
      if (!isAllowed) log.warn('refused join', 'mayJoin refuses a datacenter', { datacenter });
      return isAllowed;
    };
    const fail = (error: unknown): boolean => {
      log.warn('failed join', 'mayJoin threw; the datacenter is refused', { datacenter, error });
      return false;
    };
    try {
      const result = mayJoin(datacenter);
      return result === true || Promise.resolve(result).then(decide, fail);
    } catch (error) {
      return fail(error);
    }
  };
}
