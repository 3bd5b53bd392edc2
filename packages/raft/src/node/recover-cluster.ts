import {
  checkOptions,
  createSystemRng,
  type OptionRules,
  option,
  type Rng,
  randomBelow,
} from '@konsul/runtime/internal';
import { decodeConfiguration, encodeConfiguration } from '../core/configuration-codec.js';
import type { Entry, SnapshotMetadata } from '../core/entry.js';
import { type Configuration, emptyConfiguration, isVoter } from '../core/membership.js';
import type { TermRun } from '../core/term-runs.js';
import { RaftError, refuseOption } from '../errors.js';
import type { LogState, LogStore, SnapshotStore } from '../storage/raft-storage.js';
import { type FoundingConfiguration, foundingConfiguration } from './membership-request.js';
import { RAFT_OPTION_RULES } from './option-rules.js';
import { ownSnapshots } from './own-snapshots.js';

/** Options of {@link recoverCluster}. The node that uses these stores must not be running. */
export interface RecoverClusterOptions {
  /** This server's identifier; it must be a voter of both the old configuration and the new one. */
  readonly id: string;
  /**
   * The call opens this store and closes it at the end, so start the node afterwards with a new
   * store object.
   */
  readonly logStore: LogStore;
  readonly snapshotStore: SnapshotStore;
  /** The new membership. This server must be its only voter; add the others once it leads. */
  readonly configuration: FoundingConfiguration;
  /** Report the findings and change nothing. Default false. */
  readonly isDryRun?: boolean;
  /**
   * Also recover from the log of a learner, as when all voters are lost. No commit has waited for a
   * learner, so it may lack more acknowledged entries than a voter. Default false.
   */
  readonly isLearnerAllowed?: boolean;
  /**
   * Also recover from a log whose last configuration does not name this server: it was removed, or
   * had not caught up yet. Default false.
   */
  readonly isNonMemberAllowed?: boolean;
  readonly rng?: Rng;
}

const RULES: OptionRules<RecoverClusterOptions> = {
  required: {
    id: RAFT_OPTION_RULES.required.id,
    logStore: RAFT_OPTION_RULES.required.logStore,
    snapshotStore: RAFT_OPTION_RULES.required.snapshotStore,
    configuration: option.group,
  },
  optional: {
    isDryRun: option.flag,
    isLearnerAllowed: option.flag,
    isNonMemberAllowed: option.flag,
    rng: option.rng,
  },
};

/** The state that was found, and the new configuration that was (or would be) written. */
export interface ClusterRecovery {
  readonly previousConfiguration: Configuration;
  readonly configuration: Configuration;
  /**
   * The term of the last entry. Among the surviving servers, recover the one with the highest
   * `lastTerm`, then the highest `lastIndex`.
   */
  readonly lastTerm: number;
  readonly lastIndex: number;
  /** The log was known to be committed up to here. */
  readonly commitIndex: number;
  /**
   * The number of entries after `commitIndex`. They may never have been acknowledged to a client,
   * but recovery treats them as committed.
   */
  readonly uncertainCount: number;
  /** The index of the new configuration in the log; undefined after a dry run. */
  readonly configurationIndex: number | undefined;
}

/**
 * Recovery skips a random number of terms, up to this limit, so that two servers recovered
 * separately end up in different terms.
 */
const termSkipMax = 2 ** 20;

const SEVERAL_VOTERS =
  'the new configuration must have one voter. If a majority of the old voters still have their disks, start them without a recovery. ' +
  'Otherwise compare the servers with isDryRun, recover only one, that with the highest lastTerm and then lastIndex, and add the others with addVoter';

/**
 * Forces a new membership on a group that has lost its quorum, using the log of one surviving
 * server and without asking the others. Entries that the lost servers had acknowledged and this one
 * never received are lost.
 *
 * Stop the node, recover only the server with the most complete log, start it and add the others.
 * Servers that still have their data may keep their identifiers. They follow the new leader,
 * unless it lacks an entry that they know to be committed: then they refuse its entries with the
 * event `message-rejected`, and must start with an empty directory. If a second server is also
 * recovered as the only voter, it leads a separate group, and can join this one only with an empty
 * directory.
 *
 * @throws RaftError INVALID_CONFIG when the configuration is invalid or this server is not its
 * only voter; REFUSED when there is no log, or this server was not a voter of the old group;
 * STORAGE_CORRUPT when the log or the snapshot it needs is damaged; STORAGE_FOREIGN when they do
 * not belong together; STORAGE_LOCKED while the node runs. Nothing is changed in any of these
 * cases.
 *
 * Not in Ongaro's dissertation.
 */
