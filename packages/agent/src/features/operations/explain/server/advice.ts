import type { RouteFailure } from '../../../../request/route-failure.js';
import { causeTable, isCauseName } from '../causes.js';
import { linkFailure } from './link-cause.js';

/**
 * Returns advice for a request that got no answer, with the same wording as `konsul explain`.
 *
 * @param lasting the ongoing failures of the target datacenter's servers. If there are any, the
 * first one supplies the cause instead of `error`.
 */
export function adviceFor(
  datacenter: string,
  error: unknown,
  lasting: readonly RouteFailure[],
): string {
  const [last] = lasting;
  const cause = last === undefined ? linkFailure(error).cause : (last.linkCause ?? '');
  const more = `"konsul explain ${datacenter}" tells more`;
  if (!isCauseName(cause) || cause === 'interrupted' || cause === 'unexplained') return more;
  return `${cause}: ${causeTable[cause].cure} ${more}`;
}
