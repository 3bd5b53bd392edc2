/** The newest ids of `submit` that are remembered, and the most characters of their answers. */
export const ID_COUNT_MAX = 100_000;
const SIZE_MAX = 32 * 1024 * 1024;
const SENDER_COUNT_MAX = 1_000;
/** A table is cut back only once it is this much too large, so that each pass removes many rows. */
const SLACK = 1.1;
const ROW_SIZE = 32;
/** Records are sorted in groups of this many indexes, so that no step of loading is long. */
const GROUP_SPAN = 1_024;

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

/** Follows the changes of a table's records. */
export interface RecordSink {
  /** @param value - undefined for a deleted record. */
  change(key: string, value: string | undefined): void;
  /** Ids go by the thousand, the oldest first. No id at or below `index` is left. */
  dropId(key: string, index: number): void;
}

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
  #sink: RecordSink | undefined;
  #senderSize = 0;
  #idSize = 0;

  /**
   * Builds a table from records in any order. It yields the size of each record that it has handled,
   * so that the caller can pause.
   *
   * @param sink - gets every later change of the records.
   */
  static *load(
    records: Iterable<readonly [string, string]>,
    sink?: RecordSink,
  ): Generator<number, AnswerTable> {
    const table = new AnswerTable();
    const groups = new Map<number, (Row & { readonly key: string })[]>();
    for (const [key, value] of records) {
      const blank = value.indexOf(' ');
      const index = indexOfRecord(value);
      const group = Math.floor(index / GROUP_SPAN);
      const rows = groups.get(group) ?? [];
      groups.set(group, rows);
      rows.push({ key, index, answer: value.slice(blank + 1) });
      yield value.length;
    }
    for (const group of Float64Array.from(groups.keys()).sort()) {
      for (const { key, index, answer } of groups.get(group)?.sort(byIndex) ?? []) {
        table.#add(key, { index, answer });
        yield 0;
      }
    }
    table.#sink = sink;
    return table;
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

  /** Whether no id of a later entry than `index` was forgotten. Equal tables give equal answers. */
  knowsIdsAfter(index: number): boolean {
    // A table that was ever cut stays above one of these sizes.
    if (this.#ids.size < ID_COUNT_MAX && this.#idSize < SIZE_MAX / 2) return true;
    const [oldest] = this.#ids.values();
    return (oldest?.index ?? 0) <= index + 1;
  }

  /** The whole table as it is at the call, in the form that `load` takes. It may be read later. */
  records(): Iterable<[string, string]> {
    // Rows never change, and copying the lists is far cheaper than making their texts.
    const [ids, idRows] = [Array.from(this.#ids.keys()), Array.from(this.#ids.values())];
    const senders = [...this.#senders].map(([name, { index, floor, rows }]) => {
      return { name, index, floor, numbers: [...rows.keys()], rows: [...rows.values()] };
    });
    return (function* (): Generator<[string, string]> {
      for (const [at, row] of idRows.entries()) yield [`id ${ids[at]}`, textOf(row)];
      for (const { name, index, floor, numbers, rows } of senders) {
        yield [`sender ${name}`, `${index} ${floor}`];
        for (const [at, row] of rows.entries())
          yield [`answer ${name} ${numbers[at]}`, textOf(row)];
      }
    })();
  }

  #add(key: string, row: Row): void {
    if (isIdKey(key)) {
      this.#addId(key.slice('id '.length), row);
      return;
    }
    const [kind, name = '', number] = key.split(' ');
    if (kind === 'answer') this.#addAnswer(name, Number(number), row);
    if (kind === 'sender')
      Object.assign(this.#sender(name), { index: row.index, floor: Number(row.answer) });
  }

  #sender(name: string): Sender {
    const sender = this.#senders.get(name) ?? { index: 0, floor: 0, rows: new Map() };
    this.#senders.set(name, sender);
    return sender;
  }

  #addAnswer(name: string, number: number, row: Row): void {
    this.#sender(name).rows.set(number, row);
    this.#senderSize += ROW_SIZE + row.answer.length;
    this.#sink?.change(`answer ${name} ${number}`, textOf(row));
  }

  #addId(id: string, row: Row): void {
    this.#ids.set(id, row);
    this.#idSize += id.length + row.answer.length;
    this.#sink?.change(`id ${id}`, textOf(row));
  }

  #raiseFloor(name: string, floor: number): void {
    const sender = this.#sender(name);
    if (floor - sender.floor > sender.rows.size) {
      for (const number of sender.rows.keys()) if (number < floor) this.#dropAnswer(name, number);
    } else {
      for (let number = sender.floor; number < floor; number += 1) this.#dropAnswer(name, number);
    }
    sender.floor = Math.max(sender.floor, floor);
    this.#sink?.change(`sender ${name}`, `${sender.index} ${sender.floor}`);
  }

  #dropAnswer(name: string, number: number): void {
    const rows = this.#senders.get(name)?.rows;
    const row = rows?.get(number);
    if (row === undefined) return;
    rows?.delete(number);
    this.#senderSize -= ROW_SIZE + row.answer.length;
    this.#sink?.change(`answer ${name} ${number}`, undefined);
  }

  #trim(): void {
    if (this.#ids.size > ID_COUNT_MAX * SLACK || this.#idSize > SIZE_MAX * SLACK) this.#trimIds();
    if (this.#senders.size > SENDER_COUNT_MAX * SLACK) this.#trimSenders();
    if (this.#senderSize > SIZE_MAX * SLACK) this.#trimAnswers();
  }

  #trimIds(): void {
    for (const [id, { index, answer }] of this.#ids) {
      if (this.#ids.size <= ID_COUNT_MAX && this.#idSize <= SIZE_MAX) return;
      this.#ids.delete(id);
      this.#idSize -= id.length + answer.length;
      this.#sink?.dropId(`id ${id}`, index);
    }
  }

  /** Senders that have been quiet for longest are processes that ended long ago. */
  #trimSenders(): void {
    const newestFirst = [...this.#senders].sort(([, a], [, b]) => b.index - a.index);
    for (const [name, { rows }] of newestFirst.slice(SENDER_COUNT_MAX)) {
      for (const number of rows.keys()) this.#dropAnswer(name, number);
      this.#senders.delete(name);
      this.#sink?.change(`sender ${name}`, undefined);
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

export function isIdKey(key: string): boolean {
  return key.startsWith('id ');
}

/** The index of the entry that has written a record. */
export function indexOfRecord(value: string): number {
  return Number.parseInt(value, 10);
}

function textOf({ index, answer }: Row): string {
  return `${index} ${answer}`;
}

function byIndex(one: Row, other: Row): number {
  return one.index - other.index;
}
