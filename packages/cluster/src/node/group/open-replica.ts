import { abandonValue, showsGroup, withoutAbandoned } from '../../core/founding.js';
import { type GroupKind, kindOf, recoverValues } from '../../core/group-kind.js';
import { type OwnServer, withoutCopies } from '../../core/member.js';
import { OutcomeHash } from '../../core/outcome-hash.js';
import { isAcceptValue } from '../../core/replay.js';
import { isClusterError, reasonOf } from '../../errors.js';
import type { ReplicateOptions } from '../../group.js';
import type { Schema } from '../../schema.js';
import { announcedBackup, type CheckedBackup, checkBackup } from '../backup/restore.js';
import type { Host } from '../host.js';
import { ReplicatedState } from '../state/replicated-state.js';
import { stateHooks } from '../state/state-hooks.js';
import type { Storage } from '../state/storage.js';
import { damageOf } from './damaged-log.js';
import { hasLivingServer } from './founder-check.js';
import { GroupServer } from './group-server.js';
import { MemoryDirectory } from './memory-directory.js';
import { Replica, type ReplicaParts } from './replica.js';
import { lockDirectory, START_EMPTY } from './server-directory.js';

const LOG_BYTES_MAX = 128 * 1024 * 1024;

export interface ReplicaOptions
  extends Omit<ReplicateOptions<Schema, unknown, unknown>, 'machine' | 'directory'> {
  /** Undefined for the role `copy`. */
  readonly directory: string | undefined;
  /** Is called once the directory is locked. */
  readonly openStorage: (hash: OutcomeHash) => Storage | Promise<Storage>;
}

/**
 * Opens this member's replica of a group's state.
 *
 * @throws ClusterError DIRECTORY_UNUSABLE, INVALID_CONFIG, CLOSED
 */
export async function openReplica(options: ReplicaOptions, parts: ReplicaParts): Promise<Replica> {
  const { directory: path, commands } = options;
  const { kind, host, port, closing, codec } = parts;
  const clusterName = port.pool.identity.datacenter;
  const logBytesMax = Number(options.logBytesMax ?? LOG_BYTES_MAX);
  const place = { kind, clusterName, host, logBytesMax };
  const directory =
    path === undefined
      ? new MemoryDirectory(place)
      : await lockDirectory({ path, ...place }, closing);
  let state: ReplicatedState | undefined;
  let server: GroupServer | undefined;
  try {
    const own = await directory.load(Number(options.expect));
    await directory.measure(own.group);
    const recover = recoverOf(options.recover, own, host);
    const hooks = stateHooks(() => server as GroupServer, { recover, ...parts });
    const hash = new OutcomeHash();
    state = new ReplicatedState(await options.openStorage(hash), hash, {
      commands,
      codec,
      host,
      hooks,
    });
    if (own.group === undefined && state.hasCommands())
      throw directory.unusable(
        `the machine holds a state, but there is no log of it. ${START_EMPTY}`,
      );
    const file = options.restoreFrom?.trim() || undefined;
    const { isOnDisk } = state.storage;
    const backup = await neededBackup(file, { own, recover, isOnDisk, ...parts });
    const acceptValues = recoverValues(kind, options.recover).filter(isAcceptValue);
    const all = { ...parts, directory, state, recover, acceptValues, backup };
    server = new GroupServer({ ...own, backup: file && announcedBackup(backup) }, all);
    const replica = new Replica(server, commands, all);
    await server.start();
    return replica;
  } catch (cause) {
    await server?.stop().catch(() => undefined);
    await Promise.allSettled([state?.close(), directory.close()]);
    throw isClusterError(cause)
      ? cause
      : directory.unusable(damageOf(cause) ?? reasonOf(cause), cause);
  }
}

/** Checks the file of `restoreFrom`. A member that finds a group joins it, whatever the file holds. */
async function neededBackup(
  file: string | undefined,
  facts: ReplicaParts & { own: OwnServer; recover: string | undefined; isOnDisk: boolean },
): Promise<CheckedBackup | undefined> {
  const { kind, own, recover, isOnDisk, membership, host, closing } = facts;
  const mayLeave = own.stage === 'new' && recover === abandonValue(own.group ?? '');
  const findsGroup = async (): Promise<boolean> => {
    const all = membership.all();
    const members = withoutAbandoned(withoutCopies(all), recover);
    if (!all.some(({ isCopy }) => isCopy)) return showsGroup(members);
    // A copy goes on showing a group whose voters have all died.
    for (const group of new Set(members.flatMap(({ server }) => server?.group ?? [])))
      if (await hasLivingServer(members, group, facts.links)) return true;
    return false;
  };
  if (file === undefined || (own.group !== undefined && !mayLeave) || (await findsGroup()))
    return undefined;
  try {
    return await checkBackup(
      host.disk,
      file,
      { kind, machine: isOnDisk ? 'disk' : 'memory' },
      closing,
    );
  } catch (error) {
    if (closing.aborted || !(await findsGroup())) throw error;
    return undefined;
  }
}

/** The value for this server's group, besides those that accept a replay. It warns if that can have no effect. */
function recoverOf(given: string | undefined, own: OwnServer, host: Host): string | undefined {
  const valuesFor = (kind: GroupKind): readonly string[] =>
    recoverValues(kind, given).filter((one) => !isAcceptValue(one));
  const [value, second] = valuesFor(kindOf(own.id));
  // A malformed value counts as one for `replicate`, which this member may never call.
  const first = value ?? valuesFor('state')[0];
  if (first === undefined) return undefined;
  if (second !== undefined)
    host.logger.warn('recover takes one value for each group, so only the first one counts');
  if (own.spentRecovers.includes(first) || own.skipped.includes(first))
    host.logger.warn('recover has no effect, since each value counts once; remove it');
  else if (!/^(empty-|skip-|([\da-f]{12}|s[\da-f]{8})(-|$))/.test(first))
    host.logger.warn(
      'recover has no effect, since its value is not one that status().problem prints',
    );
  return value;
}
