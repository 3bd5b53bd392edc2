import {
  checkOptions,
  createSystemRng,
  type Disk,
  nodeDisk,
  type OptionRules,
  option,
  type Rng,
  randomUuid,
  writeFileAtomically,
} from '@konsul/runtime/internal';
import { isRaftError, RaftError, reasonOf, refuseOption } from '../errors.js';
import { identityText } from '../storage/wal/segment-header.js';

/** Options of {@link loadServerId}. */
export interface ServerIdOptions {
  /** The directory that also holds the log, so that both are lost together. */
  readonly directory: string;
  /** Default: the machine's file system. */
  readonly disk?: Disk;
  /** Default: the operating system's randomness. */
  readonly rng?: Rng;
}

const FILE = 'server-id';
const RULES: OptionRules<ServerIdOptions> = {
  required: { directory: option.text },
  optional: { disk: option.disk, rng: option.rng },
};

/**
 * Reads this server's id from the file `server-id`, which gets a random id at the first call. A
 * server that has lost its disk thus returns under a new id, as Raft requires.
 *
 * @throws RaftError INVALID_CONFIG, STORAGE_FAILED, STORAGE_CORRUPT
 */
export async function loadServerId(options: ServerIdOptions): Promise<string> {
  checkOptions(options, RULES, refuseOption);
  const { directory, disk = nodeDisk, rng = createSystemRng() } = options;
  const path = `${directory}/${FILE}`;
  try {
    await disk.makeDirectory(directory);
    // Two processes that start at once must not each write an id.
    const lock = await disk.lock(`${path}.lock`);
    try {
      if (!(await disk.list(directory)).includes(FILE)) {
        const bytes = new TextEncoder().encode(`${randomUuid(rng)}\n`);
        await writeFileAtomically(disk, directory, FILE, bytes);
      }
      // An earlier process may have died before the name of the file was durable.
      await disk.syncDirectory(directory);
      const id = new TextDecoder().decode(await disk.readFile(path)).trim();
      const problem = identityText(id, `the content of ${path}`);
      if (problem !== undefined) throw new RaftError('STORAGE_CORRUPT', problem);
      return id;
    } finally {
      await lock.release();
    }
  } catch (cause) {
    if (isRaftError(cause)) throw cause;
    throw new RaftError('STORAGE_FAILED', `${path} cannot be used: ${reasonOf(cause)}`, { cause });
  }
}
