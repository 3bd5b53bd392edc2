import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { disposable, option } from '@konsul/runtime/internal';
import type { Cluster, ClusterOptions } from '../cluster.js';
import { ClusterError, closedError, reasonOf, refuseOption } from '../errors.js';
import type { GivenReplicateOptions } from '../group.js';
import { checkArgument, type GroupPlace, secretsOf } from '../options.js';
import type { GivenStoreOptions } from '../store/api/store-options.js';
import { startMember } from './start-cluster.js';

/** A log begins with a file of an eighth of this size. */
const LOG_BYTES_MAX = 8 * 1024 * 1024;

/**
 * Starts a cluster of this process alone, for the tests of a service. It answers at once, and meets no
 * other member, whatever its name.
 *
 * It takes the options of `startCluster`, and ignores `peers`, `tls`, `host`, `port` and
 * `advertise`. Its `replicate` and `openStore` ignore `directory`, `expect` and `role`: the data begins empty, in a temporary
 * directory that `close` deletes. A client reaches it with its `name` and `secret`, and `peers: cluster.name`.
 *
 * @example
 * ```ts
 * await using cluster = await startPrivateCluster({ codec: 'typed' });
 * ```
 * @throws ClusterError INVALID_CONFIG, PORT_UNAVAILABLE
 */
export async function startPrivateCluster(options: Partial<ClusterOptions> = {}): Promise<Cluster> {
  checkArgument('options', options, option.dictionary);
  if (options.network !== undefined || options.disk !== undefined)
    refuseOption('a private cluster runs on the real machine; in a simulation, use startCluster');
  const own = {
    ...options,
    name: options.name ?? 'private',
    secret: secretOf(options),
    host: '127.0.0.1',
    port: 0,
    peers: undefined,
    tls: undefined,
    advertise: undefined,
  };
  const cluster = await startMember(own, { isPrivate: true });
  let directory: Promise<string> | undefined;
  let closed: Promise<void> | undefined;
  const placed = async <Options extends GroupPlace>(given: Options): Promise<Options> => {
    if (closed !== undefined) throw closedError();
    directory ??= mkdtemp(join(tmpdir(), 'konsul-private-')).catch((cause: unknown) => {
      directory = undefined;
      const detail = `cannot make a temporary directory: ${reasonOf(cause)}`;
      throw new ClusterError('DIRECTORY_UNUSABLE', detail, { cause });
    });
    const logBytesMax = given?.logBytesMax ?? LOG_BYTES_MAX;
    return { ...given, logBytesMax, directory: await directory, expect: 1 };
  };
  const replicate = async (given: GivenReplicateOptions<undefined, unknown, unknown>) =>
    cluster.replicate(await placed(given));
  const close = async (): Promise<void> => {
    await cluster.close();
    await directory?.then((path) => rm(path, { recursive: true })).catch(() => undefined);
  };
  return disposable<Omit<Cluster, keyof AsyncDisposable>>({
    ...cluster,
    replicate: replicate as Cluster['replicate'],
    // No other member could hold the store of a copy.
    openStore: async (given) =>
      cluster.openStore(await placed({ ...given, role: undefined } as GivenStoreOptions)),
    close: () => (closed ??= close()),
  });
}

/** A test needs no valid secret unless it has a client, and that names the fault itself. */
function secretOf({ secret }: Partial<ClusterOptions>): readonly string[] {
  try {
    return secretsOf({ secret });
  } catch {
    return [randomBytes(32).toString('hex')];
  }
}
