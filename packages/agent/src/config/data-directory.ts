import { access, constants } from 'node:fs/promises';
import {
  createSystemRng,
  type Disk,
  type DiskLock,
  nodeDisk,
  type Rng,
  randomUuid,
  writeFileAtomically,
} from '@konsul/runtime/internal';
import { AgentError } from '../errors.js';
import { OLDEST_PEER_RELEASE } from '../version.js';
import { ClientWrites, type ClientWritesOptions } from './client-writes.js';
import { digestOfEntries } from './directory-digest.js';

/** The version of the directory's layout. A directory with a later version is refused. */
const FORMAT_VERSION = 1;
/** The file that makes a directory a data directory of Konsul. */
export const IDENTITY_FILE = 'konsul.json';
const LOCK_FILE = 'agent.lock';
/**
 * Entries that an agent reads, overwrites or prunes, or that show the data of another agent. Without an
 * identity file, their owner is unknown. Certificates may be put in place before the first start.
 */
const DATA_NAMES = [
  'raft',
  'serf',
  'services',
  'checks',
  'backups',
  'konsul',
  'node-id',
  'acl-tokens.json',
  'areas.json',
  'datacenter-names.json',
  'leader-contact.json',
  'sidecars.json',
  'dns-answers.json',
  'remote-services.json',
  'datacenter-named-local',
  'token-changes',
  'acl-bootstrap-reset',
  'taken-over',
];
/** The entries from which a client agent takes data. Others, such as a log, may change while it waits. */
const CLIENT_NAMES = [
  IDENTITY_FILE,
  'serf',
  'services',
  'checks',
  'certificates',
  'acl-tokens.json',
  'sidecars.json',
  'dns-answers.json',
];
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** The identity of the node that a data directory belongs to. */
interface Identity {
  readonly formatVersion: number;
  readonly nodeId: string;
  readonly datacenter: string;
  /** The node's name at the last start; absent in directories of earlier releases. */
  readonly nodeName?: string;
  readonly isServer?: boolean;
  /** The server's cluster, once it belongs to one. */
  readonly clusterId?: string;
  /** The `OLDEST_PEER_RELEASE` of the release that created the directory, or last passed its check. */
  readonly oldestPeerRelease?: string;
}

/** The data that an agent keeps on disk, locked against a second agent. */
export interface DataDirectory {
  readonly path: string;
  /** The node's id, random unless it was configured. It is kept with the directory. */
  readonly nodeId: string;
  /** The cluster that the data belongs to; undefined while there is none. */
  readonly clusterId: string | undefined;
  readonly disk: Disk;
  /** Present if the agent may run without the lock while the disk is full. `disk` is its guard. */
  readonly writes?: ClientWrites | undefined;
  /** Stores the cluster's id permanently. */
  keepClusterId(clusterId: string): Promise<void>;
  /** False until this release has made sure that its upgrade skips none. True for a new directory. */
  readonly isUpgradeChecked: boolean;
  keepUpgradeChecked(): Promise<void>;
  /** Warnings to log, one line each, about changes that are allowed but seldom intended. */
  readonly warnings: readonly string[];
  release(): Promise<void>;
}

/** The folders whose files hold tokens. Releases before 0.4 let the group read them. */
const SECRET_FOLDERS = ['checks', 'raft', 'services'];

export interface DataDirectoryOptions {
  readonly path: string;
  readonly datacenter: string;
  readonly nodeName: string;
  readonly isServer: boolean;
  /**
   * The configured node id. Without one, the id in the directory is used, or a new one is
   * generated.
   */
  readonly nodeId: string | undefined;
  readonly disk?: Disk;
  readonly rng?: Rng;
  /** With these, a client agent opens the directory even on a full disk. Servers never do. */
  readonly waiting?: Pick<ClientWritesOptions, 'clock' | 'condition'> | undefined;
}

/**
 * Opens and locks a data directory, or creates it.
 *
 * @throws AgentError DATA_DIRECTORY when it cannot be written, is in use, holds an agent's data but
 * no identity file, belongs to another node or datacenter, was written by a later release, or its
 * identity is damaged. Its data is then left unchanged.
 */
