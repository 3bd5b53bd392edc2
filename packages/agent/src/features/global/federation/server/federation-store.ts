import type { ItemHead } from '@konsul/replicator/core';
import {
  type CommitResult,
  type DifferenceSize,
  defaultWholeMax,
  type Item,
  type ReplicationTarget,
  type RoleAction,
  type RoleCommand,
  type RoleState,
  type Version,
} from '@konsul/replicator/internal';
import type { Cancel, Clock } from '@konsul/runtime';
import type { CommandResult } from '../../../../store/command-failure.js';
import { entryOf } from '../../../../store/command-set.js';
import { treeOf } from '../../../../store/state.js';
import type { StateHolder } from '../../../../store/state-holder.js';
import type { GlobalKind } from '../../../global-kind.js';
import { changedItems, droppedItems } from '../changed-items.js';
import { dateSetAsideCommand, federationCommand } from '../commands.js';
import type { GlobalItems } from '../global-items.js';
import { globalItemsOf } from '../global-items.js';
import { globalKindsOf } from '../kinds.js';
import { type FederationResult, NAMED_MAX } from '../reduce.js';
import { knownWriteTable, roleOf } from '../table.js';
import { refusalText } from './refusal-texts.js';

export interface FederationStoreOptions {
  readonly datacenter: string;
  readonly holder: StateHolder;
  readonly propose: (entry: Uint8Array) => Promise<CommandResult>;
  readonly clock: Pick<Clock, 'wallMs'>;
  /** Whether the primary of a federation that is created at this moment executes requests. */
  readonly startsExecuting?: (() => boolean) | undefined;
}

/** Sees another datacenter's data before it is taken over. Resolves with true if it is now outdated. */
type ApplyGuard = (answer: Extract<RoleAction, { type: 'apply' | 'merge' }>) => Promise<boolean>;

/** Gives the replicator access to the replicated state of this datacenter. */
export class FederationStore implements ReplicationTarget {
  readonly namedMax: number = NAMED_MAX;
  readonly wholeMax: DifferenceSize = defaultWholeMax;
  readonly #options: FederationStoreOptions;
  #guard: ApplyGuard | undefined;

  constructor(options: FederationStoreOptions) {
    this.#options = options;
  }

  get state(): RoleState {
    return roleOf(this.#options.holder.state);
  }

  get kinds(): readonly GlobalKind[] {
    return globalKindsOf(this.#options.holder.state);
  }

  get(key: string): Item | undefined {
    return this.#items().get(key);
  }

  items(prefix?: string): Iterable<Item> {
    return this.#items().items(prefix);
  }

  head(key: string): ItemHead | undefined {
    return this.#items().head(key);
  }

  heads(prefix?: string): Iterable<ItemHead> {
    return this.#items().heads(prefix);
  }

  /** A state never changes, so keeping it costs only the rows that later commits replace. */
  snapshot(): GlobalItems {
    return this.#items();
  }

  watch(listener: (keys: readonly string[], many?: Iterable<string>) => void): Cancel {
    return this.#options.holder.onChanged((touched = []) => {
      listener(changedItems(this.kinds, touched), droppedItems(this.kinds, touched));
    });
  }

  /** Sets the guard. If it rejects, replication reports the error and tries again later. */
  beforeApply(guard: ApplyGuard): void {
    this.#guard = guard;
  }

  async commit(command: RoleCommand): Promise<CommitResult> {
    const { action } = command;
    if ((action.type === 'apply' || action.type === 'merge') && (await this.#guard?.(action))) {
      return { refusal: 'outdated', reply: undefined, version: undefined, setAside: [] };
    }
    const { datacenter, propose, startsExecuting } = this.#options;
    const isMarked = command.action.type === 'found' ? startsExecuting?.() : undefined;
    const result = await propose(
      entryOf(federationCommand(this.kinds), { datacenter, command, isMarked }),
    );
    if (result.type === 'value') {
      const taken = result.value as FederationResult;
      if (taken.setAside.length > 0) this.#noteTime(taken.atIndex);
      // Throw an error with the text of the refusal: operators see it as the reason why replication
      // stopped.
      if (taken.refusal === 'list-full') throw new Error(refusalText(taken.refusal));
      return taken;
    }
    throw new Error(
      result.type === 'failure' ? result.message : 'the log does not know federations',
    );
  }

  /**
   * Records when items were set aside, for operators who read the list.
   * If the entry is lost, the list shows no time.
   */
  #noteTime(atIndex: number): void {
    const { propose, clock } = this.#options;
    const entry = entryOf(dateSetAsideCommand, { atIndex, setAsideMs: Math.round(clock.wallMs()) });
    propose(entry).catch(() => undefined);
  }

  /**
   * Looks up the version that was assigned to a forwarded write. If the primary has since begun a
   * new run (a new series of versions), the result names the new run.
   */
  versionOf(writeId: string): Version | undefined {
    const write = treeOf(this.#options.holder.state, knownWriteTable).get(writeId);
    const run = this.state.line.at(-1)?.run;
    return write === undefined || run === undefined ? undefined : { run, index: write.atIndex };
  }

  #items(): GlobalItems {
    return globalItemsOf(this.#options.holder.state);
  }
}
