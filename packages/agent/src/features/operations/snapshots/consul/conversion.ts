import { HttpError } from '../../../../kit/http/http-error.js';
import type { ByteString } from '../../../../store/byte-string.js';
import type { CommandFailure } from '../../../../store/command-failure.js';
import type { Indexed } from '../../../../store/indexed.js';
import type { Table } from '../../../../store/table.js';
import type { ImportRow } from '../import/batch.js';
import { countOf, textOf } from './consul-records.js';
import type { Packed } from './msgpack.js';

/** An object of a snapshot, as messages name it. */
export interface Subject {
  /** A singular noun, such as `key`. */
  readonly kind: string;
  /** Never a secret. */
  readonly name: string;
  /** Whether somebody would be allowed more without this object. */
  readonly denies?: boolean;
  /** Whether that also holds if the object is renamed, since a binding rule finds it by name. */
  readonly deniesByName?: boolean;
  /** Whether the secondaries of Consul copy it from their primary. */
  readonly isCopied?: boolean;
}

/** A row for the import, with the facts that the command line needs about it. */
export interface ConvertedRow extends ImportRow {
  readonly subject: Subject;
  readonly tableName: string;
  readonly key: ByteString;
  /** The objects in the row, by their plural nouns. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Says that an object is left out, or works differently here. */
export interface Finding extends Subject {
  /**
   * - `unneeded`: left out, and nobody misses it.
   * - `unsupported`: left out, since Konsul has no such feature.
   * - `refused`: left out, since it is invalid here or conflicts with the cluster's data.
   * - `changed`: imported, with a difference.
   */
  readonly type: 'unneeded' | 'unsupported' | 'refused' | 'changed';
  readonly text: string;
}

interface RowFacts extends Partial<Pick<ImportRow, 'nodeId' | 'isEphemeral'>> {
  readonly counts?: ConvertedRow['counts'];
}

/** Collects the rows and findings of one snapshot. */
export class Conversion {
  readonly rows: ConvertedRow[] = [];
  readonly findings: Finding[] = [];
  #position = 0;

  add<Value, Further extends string>(
    subject: Subject,
    [table, value]: readonly [Table<Value, Further>, NoInfer<Value>],
    { counts = {}, nodeId = '', isEphemeral = false }: RowFacts = {},
  ): void {
    this.#position += 1;
    this.rows.push({
      ...{ subject, counts, nodeId, isEphemeral, position: this.#position },
      ...{ table: table.number, tableName: table.name, key: table.key(value) },
      bytes: table.record.encode(value),
    });
  }

  /**
   * Leaves an object out. It uses up a position, so that the others keep theirs when a token expires
   * between two attempts.
   */
  leave(subject: Subject, text: string, type: Finding['type'] = 'unsupported'): void {
    this.#position += 1;
    this.findings.push({ ...subject, type, text });
  }

  note(subject: Subject, text: string): void {
    this.findings.push({ ...subject, type: 'changed', text });
  }

  /** Converts one object. Leaves it out if the API would refuse it, or if it is not Consul's own. */
  attempt(subject: Subject, record: Packed, convert: () => void): void {
    const owner = foreignOwner(record);
    try {
      if (owner === undefined) convert();
      else this.leave(subject, `it belongs to ${owner}`);
    } catch (error) {
      if (!(error instanceof HttpError)) throw error;
      this.leave(subject, error.text, 'refused');
    }
  }
}

/** Ends {@link Conversion.attempt} if a validation has found a problem. */
export function demandValid(problem: CommandFailure | string | undefined): void {
  if (problem === undefined) return;
  throw new HttpError(400, typeof problem === 'string' ? problem : problem.message);
}

/** The indexes of a record; 0 where it has none. */
export function indexesOf(record: Packed): Indexed {
  return {
    createIndex: countOf(record, 'CreateIndex'),
    modifyIndex: countOf(record, 'ModifyIndex'),
  };
}

/** Names the peer, partition or namespace of a record; undefined: the default ones. */
export function foreignOwner(record: Packed): string | undefined {
  const owners = { PeerName: 'peer', Partition: 'partition', Namespace: 'namespace' };
  for (const [field, word] of Object.entries(owners)) {
    const name = textOf(record, field);
    const isDefault = name === '' || (name === 'default' && word !== 'peer');
    if (!isDefault) return `${word} ${JSON.stringify(name)}`;
  }
  return undefined;
}