export async function openDataDirectory(options: DataDirectoryOptions): Promise<DataDirectory> {
  const { path, disk = nodeDisk } = options;
  const writes = await openClientWrites(disk, options);
  const lock = writes ?? (await lockDirectory(disk, path));
  const ensure = (key: string, write: () => Promise<unknown>): Promise<unknown> =>
    writes?.ensure(key, write) ?? write();
  try {
    const known = await readIdentity(disk, path);
    const identity = known === undefined ? newIdentity(options) : checked(known, options);
    const changes = changesOf(identity, options);
    if (known === undefined || changes.length > 0)
      await ensure('identity', () => writeIdentity(disk, identity, options));
    await ensure('modes', async () => {
      for (const folder of SECRET_FOLDERS) await disk.makeSecret?.(`${path}/${folder}`);
    });
    const warnings = [...changes, ...(await unreadFiles(disk, options))];
    return new OpenDirectory({ identity, options, disk, lock, writes, warnings });
  } catch (error) {
    await lock.release();
    throw error;
  }
}

class OpenDirectory implements DataDirectory {
  readonly path: string;
  readonly nodeId: string;
  readonly disk: Disk;
  readonly writes: ClientWrites | undefined;
  readonly warnings: readonly string[];
  readonly #options: DataDirectoryOptions;
  readonly #lock: DiskLock;
  #identity: Identity;
  #writing: Promise<unknown> = Promise.resolve();

  constructor(parts: {
    readonly identity: Identity;
    readonly options: DataDirectoryOptions;
    readonly disk: Disk;
    readonly lock: DiskLock;
    readonly writes: ClientWrites | undefined;
    readonly warnings: readonly string[];
  }) {
    this.path = parts.options.path;
    this.nodeId = parts.identity.nodeId;
    this.disk = parts.writes?.guard(parts.disk) ?? parts.disk;
    this.writes = parts.writes;
    this.warnings = parts.warnings;
    this.#options = parts.options;
    this.#lock = parts.lock;
    this.#identity = parts.identity;
  }

  get clusterId(): string | undefined {
    return this.#identity.clusterId;
  }

  keepClusterId(clusterId: string): Promise<void> {
    return this.#keep({ clusterId });
  }

  get isUpgradeChecked(): boolean {
    return this.#identity.oldestPeerRelease === OLDEST_PEER_RELEASE;
  }

  keepUpgradeChecked(): Promise<void> {
    return this.#keep({ oldestPeerRelease: OLDEST_PEER_RELEASE });
  }

  /** Changes are written one after the other, so that none undoes another. */
  #keep(change: Partial<Identity>): Promise<void> {
    const written = this.#writing.then(async () => {
      const changed = { ...this.#identity, ...change };
      this.#identity = await writeIdentity(this.disk, changed, this.#options);
    });
    this.#writing = written.catch(() => undefined);
    return written;
  }

  async release(): Promise<void> {
    await this.#writing;
    await this.#lock.release();
  }
}

async function openClientWrites(
  disk: Disk,
  { path, isServer, waiting }: DataDirectoryOptions,
): Promise<ClientWrites | undefined> {
  if (isServer || waiting === undefined) return undefined;
  const writes = new ClientWrites({
    ...waiting,
    path,
    disk,
    lock: () => lockDirectory(disk, path),
    digest: () => digestOfEntries(disk, path, CLIENT_NAMES),
  });
  await writes.open();
  return writes;
}

async function makeWritable(disk: Disk, path: string): Promise<void> {
  try {
    await disk.makeDirectory(path);
    // Only the machine's disk has permissions.
    if (disk === nodeDisk) await access(path, constants.R_OK | constants.W_OK | constants.X_OK);
  } catch (error) {
    throw refused(
      path,
      `cannot be written: ${error instanceof Error ? error.message : String(error)}`,
      error,
    );
  }
}

async function lockDirectory(disk: Disk, path: string): Promise<DiskLock> {
  await makeWritable(disk, path);
  try {
    return await disk.lock(`${path}/${LOCK_FILE}`);
  } catch (error) {
    const isLocked = error instanceof Error && 'code' in error && error.code === 'LOCKED';
    throw refused(
      path,
      `${isLocked ? 'is in use' : 'cannot be locked'}: ${error instanceof Error ? error.message : String(error)}`,
      error,
    );
  }
}

