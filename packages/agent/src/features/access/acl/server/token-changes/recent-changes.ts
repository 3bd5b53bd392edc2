import { compareVersions, type Version } from '@konsul/replicator/core/internal';
import { type Clock, paceOf } from '@konsul/runtime/internal';
import { type ByteString, tableKey } from '../../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../../store/state.js';
import type { StateHolder } from '../../../../../store/state-holder.js';
import { roleOf, versionTable } from '../../../../global/federation/table.js';
import { GLOBAL_POLICIES, GLOBAL_ROLES, GLOBAL_TOKENS } from '../../table.js';

/** The keys of the config entries that hold intentions. */
export const GLOBAL_INTENTIONS: ByteString = `config-entry/${tableKey('service-intentions')}`;

const PREFIXES = [GLOBAL_TOKENS, GLOBAL_POLICIES, GLOBAL_ROLES, GLOBAL_INTENTIONS];
/** A list is dropped after this time, so it holds little that every secondary has. */
const LIFETIME_MS = 60_000;

interface List {
  readonly since: Version;
  readonly run: string | undefined;
  readonly keys: Set<ByteString>;
  readonly filled: Promise<void>;
  readonly end: () => void;
}

/**
 * Lists the permissions that have changed since a version. It scans the table of versions once for
 * all callers, and then follows the commits. Without callers it costs nothing.
 */
export class RecentChanges {
  readonly #holder: Pick<StateHolder, 'state' | 'onChanged'>;
  readonly #clock: Clock;
  #list: List | undefined;

  constructor(holder: Pick<StateHolder, 'state' | 'onChanged'>, clock: Clock) {
    this.#holder = holder;
    this.#clock = clock;
  }

  /** A state, and the keys of all its permissions that are newer than `since`, among others. */
  async since(since: Version): Promise<{ state: State; keys: readonly ByteString[] }> {
    for (;;) {
      const list = this.#listFor(since);
      await list.filled;
      if (list === this.#list) return { state: this.#holder.state, keys: [...list.keys] };
    }
  }

  stop(): void {
    this.#list?.end();
    this.#list = undefined;
  }

  #listFor(since: Version): List {
    const { state } = this.#holder;
    const { line } = roleOf(state);
    const run = line.at(-1)?.run;
    const list = this.#list;
    if (list !== undefined && list.run === run && compareVersions(line, list.since, since) <= 0) {
      return list;
    }
    this.stop();
    const keys = new Set<ByteString>();
    const stopListening = this.#holder.onChanged((touched) => {
      if (touched === undefined) this.stop();
      for (const key of touched?.find(({ table }) => table === versionTable.name)?.keys ?? []) {
        if (PREFIXES.some((prefix) => key.startsWith(prefix))) keys.add(key);
      }
    });
    const cancel = this.#clock.schedule(this.#clock.nowMs() + LIFETIME_MS, () => this.stop());
    const end = (): void => {
      stopListening();
      cancel();
    };
    this.#list = { since, run, keys, end, filled: this.#fill(keys, state, since) };
    return this.#list;
  }

  async #fill(keys: Set<ByteString>, state: State, since: Version): Promise<void> {
    const { line } = roleOf(state);
    const pace = paceOf(this.#clock);
    for (const prefix of PREFIXES) {
      for (const { key, value } of treeOf(state, versionTable).entries(prefix)) {
        if (compareVersions(line, value, since) > 0) keys.add(key);
        if (pace.isDue()) await pace.next();
      }
    }
  }
}
