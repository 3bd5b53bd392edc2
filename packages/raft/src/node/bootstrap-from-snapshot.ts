import { checkOptions, type OptionRules, option } from '@konsul/runtime/internal';
import { RaftError, refuseOption } from '../errors.js';
import type { LogStore, SnapshotStore } from '../storage/raft-storage.js';
import { type FoundingConfiguration, foundingConfiguration } from './membership-request.js';
import { RAFT_OPTION_RULES } from './option-rules.js';

/** Options of {@link bootstrapFromSnapshot}. The node that uses these stores must not be running. */
export interface BootstrapFromSnapshotOptions {
  readonly id: string;
  /** The call opens and closes this store, so start the node afterwards with a new store object. */
  readonly logStore: LogStore;
  readonly snapshotStore: SnapshotStore;
  readonly configuration: FoundingConfiguration;
  /** Every entry of the group gets a higher index. */
  readonly index: number;
  /** Every leader of the group gets a higher term. */
  readonly term: number;
  /** An image for `restore` of the state machine. */
  readonly data: AsyncIterable<Uint8Array>;
}

const position = option.integer(1, Number.MAX_SAFE_INTEGER);
const { id, logStore, snapshotStore } = RAFT_OPTION_RULES.required;
const RULES: OptionRules<BootstrapFromSnapshotOptions> = {
  required: {
    id,
    logStore,
    snapshotStore,
    configuration: option.group,
    index: position,
    term: position,
    data: option.rule('an async iterable', (value) => Symbol.asyncIterator in Object(value)),
  },
  optional: {},
};

/**
 * Founds a group whose log begins with a snapshot. Call it on one voter, and start the others empty
 * and without `bootstrap`: they can then vote, but cannot lead before they hold the snapshot.
 *
 * @throws RaftError INVALID_CONFIG; ALREADY_BOOTSTRAPPED if the log is not empty. Errors of `data`
 * pass through, and leave the log empty.
 */
export async function bootstrapFromSnapshot(options: BootstrapFromSnapshotOptions): Promise<void> {
  checkOptions(options, RULES, refuseOption);
  const { id, logStore, snapshotStore, index, term, data } = options;
  const configuration = foundingConfiguration(options.configuration, { id });
  const { lastIndex, hardState, logId } = await logStore.open();
  try {
    if (lastIndex > 0 || hardState.term > 0)
      throw new RaftError('ALREADY_BOOTSTRAPPED', `${id} has a log already`);
    const sink = await snapshotStore.create({
      id: `${term}-${index}-first`,
      index,
      term,
      configuration,
      configurationIndex: index,
      ...(logId !== undefined && { logId }),
    });
    try {
      // The store would continue an unfinished snapshot, which may be of other data.
      if (sink.offsetBytes > 0)
        throw new RaftError('REFUSED', 'an earlier attempt was interrupted; call again');
      for await (const chunk of data) await sink.write(chunk);
    } catch (error) {
      await sink.abort();
      throw error;
    }
    await sink.commit();
    await logStore.append({
      hardState: { term, votedFor: undefined, commitIndex: index },
      reset: { index, term },
      entries: [],
      mustSync: true,
    });
  } finally {
    await logStore.close();
  }
}
