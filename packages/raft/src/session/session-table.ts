import { isBytes, nameOf } from '../bytes.js';
import { ByteReader } from '../wire/byte-reader.js';
import { ByteWriter } from '../wire/byte-writer.js';
import type { ResponseSlot, Session } from './session.js';
import { rowsOf, sessionsOf } from './snapshot-rows.js';

/** Stands in place of a lost result's length in a session store. Snapshots never contain it. */
const LOST = 0xffffffff;

export function writeSlot<Result>(
  writer: ByteWriter,
  slot: ResponseSlot<Result>,
  codec: ResultCodec<Result>,
): void {
  if (slot.isLost === true) {
    writer.u32(LOST);
    return;
  }
  const encoded = codec.encode(slot.result as Result);
  // A codec that returns no bytes is a bug in the state machine: the node stops and reports this
  // error.
  if (!isBytes(encoded)) {
    throw new Error(`an encoded result must be a Uint8Array; it is ${nameOf(encoded)}`);
  }
  writer.bytes32(encoded);
}

/** The slot has no meaning if `reader` has failed afterwards. */
export function readSlot<Result>(
  reader: ByteReader,
  codec: ResultCodec<Result>,
): ResponseSlot<Result> {
  const length = reader.u32();
  if (length === LOST) return { result: undefined, isLost: true };
  const encoded = reader.bytes(length);
  return { result: reader.failed ? undefined : codec.decode(encoded) };
}

/**
 * The limits of the sessions kept. They affect the replicated state, so they must be the same on
 * every server.
 */
export interface SessionBounds {
  /** The most sessions; a new one replaces the session that was silent longest. */
  readonly sessionsMax: number;
  /** The most answers that one client may leave unconfirmed. */
  readonly responsesMax: number;
  /**
   * A session expires after this many milliseconds without activity. Time is measured by the
   * timestamps of the commands in the log.
   */
  readonly timeoutMs: number;
}

/** The defaults of {@link SessionBounds}. */
export const defaultSessionBounds: SessionBounds = {
  sessionsMax: 4_096,
  responsesMax: 64,
  timeoutMs: 3_600_000,
};

/** Encodes results for snapshots, and decodes them. */
export interface ResultCodec<Result> {
  readonly encode: (result: Result) => Uint8Array;
  readonly decode: (bytes: Uint8Array) => Result;
}

/**
 * How to handle a command. `run`: it is new. `known`: it is a repetition, and `slot` holds its
 * result. `answered`: the client has confirmed its result already. `expired`: its session is gone.
 * `overloaded`: the client has too many unconfirmed answers.
 */
export type Admission<Result> =
  | { readonly type: 'run' | 'known'; readonly slot: ResponseSlot<Result> }
  | { readonly type: 'expired' | 'answered' | 'overloaded' };

/**
 * The sessions of a replicated state machine. The table depends on the log alone: its clock is the
 * latest timestamp that any command has carried. So all servers expire the same session at the same
 * entry.
 *
 * Source: dissertation, section 6.3.
 */
export class SessionTable<Result> {
  readonly #bounds: SessionBounds;
  /** In order of last activity; the session that was silent longest comes first. */
  #sessions = new Map<number, Session<Result>>();
  #timeMs = 0;
  /** The sessions that have changed or ended, in order of last activity, if they are tracked. */
  #changed: Set<number> | undefined;

  constructor(bounds: SessionBounds) {
    this.#bounds = bounds;
  }

  get count(): number {
    return this.#sessions.size;
  }

  get timeMs(): number {
    return this.#timeMs;
  }

  get(id: number): Session<Result> | undefined {
    return this.#sessions.get(id);
  }

  /** The sessions in order of last activity. */
  ids(): Iterable<number> {
    return this.#sessions.keys();
  }

  trackChanges(): void {
    this.#changed = new Set();
  }

  /** The sessions that commands have changed or ended since the last call. */
  takeChanged(): Iterable<number> {
    const changed = this.#changed ?? [];
    this.trackChanges();
    return changed;
  }

