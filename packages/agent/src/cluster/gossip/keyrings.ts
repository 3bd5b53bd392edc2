import { isNoSpace, type Logger, writeFileAtomically } from '@konsul/runtime/internal';
import { isSwimError, Keyring } from '@konsul/swim';
import type { AgentConfig } from '../../config/agent-config.js';
import type { DataDirectory } from '../../config/data-directory.js';
import { AgentError } from '../../errors.js';

/**
 * The gossip keys of the LAN pool or of the WAN pool. `keep` writes changed keys to the data
 * directory, unless there is none or `disable_keyring_file` is set.
 */
export interface PersistedKeyring {
  /** The keys; undefined if gossip in the pool is not encrypted. */
  readonly keyring: Keyring | undefined;
  keep(changed: Keyring): Promise<void>;
  /**
   * Marks the stored keys as confirmed, meaning that a cluster really uses them. Call it when
   * another member with the same keys has joined. Never rejects.
   */
  confirm(): Promise<void>;
}

/** The gossip keys of all pools of an agent. The pools of segments use the keys of the LAN pool. */
export interface Keyrings {
  readonly lan: PersistedKeyring;
  readonly wan: PersistedKeyring;
}

export interface KeyringOptions {
  readonly config: Pick<AgentConfig, 'encryptKey' | 'disableKeyringFile' | 'isServer'> &
    Partial<Pick<AgentConfig, 'security'>>;
  /** The data directory. Without one, changed keys are lost when the agent stops. */
  readonly dataDirectory: Pick<DataDirectory, 'path' | 'disk' | 'writes'> | undefined;
  readonly logger: Logger;
}

/** The directory below the data directory. Source: Consul's agent, which uses the same file names. */
const DIRECTORY = 'serf';
const FILES = { lan: 'local.keyring', wan: 'remote.keyring' } as const;
/** The file name suffix for keys that no other member has confirmed yet. */
const UNTRIED = '.untried';

/**
 * Loads the keys that encrypt gossip. Stored keys take precedence over the configured key, because
 * the cluster may have rotated its keys since it was configured. The configured key is used if
 * there are no stored keys, or if no other member has used them yet.
 *
 * @throws AgentError INVALID_CONFIG for a key file without keys: gossip would not be encrypted.
 */
export async function openKeyrings(options: KeyringOptions): Promise<Keyrings> {
  const lan = await openKeyring(options, 'lan');
  return {
    lan,
    wan: options.config.isServer ? await openKeyring(options, 'wan') : unkept(undefined),
  };
}

async function openKeyring(
  { config, dataDirectory, logger }: KeyringOptions,
  pool: keyof typeof FILES,
): Promise<PersistedKeyring> {
  const { disableKeyringFile, security } = config;
  // An explicit `encrypt` takes precedence over both keys of the security file.
  const hasWanKey = pool === 'wan' && config.encryptKey === security?.gossip_key;
  const encryptKey = (hasWanKey ? security?.wan_gossip_key : undefined) ?? config.encryptKey;
  const configured = encryptKey === undefined ? undefined : Buffer.from(encryptKey, 'base64');
  if (disableKeyringFile || dataDirectory === undefined) {
    return unkept(configured === undefined ? undefined : new Keyring([configured]));
  }
  const { disk, writes } = dataDirectory;
  const directory = `${dataDirectory.path}/${DIRECTORY}`;
  const name = FILES[pool];
  const write = (file: string, keyring: Keyring): Promise<void> =>
    writeFileAtomically(disk, directory, file, bytesOf(keyring), { isSecret: true });
  const persist = async (keyring: Keyring): Promise<void> => {
    await write(name, keyring);
    await disk.remove(`${directory}/${name}${UNTRIED}`);
  };
  let persisted: Promise<void> = Promise.resolve();
  // Write one change after the other: the pools of segments share these keys, and may change them
  // at the same time.
  const keepOnce = (keyring: Keyring): Promise<void> => {
    persisted = persisted.then(
      () => persist(keyring),
      () => persist(keyring),
    );
    return persisted;
  };
  const keep = (keyring: Keyring): Promise<void> =>
    keepOnce(keyring).catch((error: unknown) => {
      if (isNoSpace(error)) writes?.repeat(name, error, () => keepOnce(keyring));
      throw error;
    });
  await disk.makeDirectory(directory);
  const names = await disk.list(directory);
  if (!names.includes(name)) {
    const untried = `${name}${UNTRIED}`;
    const path = `${directory}/${untried}`;
    if (configured === undefined && !names.includes(untried)) return unkept(undefined);
    const keyring =
      configured === undefined
        ? readKeyring(path, await disk.readFile(path))
        : new Keyring([configured]);
    await write(untried, keyring).catch((error: unknown) => {
      if (writes === undefined || !isNoSpace(error)) throw error;
      writes.repeat(name, error, () => write(untried, keyring));
    });
    let isConfirmed = false;
    const confirm = async (): Promise<void> => {
      if (isConfirmed) return;
      isConfirmed = true;
      await keep(keyring).catch((error: unknown) =>
        logger.error('the gossip keys cannot be saved', { pool: pool.toUpperCase(), error }),
      );
    };
    return { keyring, keep, confirm };
  }
  const path = `${directory}/${FILES[pool]}`;
  const keyring = readKeyring(path, await disk.readFile(path));
  const isKnown = configured === undefined || keyring.list().some((key) => configured.equals(key));
  if (!isKnown) {
    const message =
      'the keyring does not hold the configured gossip key; the keyring takes precedence. If this agent cannot join, delete the file and start again';
    logger.warn(message, { pool: pool.toUpperCase(), path });
  }
  return { keyring, keep, confirm: () => Promise.resolve() };
}

function unkept(keyring: Keyring | undefined): PersistedKeyring {
  const nothing = (): Promise<void> => Promise.resolve();
  return { keyring, keep: nothing, confirm: nothing };
}

function bytesOf(keyring: Keyring): Uint8Array {
  const keys = keyring.list().map((key) => Buffer.from(key).toString('base64'));
  return new TextEncoder().encode(`${JSON.stringify(keys, undefined, 2)}\n`);
}

function readKeyring(path: string, bytes: Uint8Array): Keyring {
  const fail = (reason: string): never => {
    const detail = `keyring file "${path}" ${reason}; restore it, or remove it and start with -encrypt`;
    throw new AgentError('INVALID_CONFIG', detail);
  };
  let keys: unknown;
  try {
    keys = JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    return fail('is not JSON');
  }
  if (!Array.isArray(keys) || keys.length === 0) return fail('holds no list of keys');
  try {
    return new Keyring(keys.map((key) => Buffer.from(String(key), 'base64')));
  } catch (error) {
    if (!isSwimError(error)) throw error;
    return fail('holds an invalid key');
  }
}