async function readIdentity(disk: Disk, path: string): Promise<Identity | undefined> {
  const names = await disk.list(path);
  if (!names.includes(IDENTITY_FILE)) {
    const foreignNames = names.filter((name) => DATA_NAMES.includes(name.toLowerCase()));
    if (foreignNames.length === 0) return undefined;
    throw refused(
      path,
      `holds ${foreignNames.slice(0, 3).join(', ')} but no ${IDENTITY_FILE}: it is not a data directory; name an empty one, or move that away, since the agent would change it`,
    );
  }
  const text = new TextDecoder().decode(await disk.readFile(`${path}/${IDENTITY_FILE}`));
  try {
    const identity = JSON.parse(text) as Partial<Identity>;
    if (
      typeof identity.formatVersion === 'number' &&
      typeof identity.datacenter === 'string' &&
      UUID.test(identity.nodeId ?? '')
    ) {
      return identity as Identity;
    }
  } catch {
    // Fall through to the error below, which also covers valid JSON that is not an identity.
  }
  throw refused(
    path,
    `has a damaged ${IDENTITY_FILE}; restore it from a backup, or start with an empty directory`,
  );
}

function newIdentity(options: DataDirectoryOptions): Identity {
  const { datacenter, rng = createSystemRng(), nodeId = randomUuid(rng) } = options;
  return {
    formatVersion: FORMAT_VERSION,
    nodeId,
    datacenter,
    oldestPeerRelease: OLDEST_PEER_RELEASE,
  };
}

/** Stores the identity with the node's present name and role. */
async function writeIdentity(
  disk: Disk,
  former: Identity,
  { path, nodeName, isServer }: DataDirectoryOptions,
): Promise<Identity> {
  const identity: Identity = { ...former, nodeName, isServer };
  const bytes = new TextEncoder().encode(`${JSON.stringify(identity, undefined, 2)}\n`);
  await writeFileAtomically(disk, path, IDENTITY_FILE, bytes);
  return identity;
}

/**
 * Warnings about a node name or role that differs from the stored one. Such a change is allowed,
 * but more often it means that `data_dir` names the wrong directory.
 */
function changesOf(
  identity: Identity,
  { path, nodeName, isServer }: DataDirectoryOptions,
): string[] {
  const role = (isOne: boolean): string => (isOne ? 'server' : 'client');
  const changes: string[] = [];
  if (identity.nodeName !== undefined && identity.nodeName !== nodeName) {
    changes.push(`data_dir "${path}" was that of node "${identity.nodeName}", now "${nodeName}"`);
  }
  if (identity.isServer !== undefined && identity.isServer !== isServer) {
    changes.push(
      `data_dir "${path}" was that of a ${role(identity.isServer)}, now of a ${role(isServer)}`,
    );
  }
  return changes;
}

/**
 * Returns a warning if a server's directory holds `raft/peers.json`. Consul reads that file to
 * recover a cluster, so an operator who puts it here expects an effect, but this agent ignores it.
 */
async function unreadFiles(
  disk: Disk,
  { path, isServer }: DataDirectoryOptions,
): Promise<readonly string[]> {
  if (!isServer || !(await disk.list(`${path}/raft`)).includes('peers.json')) return [];
  return [
    `"${path}/raft/peers.json" is not read: after the loss of most servers, "konsul cluster recover" at the one that is left gives the datacenter a leader`,
  ];
}

function checked(identity: Identity, { path, datacenter, nodeId }: DataDirectoryOptions): Identity {
  if (identity.formatVersion > FORMAT_VERSION) {
    throw refused(
      path,
      `was written by a later release (format ${identity.formatVersion}, this one reads up to ${FORMAT_VERSION}); upgrade, or name another directory`,
    );
  }
  if (identity.datacenter !== datacenter) {
    throw refused(path, `belongs to datacenter "${identity.datacenter}", not "${datacenter}"`);
  }
  if (nodeId !== undefined && identity.nodeId !== nodeId) {
    throw refused(path, `belongs to node ${identity.nodeId}, not ${nodeId}`);
  }
  return identity;
}

function refused(path: string, reason: string, cause?: unknown): AgentError {
  return new AgentError('DATA_DIRECTORY', `data_dir "${path}" ${reason}`, { cause });
}
