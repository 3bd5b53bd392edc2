/** The newest ids of `submit` that are remembered, and the most characters of their answers. */
export const ID_COUNT_MAX = 100_000;
const SIZE_MAX = 32 * 1024 * 1024;
const SENDER_COUNT_MAX = 1_000;
/** A table is cut back only once it is this much too large, so that each pass removes many rows. */
const SLACK = 1.1;
const ROW_SIZE = 32;

/** Identifies a command, however often it is sent. */
export interface CommandIdentity {
  /** The process that submitted it. */
  readonly sender: string;
  /** Counts the commands of the sender. */
  readonly number: number;
  /** The sender waits for no command with a lower number. */
  readonly floor: number;
  /** The id that the program gave. */
  readonly id: string | null;
}

/** A changed record; undefined for a deleted one. */
export type RecordSink = (key: string, value: string | undefined) => void;

interface Row {
  readonly index: number;
  readonly answer: string;
}

interface Sender {
  index: number;
  floor: number;
  readonly rows: Map<number, Row>;
}

/**
 * Makes each command run once. The table is part of the replicated state, so it depends on the log
 * alone, and its limits are part of the log's format.
 *
 * A sender's repeats are recognised by its numbers, however many other commands come between them.
 * Source: Ongaro's dissertation, section 6.3. Ids of the program also count across processes.
 */
export class AnswerTable {
  readonly #senders = new Map<string, Sender>();
  /** By the JSON of the id, oldest first. */
  readonly #ids = new Map<string, Row>();
  readonly #sink: RecordSink | undefined;
  #senderSize = 0;
  #idSize = 0;

  /** @param sink - gets every later change of the records. */
  constructor(records: Iterable<readonly [string, string]> = [], sink?: RecordSink) {
    const rows = [...records].map(([key, value]) => {
      const blank = value.indexOf(' ');
      return { key, index: Number(value.slice(0, blank)), answer: value.slice(blank + 1) };
    });
    for (const { key, index, answer } of rows.sort((a, b) => a.index - b.index)) {
      const [kind, name = '', number] = key.split(' ');
      if (kind === 'id') this.#addId(key.slice('id '.length), { index, answer });
      if (kind === 'answer') this.#addAnswer(name, Number(number), { index, answer });
      if (kind === 'sender') Object.assign(this.#sender(name), { index, floor: Number(answer) });
    }
    this.#sink = sink;
  }

  /**
   * Calls `run` unless the command has run before.
   *
   * @returns the answer of its one run; undefined if nobody waits for it, or it was forgotten.
   */
  once(command: CommandIdentity, index: number, run: () => string): string | undefined {
    const sender = this.#sender(command.sender);
    sender.index = index;
    this.#raiseFloor(command.sender, command.floor);
    if (command.number < sender.floor) return undefined;
    const repeated = sender.rows.get(command.number);
    if (repeated !== undefined) return repeated.answer;
    const id = command.id === null ? undefined : JSON.stringify(command.id);
    const known = id === undefined ? undefined : this.#ids.get(id);
    const row = { index, answer: known?.answer ?? run() };
    this.#addAnswer(command.sender, command.number, row);
    if (id !== undefined && known === undefined) this.#addId(id, row);
    this.#trim();
    return row.answer;
  }

  /** The whole table, in the form that the constructor takes. */
  *records(): Generator<[string, string]> {
    for (const [id, { index, answer }] of this.#ids) yield [`id ${id}`, `${index} ${answer}`];
    for (const [name, sender] of this.#senders) {
      yield [`sender ${name}`, `${sender.index} ${sender.floor}`];
      for (const [number, { index, answer }] of sender.rows)
        yield [`answer ${name} ${number}`, `${index} ${answer}`];
    }
  }

  #sender(name: string): Sender {
    const sender = this.#senders.get(name) ?? { index: 0, floor: 0, rows: new Map() };
    this.#senders.set(name, sender);
    return sender;
  }

  #addAnswer(name: string, number: number, row: Row): void {
    this.#sender(name).rows.set(number, row);
    this.#senderSize += ROW_SIZE + row.answer.length;
    this.#sink?.(`answer ${name} ${number}`, `${row.index} ${row.answer}`);
  }

  #addId(id: string, row: Row): void {
    this.#ids.set(id, row);
    this.#idSize += id.length + row.answer.length;
    this.#sink?.(`id ${id}`, `${row.index} ${row.answer}`);
  }

  #raiseFloor(name: string, floor: number): void {
    const sender = this.#sender(name);
    if (floor - sender.floor > sender.rows.size) {
      for (const number of sender.rows.keys()) if (number < floor) this.#dropAnswer(name, number);
    } else {
      for (let number = sender.floor; number < floor; number += 1) this.#dropAnswer(name, number);
    }
    sender.floor = Math.max(sender.floor, floor);
    this.#sink?.(`sender ${name}`, `${sender.index} ${sender.floor}`);
  }

  #dropAnswer(name: string, number: number): void {
    const rows = this.#senders.get(name)?.rows;
    const row = rows?.get(number);
    if (row === undefined) return;
    rows?.delete(number);
    this.#senderSize -= ROW_SIZE + row.answer.length;
    this.#sink?.(`answer ${name} ${number}`, undefined);
  }

  #trim(): void {
    if (this.#ids.size > ID_COUNT_MAX * SLACK || this.#idSize > SIZE_MAX * SLACK) this.#trimIds();
    if (this.#senders.size > SENDER_COUNT_MAX * SLACK) this.#trimSenders();
    if (this.#senderSize > SIZE_MAX * SLACK) this.#trimAnswers();
  }

  #trimIds(): void {
    for (const [id, { answer }] of this.#ids) {
      if (this.#ids.size <= ID_COUNT_MAX && this.#idSize <= SIZE_MAX) return;
      this.#ids.delete(id);
      this.#idSize -= id.length + answer.length;
      this.#sink?.(`id ${id}`, undefined);
    }
  }

  /** Senders that have been quiet for longest are processes that ended long ago. */
  #trimSenders(): void {
    const newestFirst = [...this.#senders].sort(([, a], [, b]) => b.index - a.index);
    for (const [name, { rows }] of newestFirst.slice(SENDER_COUNT_MAX)) {
      for (const number of rows.keys()) this.#dropAnswer(name, number);
      this.#senders.delete(name);
      this.#sink?.(`sender ${name}`, undefined);
    }
  }

  /** The floor rises above a forgotten answer, so that its command does not run again. */
  #trimAnswers(): void {
    const all = [...this.#senders].flatMap(([name, { rows }]) =>
      [...rows].map(([number, { index }]) => ({ name, number, index })),
    );
    for (const { name, number } of all.sort((a, b) => a.index - b.index)) {
      if (this.#senderSize <= SIZE_MAX) return;
      this.#raiseFloor(name, number + 1);
    }
  }
}