  /** Replaces the whole table; `sessions` are in order of last activity. */
  replace(timeMs: number, sessions: readonly Session<Result>[]): void {
    this.#timeMs = timeMs;
    this.#sessions = new Map(sessions.map((session) => [session.id, session]));
  }

  /** Advances the table's clock to a command's timestamp, and drops expired sessions. */
  advance(timeMs: number): void {
    this.#timeMs = Math.max(this.#timeMs, timeMs);
    for (const session of this.#sessions.values()) {
      if (session.lastActiveMs + this.#bounds.timeoutMs >= this.#timeMs) return;
      this.close(session.id);
    }
  }

  open(id: number): void {
    for (const oldest of this.#sessions.keys()) {
      if (this.#sessions.size < this.#bounds.sessionsMax) break;
      this.close(oldest);
    }
    const lastActiveMs = this.#timeMs;
    this.#sessions.set(id, { id, lastActiveMs, answeredThrough: 0, responses: new Map() });
    this.#changed?.add(id);
  }

  close(id: number): void {
    if (this.#sessions.delete(id)) this.#changed?.add(id);
  }

  closeAll(): void {
    this.#sessions.clear();
  }

  /**
   * Notes activity of a session.
   *
   * @returns false when there is no such session.
   */
  touch(id: number): boolean {
    return this.#touch(id) !== undefined;
  }

  /**
   * Decides how to handle a command. If the decision is `run`, also creates the slot for its
   * result.
   */
  admit(run: { sessionId: number; serial: number; answeredThrough: number }): Admission<Result> {
    const session = this.#touch(run.sessionId);
    if (session === undefined) return { type: 'expired' };
    if (run.answeredThrough > session.answeredThrough) {
      session.answeredThrough = run.answeredThrough;
      for (const serial of session.responses.keys()) {
        if (serial <= run.answeredThrough) session.responses.delete(serial);
      }
    }
    if (run.serial <= session.answeredThrough) return { type: 'answered' };
    const known = session.responses.get(run.serial);
    if (known !== undefined) return { type: 'known', slot: known };
    if (session.responses.size >= this.#bounds.responsesMax) return { type: 'overloaded' };
    const slot: ResponseSlot<Result> = { result: undefined };
    session.responses.set(run.serial, slot);
    return { type: 'run', slot };
  }

  encode(codec: ResultCodec<Result>): Uint8Array {
    const rows = [...this.#sessions.values()].flatMap(rowsOf);
    const writer = new ByteWriter(1024);
    writer.u64(this.#timeMs);
    writer.u32(rows.length);
    for (const row of rows) {
      writer.u64(row.id);
      writer.u64(row.lastActiveMs);
      writer.u64(row.answeredThrough);
      writer.u32(row.responses.size);
      for (const [serial, slot] of row.responses) {
        writer.u64(serial);
        writeSlot(writer, slot, codec);
      }
    }
    return writer.view();
  }

  /**
   * Replaces the whole table by one that {@link encode} wrote.
   *
   * @returns false when the bytes are invalid.
   */
  restore(bytes: Uint8Array, codec: ResultCodec<Result>): boolean {
    const reader = new ByteReader(bytes);
    const timeMs = reader.u64();
    const rows: Session<Result>[] = [];
    const count = reader.u32();
    for (let at = 0; at < count && !reader.failed; at += 1) {
      const id = reader.u64();
      const lastActiveMs = reader.u64();
      const answeredThrough = reader.u64();
      const responses = new Map<number, ResponseSlot<Result>>();
      const responseCount = reader.u32();
      for (let position = 0; position < responseCount && !reader.failed; position += 1) {
        const serial = reader.u64();
        responses.set(serial, readSlot(reader, codec));
      }
      rows.push({ id, lastActiveMs, answeredThrough, responses });
    }
    if (reader.failed || reader.remaining > 0) return false;
    this.replace(timeMs, sessionsOf(rows));
    return true;
  }

  #touch(id: number): Session<Result> | undefined {
    const session = this.#sessions.get(id);
    if (session === undefined) return undefined;
    session.lastActiveMs = this.#timeMs;
    this.#sessions.delete(id);
    this.#sessions.set(id, session);
    this.#changed?.delete(id);
    this.#changed?.add(id);
    return session;
  }
}
