import { MIB } from './heap-decisions.js';

/** The rest is for garbage outside of the heap, Node itself and the system's cache of the log. */
const MEMORY_SHARE = 0.5;
/** A larger heap is worth a second start if it is this many times the present one. */
const GAIN_MIN = 1.25;

/** The facts about a process that decide the limit of a server's heap. */
export interface ServerMemory {
  readonly nodeOptions: string;
  /** Node's own flags on the command line. */
  readonly execArgv: readonly string[];
  /** V8's limit, which includes the young generation. */
  readonly heapLimitBytes: number;
  readonly machineBytes: number;
  /** The limit of the control group. 0, undefined or a huge number stands for none. */
  readonly containerBytes: number | undefined;
}

export interface ServerHeapPlan {
  /** The limit that holds in this process. */
  readonly limitBytes: number;
  /** Whether a flag has set the limit. */
  readonly isGiven: boolean;
  /** The value for `--max-old-space-size`, if the memory allows a much larger heap. */
  readonly wantedMebibytes: number | undefined;
}

/** Gives a server half of the memory of its machine or container, unless a flag sets its limit. */
export function planServerHeap(memory: ServerMemory): ServerHeapPlan {
  const { nodeOptions, execArgv, heapLimitBytes, machineBytes, containerBytes } = memory;
  const flags = [nodeOptions, ...execArgv].join(' ').replaceAll('_', '-');
  // The last flag wins, as in Node. 0 stands for V8's default.
  const given = [...flags.matchAll(/--max-old-space-size[= ]"?(\d+)/g)].at(-1)?.[1];
  const givenBytes = Number(given ?? 0) * MIB;
  if (given !== undefined || /--max-(old-space-size-percentage|heap-size)/.test(flags)) {
    const limitBytes = Math.min(heapLimitBytes, givenBytes || heapLimitBytes);
    return { limitBytes, isGiven: true, wantedMebibytes: undefined };
  }
  const bytes = Math.min(machineBytes, containerBytes || machineBytes) * MEMORY_SHARE;
  const wanted = Math.floor(bytes / MIB);
  return {
    limitBytes: Math.min(heapLimitBytes, wanted * MIB),
    isGiven: false,
    wantedMebibytes: bytes >= GAIN_MIN * heapLimitBytes ? wanted : undefined,
  };
}
