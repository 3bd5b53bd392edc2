import { type Logger, warnOnce } from '@konsul/runtime/internal';

/**
 * Makes a member's stop for a fault visible in a program that has given no logger, as a warning of
 * the process.
 */
export function warnOfStop(
  { name, logger }: { readonly name: string; readonly logger?: Logger },
  reason: string,
): void {
  if (logger === undefined) warnOnce(`the member ${JSON.stringify(name)} has stopped: ${reason}`);
}
