import { constants } from 'node:os';
import { isError } from '../core/is-error.js';

/**
 * Whether an error or one of its causes says that a disk has no blocks or inodes left, or that the
 * user's quota is used up. Node has no name for the last.
 */
export function isNoSpace(error: unknown): boolean {
  const chain = new Set<Error>();
  for (let link = error; isError(link) && !chain.has(link); link = link.cause) chain.add(link);
  return [error, ...chain].some((link) => {
    const { code, errno } = (link ?? {}) as { readonly code?: unknown; readonly errno?: unknown };
    return code === 'ENOSPC' || code === 'EDQUOT' || errno === -constants.errno.EDQUOT;
  });
}
