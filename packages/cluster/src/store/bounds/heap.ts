import { getHeapStatistics } from 'node:v8';
import { resourceLimits } from 'node:worker_threads';

const MIB = 1024 * 1024;
/** V8's young generation has three spaces of one size. Without a flag it takes under a tenth of the heap. */
const SEMI_SPACE_COUNT = 3;
const YOUNG_SHARE = 0.1;
const YOUNG_BYTES_MAX = 192 * MIB;

/** The facts from which the size of the heap follows. */
export interface HeapSettings {
  /** V8's `heap_size_limit`, which includes the room for young objects. */
  readonly limitBytes: number;
  /** `NODE_OPTIONS`, and then the command line. */
  readonly flags: string;
  /** The limit of a worker thread. */
  readonly threadMib?: number | undefined;
}

/** The heap that lasting data can take before the process ends. */
export function oldHeapBytes(settings: HeapSettings = ownSettings()): number {
  const { limitBytes, flags, threadMib } = settings;
  const oldMib = lastValue(flags, 'old') ?? threadMib;
  if (oldMib !== undefined && oldMib * MIB < limitBytes) return oldMib * MIB;
  const semiMib = lastValue(flags, 'semi') ?? 0;
  const youngBytes = Math.max(
    SEMI_SPACE_COUNT * semiMib * MIB,
    Math.min(YOUNG_BYTES_MAX, YOUNG_SHARE * limitBytes),
  );
  return Math.floor(youngBytes < limitBytes ? limitBytes - youngBytes : limitBytes);
}

function ownSettings(): HeapSettings {
  return {
    limitBytes: getHeapStatistics().heap_size_limit,
    flags: [process.env['NODE_OPTIONS'], ...process.execArgv].join(' '),
    threadMib: resourceLimits.maxOldGenerationSizeMb,
  };
}

/** As in V8, the last flag counts, and 0 stands for the default. */
function lastValue(flags: string, space: 'old' | 'semi'): number | undefined {
  const found = flags.matchAll(new RegExp(`--max[-_]${space}[-_]space[-_]size[= ](\\d+)`, 'g'));
  return Number([...found].at(-1)?.[1] ?? 0) || undefined;
}
