import type { StateMachineSnapshot } from '@konsul/raft';
import type { Clock } from '@konsul/runtime';
import { AnswerTable } from '../../core/answer-table.js';
import { digestOf } from '../../core/digest.js';
import type { OutcomeHash } from '../../core/outcome-hash.js';
import type { AuditPart, CommandContext, MemoryMachine } from '../../group.js';
import { decodeHead, encodeHead } from '../../wire/snapshot-head.js';
import type { Codec } from '../codec.js';
import type { Host } from '../host.js';
import { inTurns, pacedChunks } from '../turns.js';
import { LeaderClock } from './leader-clock.js';
import { attempt, type Image, MemoryState } from './memory-state.js';
import { type Storage, WHOLE_STATE } from './storage.js';

const CHUNK_BYTES = 1024 * 1024;
/** A snapshot that blocks the process for longer may cost a leader its leadership. */
const SLOW_SNAPSHOT_MS = 400;

export class MemoryStorage implements Storage {
  readonly isOnDisk = false;
  appliedIndex = 0;
  table: AnswerTable = new AnswerTable();
  readonly entryClock: LeaderClock;
  readonly form: MemoryState;
  readonly #machine: MemoryMachine<unknown, unknown, unknown>;
  readonly #hash: OutcomeHash;
  readonly #host: Host;

  /** @throws ClusterError INVALID_CONFIG */
  constructor(
    machine: MemoryMachine<unknown, unknown, unknown>,
    hash: OutcomeHash,
    { host, codec }: { readonly host: Host; readonly codec: Codec },
  ) {
    this.entryClock = new LeaderClock(host);
    this.#machine = machine;
    this.#hash = hash;
    this.#host = host;
    this.form = new MemoryState(machine, { host, codec });
  }

  transaction(work: () => void): void {
    work();
  }

  advance(index: number): void {
    this.appliedIndex = index;
  }

  async reload(): Promise<void> {
    // Nothing is rolled back in memory.
  }

  apply(command: unknown, context: CommandContext): unknown {
    return this.#machine.apply(command, context);
  }

  isFault(): boolean {
    return false;
  }

  outcomeOf(answer: unknown): number {
    return attempt(() => digestOf(answer)) ?? 0;
  }

  nextPart(): AuditPart {
    return WHOLE_STATE;
  }

  digest(): number | undefined {
    return this.form.digest();
  }

  snapshot(): StateMachineSnapshot {
    const { clock, logger } = this.#host;
    const startMs = clock.nowMs();
    const { text, ...fields } = this.form.encode();
    const head = encodeHead({ ...fields, hash: this.#hash.saved, records: this.table.records() });
    const data = chunksOf(head, text, clock);
    const durationMs = Math.round(clock.nowMs() - startMs);
    if (durationMs > SLOW_SNAPSHOT_MS)
      logger.warn('a snapshot has blocked the process; keep so large a state on disk', {
        durationMs,
      });
    return { data };
  }

  async restore(index: number, data: AsyncIterable<Uint8Array>): Promise<void> {
    const { state, takeRecords } = await this.#receive(index, data);
    this.form.load(state);
    takeRecords();
  }

  async replace(index: number, data: AsyncIterable<Uint8Array>): Promise<string | undefined> {
    const { state, takeRecords } = await this.#receive(index, data);
    return this.form.replace(state, takeRecords);
  }

  close(): void {
    // The program owns the state.
  }

  async #receive(
    index: number,
    data: AsyncIterable<Uint8Array>,
  ): Promise<{ state: Image; takeRecords: () => void }> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of data) chunks.push(chunk);
    const bytes = Buffer.concat(chunks);
    const lineEnd = bytes.indexOf('\n');
    const { mark, hasDroppedMost, hash, records } = decodeHead(bytes.subarray(0, lineEnd));
    const table = await inTurns(this.#host.clock, AnswerTable.load(records));
    return {
      state: { text: bytes.toString('utf8', lineEnd + 1), mark, hasDroppedMost },
      takeRecords: () => {
        this.table = table;
        this.appliedIndex = index;
        this.#hash.load(index, hash);
      },
    };
  }
}

async function* chunksOf(
  head: Iterable<string>,
  state: string,
  clock: Clock,
): AsyncGenerator<Uint8Array> {
  yield* pacedChunks(clock, head);
  const bytes = Buffer.from(state);
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) yield bytes.subarray(at, at + CHUNK_BYTES);
}