export async function recoverCluster(options: RecoverClusterOptions): Promise<ClusterRecovery> {
  checkOptions(options, RULES, refuseOption);
  const { id, logStore, snapshotStore } = options;
  const configuration = foundingConfiguration(options.configuration, { id });
  if (!isVoter(configuration, id)) {
    throw new RaftError('INVALID_CONFIG', `${id} is not a voter of the new configuration`);
  }
  // The new entry has a new term, so each recovered log would win the votes of longer ones.
  if (configuration.voters.length > 1) throw new RaftError('INVALID_CONFIG', SEVERAL_VOTERS);
  const log = await logStore.open();
  try {
    const snapshot = await soundSnapshot(log, snapshotStore);
    const recovery = examine({ ...options, configuration }, log, snapshot);
    if (options.isDryRun === true) return recovery;
    // The operator accepts the losses, so the servers that are added later may have empty logs.
    const ownLogs = Object.entries(log.knownLogs ?? {}).filter(([server]) => server === id);
    await logStore.saveKnownLogs?.(Object.fromEntries(ownLogs));
    const skipped = randomBelow(options.rng ?? createSystemRng(), termSkipMax);
    const term = Math.max(log.hardState.term, recovery.lastTerm) + 1 + skipped;
    const index = log.lastIndex + 1;
    const data = encodeConfiguration(configuration);
    const entry: Entry = { index, term, kind: 'configuration', data };
    const hardState = { ...log.hardState, term, votedFor: undefined };
    await logStore.append({ hardState, entries: [entry], mustSync: true });
    return { ...recovery, configurationIndex: index };
  } finally {
    await logStore.close();
  }
}

function examine(
  options: RecoverClusterOptions & { configuration: Configuration },
  log: LogState,
  snapshot: SnapshotMetadata | undefined,
): ClusterRecovery {
  const { id, configuration } = options;
  if (log.lastIndex === 0) throw new RaftError('REFUSED', `${id} has no log to recover from`);
  const latest = log.configurationEntries.at(-1);
  const decoded = latest === undefined ? undefined : decodeConfiguration(latest.data);
  const previousConfiguration = decoded ?? snapshot?.configuration ?? emptyConfiguration;
  const isLearner = previousConfiguration.learners.some((learner) => learner.id === id);
  const isAllowed = isLearner ? options.isLearnerAllowed : options.isNonMemberAllowed;
  if (!isVoter(previousConfiguration, id) && isAllowed !== true) {
    const known = previousConfiguration.voters.map((voter) => voter.id).join(', ');
    throw new RaftError('REFUSED', `${id} was not a voter of the group; recover one of ${known}`);
  }
  const commitIndex = Math.max(log.hardState.commitIndex, log.baseIndex, snapshot?.index ?? 0);
  return {
    previousConfiguration,
    configuration,
    lastTerm: lastTermOf(log),
    lastIndex: log.lastIndex,
    commitIndex,
    uncertainCount: log.lastIndex - commitIndex,
    configurationIndex: undefined,
  };
}

function lastTermOf(log: LogState): number {
  const last: TermRun | undefined = log.terms.at(-1);
  return last?.term ?? log.baseTerm;
}

/**
 * Finds the newest snapshot that matches the log and is undamaged, which it checks by reading the
 * whole snapshot. A compacted log is unusable without one.
 */
async function soundSnapshot(
  log: LogState,
  store: SnapshotStore,
): Promise<SnapshotMetadata | undefined> {
  for (const metadata of await ownSnapshots(log, store)) {
    if (metadata.index < log.baseIndex || metadata.index > log.lastIndex) continue;
    const { data } = await store.open(metadata.id);
    try {
      let readBytes = 0;
      for await (const chunk of data) readBytes += chunk.length;
      if (readBytes === metadata.sizeBytes) return metadata;
    } catch {
      // This snapshot is damaged; an older one may be sound.
    }
  }
  if (log.baseIndex === 0) return undefined;
  throw new RaftError(
    'STORAGE_CORRUPT',
    `the log begins at ${log.baseIndex + 1}, and no intact snapshot reaches that far`,
  );
}
