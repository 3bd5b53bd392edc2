import type { ApiErrorCode } from '@konsul/client/fetch';
import { isAgentError } from '../../../../errors.js';
import { apiErrorOf } from '../../../attempt.js';
import type { CommandContext } from '../../../command.js';
import { KeyWriter } from '../../kv/key-writer.js';
import type { SavedEntry } from './saved-entry.js';

const WRITES_AT_ONCE = 16;
/** The keys of one transaction. */
const KEYS_AT_ONCE = 128;
const BUSY_PAUSE_MS = 1000;
const BUSY_ATTEMPTS_MAX = 60;
const BUSY: readonly ApiErrorCode[] = ['RATE_LIMITED', 'LEADER_RATE_LIMITED', 'OVERLOADED'];
/** Errors that every further write would meet, too, often after a long wait. */
const GENERAL: readonly ApiErrorCode[] = [
  ...BUSY,
  'DATACENTER_UNREACHABLE',
  'GLOBAL_DATA_MISSING',
  'HEAP_FULL',
  'NO_LEADER',
  'NO_PATH_TO_DATACENTER',
  'NO_SERVERS',
  'NOT_DURABLE',
  'NOT_READY',
  'RIGHTS_UNKNOWN',
  'UNKNOWN_OUTCOME',
  'UNKNOWN_TOKEN',
];
const CHANGED = 'it was written after the preview, and is left as it is';

/** Writes saved entries. A refusal of one does not stop the others; a failure of the cluster does. */
export class EntryWriter {
  /** The names of the entries whose writes were accepted. */
  readonly accepted: Set<string> = new Set();
  /** The reasons why entries were not written, by name. */
  readonly refusals: Map<string, string> = new Map();
  /** The error that has ended the writing. */
  failure: string | undefined;
  readonly #context: Pick<CommandContext, 'client' | 'host'>;

  constructor(context: Pick<CommandContext, 'client' | 'host'>) {
    this.#context = context;
  }

  /**
   * Writes the entries of one kind. Refused ones are tried again while others succeed, since a config
   * entry may need another one, such as a splitter the subsets of a resolver.
   */
  async write(entries: readonly SavedEntry[]): Promise<void> {
    for (let open = entries; open.length > 0 && this.failure === undefined;) {
      const batches = batchesOf(open).values();
      const work = async (): Promise<void> => {
        for (const batch of batches) if (this.failure === undefined) await this.#writeBatch(batch);
      };
      await Promise.all(Array.from({ length: WRITES_AT_ONCE }, work));
      const refused = open.filter(
        ({ name }) => !this.accepted.has(name) && this.refusals.get(name) !== CHANGED,
      );
      open = refused.length < open.length ? refused : [];
    }
  }

  async #writeBatch(batch: readonly SavedEntry[]): Promise<void> {
    try {
      const missed = new Set(await this.#whenNotBusy(() => this.#send(batch)));
      for (const { name } of batch) {
        if (missed.has(name)) this.refusals.set(name, CHANGED);
        else this.accepted.add(name);
      }
    } catch (error) {
      if (!isAgentError(error)) throw error;
      const { code, detail = error.detail } = apiErrorOf(error) ?? {};
      const isUnsent = error.code === 'INVALID_USAGE';
      if (code === undefined ? !isUnsent : GENERAL.includes(code)) this.failure ??= detail;
      else if (batch.length === 1) for (const { name } of batch) this.refusals.set(name, detail);
      else for (const one of batch) if (this.failure === undefined) await this.#writeBatch([one]);
    }
  }

  /** @returns the names of the entries that have changed since the preview. */
  async #send(batch: readonly SavedEntry[]): Promise<readonly string[]> {
    const { client } = this.#context;
    const [first] = batch;
    if (typeof first?.write === 'function') return (await first.write(client)) ? [] : [first.name];
    const writes = batch.flatMap(({ write }) => (typeof write === 'function' ? [] : [write]));
    return await new KeyWriter(client).write(writes);
  }

  async #whenNotBusy<Value>(send: () => Promise<Value>): Promise<Value> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await send();
      } catch (error) {
        const code = apiErrorOf(error)?.code;
        if (code === undefined || !BUSY.includes(code) || attempt === BUSY_ATTEMPTS_MAX)
          throw error;
        await this.#context.host.pause(BUSY_PAUSE_MS);
      }
    }
  }
}

function batchesOf(entries: readonly SavedEntry[]): readonly (readonly SavedEntry[])[] {
  const size = typeof entries[0]?.write === 'function' ? 1 : KEYS_AT_ONCE;
  const length = Math.ceil(entries.length / size);
  return Array.from({ length }, (_, at) => entries.slice(at * size, (at + 1) * size));
}
