import { closeSync, openSync, readFileSync } from 'node:fs';
import { devNull } from 'node:os';

/**
 * The part of the reserve that each use of a descriptor must leave free. Clients are refused first,
 * then they lose the answer that says so, and then peers are refused. The rest is for files, because
 * a server that cannot open its log must stop.
 */
const SHARES_LEFT = { client: 1, refusal: 0.75, peer: 0.5 } as const;

/** The purpose of a connection, which decides how early it is refused. */
export type DescriptorUse = keyof typeof SHARES_LEFT;

const RESERVE_MIN = 64;
const RESERVE_MAX = 1024;

let knownLimit: number | undefined;

/**
 * Whether the process can afford a connection, given its limit of open files. Listeners ask for each
 * connection that they accept. Always true where the limit is unknown, which is outside Linux.
 */
export function hasDescriptorFor(use: DescriptorUse): boolean {
  knownLimit ??= descriptorLimit();
  if (knownLimit === Number.POSITIVE_INFINITY) return true;
  const reserve = Math.min(Math.max(knownLimit / 8, RESERVE_MIN), RESERVE_MAX, knownLimit / 2);
  return lowestFreeDescriptor() < knownLimit - reserve * SHARES_LEFT[use];
}

function descriptorLimit(): number {
  try {
    const soft = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1];
    return Number(soft ?? Number.POSITIVE_INFINITY);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}

/**
 * POSIX gives each new file the lowest free number, so this number covers all parts of the process
 * without any counting.
 */
function lowestFreeDescriptor(): number {
  try {
    const descriptor = openSync(devNull, 'r');
    closeSync(descriptor);
    return descriptor;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EMFILE' ? Number.POSITIVE_INFINITY : 0;
  }
}
