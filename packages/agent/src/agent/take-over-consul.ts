import { createHash } from 'node:crypto';
import { type Disk, decodeText, type Logger, writeFileAtomically } from '@konsul/runtime/internal';
import {
  type DataDirectory,
  type DataDirectoryOptions,
  IDENTITY_FILE,
  openDataDirectory,
} from '../config/data-directory.js';
import { AgentError, isAgentError } from '../errors.js';
import type { Packed } from '../features/operations/snapshots/consul/msgpack.js';
import { reasonOf } from '../machine/persisted-files.js';
import { createDiskStore, fileName } from '../machine/persistence.js';
import {
  CONSUL_FILE_NAME,
  persistedCheckOf,
  persistedServiceOf,
  readConsulFile,
  ttlStateOf,
} from './consul-registrations.js';

/** Written last, so that an interrupted takeover is repeated. It holds {@link Reader.stamp}. */
const DONE_FILE = 'taken-over';
/** Files that have the same name and format in both programs. */
const COPIED = [
  'acl-tokens.json',
  ...['serf/local.keyring', 'serf/remote.keyring', 'serf/local.snapshot', 'serf/remote.snapshot'],
];
const TTL_FOLDER = 'checks/state';
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

export interface TakeoverOptions extends DataDirectoryOptions {
  /** Consul's data directory, which is only read. `path` is a folder in it. */
  readonly consulPath: string;
  readonly disk: Disk;
  readonly logger: Logger;
}

/**
 * Opens this agent's folder in Consul's data directory. At the first start, it gets Consul's node
 * id, gossip keys, tokens, known members, and the services and checks that came over the API.
 *
 * @throws AgentError `DATA_DIRECTORY` if Consul's files cannot be read. The next start tries again.
 */
export async function takeOverConsul(options: TakeoverOptions): Promise<DataDirectory> {
  const { consulPath, path, disk, logger } = options;
  let directory: DataDirectory | undefined;
  try {
    const names = await disk.list(path);
    const isNew = !names.includes(IDENTITY_FILE);
    const nodeId = options.nodeId ?? (isNew ? await new Reader(options).nodeId() : undefined);
    directory = await openDataDirectory({ ...options, nodeId });
    const opened = { ...options, disk: directory.disk };
    const consul = new Reader(opened);
    const stamp = await consul.stamp();
    if (!names.includes(DONE_FILE)) {
      const counts = await copy(consul, opened);
      await writeFileAtomically(opened.disk, path, DONE_FILE, new TextEncoder().encode(stamp));
      logger.info("took over Consul's data directory", { from: consulPath, to: path, ...counts });
      if (options.isServer)
        logger.info(`Consul's Raft log is not read: "konsul snapshot import" brings its data`);
    } else if (decodeText(await disk.readFile(`${path}/${DONE_FILE}`)) !== stamp) {
      const text = `Consul has run here again since its data was taken over, and this agent lacks the changes of that time. To take the data over again, stop the agent and remove "${path}"`;
      logger.warn(text);
    }
    return directory;
  } catch (cause) {
    await directory?.release();
    if (isAgentError(cause)) throw cause;
    const detail = `data_dir "${consulPath}" is Consul's, and cannot be taken over: ${reasonOf(cause)}`;
    throw new AgentError('DATA_DIRECTORY', detail, { cause });
  }
}

async function copy(
  consul: Reader,
  { path, disk }: TakeoverOptions,
): Promise<{ readonly services: number; readonly checks: number }> {
  for (const file of COPIED) {
    const bytes = await consul.bytes(file);
    if (bytes === undefined) continue;
    const [folder, name] = split(`${path}/${file}`);
    await disk.makeDirectory(folder);
    await writeFileAtomically(disk, folder, name, bytes, { isSecret: true });
  }
  const store = createDiskStore({ path, disk });
  await store.load();
  const services = await consul.each('services', persistedServiceOf);
  for (const service of services) await store.saveService(service);
  const states = new Map(await consul.each(TTL_FOLDER, ttlStateOf));
  const checks = await consul.each('checks', persistedCheckOf);
  for (const check of checks) {
    const { id = '' } = check.registration;
    const ttlState = states.get(id);
    states.delete(id);
    await store.saveCheck({ ...check, ...(ttlState && { ttlState }) });
  }
  // The remaining reports belong to checks of the configuration files.
  for (const [id, ttlState] of states) {
    if (id !== '')
      await store.saveCheck({ registration: { id }, origin: 'file', token: '', ttlState });
  }
  return { services: services.length, checks: checks.length };
}

/** Reads Consul's files. */
class Reader {
  readonly #options: TakeoverOptions;

  constructor(options: TakeoverOptions) {
    this.#options = options;
  }

  async bytes(file: string): Promise<Uint8Array | undefined> {
    const { disk, consulPath } = this.#options;
    const [folder, name] = split(`${consulPath}/${file}`);
    const isThere = (await disk.list(folder)).includes(name);
    return isThere ? await disk.readFile(`${folder}/${name}`) : undefined;
  }

  async nodeId(): Promise<string | undefined> {
    const bytes = await this.bytes('node-id');
    const id = bytes && decodeText(bytes).trim().toLowerCase();
    if (id === undefined || UUID.test(id)) return id;
    throw new RangeError('node-id holds no UUID');
  }

  /** A hash of Consul's list of members, to which every run of Consul adds lines. */
  async stamp(): Promise<string> {
    const bytes = (await this.bytes('serf/local.snapshot')) ?? '';
    return createHash('sha256').update(bytes).digest('hex');
  }

  /**
   * Converts the JSON files of a folder. In place of a service or check that cannot be converted, it
   * writes a file with the reason, which keeps the instance critical.
   */
  async each<Content>(folder: string, convert: (file: Packed) => Content): Promise<Content[]> {
    const { disk, consulPath, path: ownPath, logger } = this.#options;
    const contents: Content[] = [];
    for (const name of await disk.list(`${consulPath}/${folder}`)) {
      if (!CONSUL_FILE_NAME.test(name)) continue;
      const path = `${consulPath}/${folder}/${name}`;
      const read = readConsulFile(await disk.readFile(path), convert);
      if ('content' in read) {
        contents.push(read.content);
        continue;
      }
      logger.warn('a file of Consul is not taken over', { path, reason: read.problem });
      if (read.isForeign || folder === TTL_FOLDER) continue;
      const ownName = read.id ? fileName(read.id) : `${name}.json`;
      const bytes = new TextEncoder().encode(JSON.stringify(read));
      await writeFileAtomically(disk, `${ownPath}/${folder}`, ownName, bytes, { isSecret: true });
    }
    return contents;
  }
}

function split(path: string): readonly [folder: string, name: string] {
  const at = path.lastIndexOf('/');
  return [path.slice(0, at), path.slice(at + 1)];
}
