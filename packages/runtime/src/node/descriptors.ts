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

interface DescriptorProbes {
  /** The limit of open files; undefined if it cannot be read. */
  readonly limit: () => number | undefined;
  readonly lowestFree: () => number;
}

/** Keeps a reserve of descriptors below the limit of open files. */
export class DescriptorBudget {
  readonly #probes: DescriptorProbes;
  #limit: number | undefined;

  constructor(probes: DescriptorProbes) {
    this.#probes = probes;
  }

  has(use: DescriptorUse): boolean {
    if (this.#limit !== undefined && this.#isBelow(this.#limit, use)) return true;
    // An operator may have raised the limit with `prlimit`.
    const limit = this.#probes.limit() ?? this.#limit;
    // The lack of a limit is not remembered, since a simulated machine and the real one share this budget.
    if (limit === undefined || limit === Number.POSITIVE_INFINITY) return true;
    this.#limit = limit;
    return this.#isBelow(limit, use);
  }

  #isBelow(limit: number, use: DescriptorUse): boolean {
    return this.#probes.lowestFree() < thresholdOf(limit, use);
  }
}

const ownBudget = new DescriptorBudget({
  limit: descriptorLimit,
  lowestFree: lowestFreeDescriptor,
});

/**
 * Whether the process can afford a connection, given its limit of open files. Listeners ask for each
 * connection that they accept. Always true where the limit is unknown, which is outside Linux.
 */
export function hasDescriptorFor(use: DescriptorUse): boolean {
  return process.platform !== 'linux' || ownBudget.has(use);
}

function thresholdOf(limit: number, use: DescriptorUse): number {
  const reserve = Math.min(Math.max(limit / 8, RESERVE_MIN), RESERVE_MAX, limit / 2);
  return limit - reserve * SHARES_LEFT[use];
}

function descriptorLimit(): number | undefined {
  try {
    const soft = /^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'utf8'))?.[1];
    return Number(soft ?? Number.POSITIVE_INFINITY);
  } catch (error) {
    // A machine without this file, such as a simulated one, must not inherit a limit that was read before.
    return (error as NodeJS.ErrnoException).code === 'ENOENT'
      ? Number.POSITIVE_INFINITY
      : undefined;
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
