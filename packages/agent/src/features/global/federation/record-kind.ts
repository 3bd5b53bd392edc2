import type { AclDemand } from '../../../request/access-rule.js';
import { bytesOf, toByteString } from '../../../store/byte-string.js';
import { type Codec, isMalformed } from '../../../store/codec.js';
import type { Indexed } from '../../../store/indexed.js';
import { isSame, isSameBytes } from '../../../store/structural-equality.js';
import type { Table } from '../../../store/table.js';
import type { GlobalKind } from '../../global-kind.js';

/** The parameters of {@link recordKind}. */
export interface RecordKindOptions<Content, Further extends string>
  extends Pick<GlobalKind, 'number' | 'place' | 'format' | 'prefix'> {
  /**
   * The table that stores the rows. All rows of this kind have keys that begin with `prefix`; no
   * other row does.
   */
  readonly table: Table<Content & Indexed, Further>;
  /** Encodes a row without its log indexes, which differ between datacenters. */
  readonly content: Codec<Content>;
  /**
   * Validates a row on its own, without looking at other rows. Returns the problem, or undefined if
   * the row is valid.
   */
  problemOf?(content: Content): string | undefined;
  /**
   * The rights needed to write or delete a row. If the method is absent or returns undefined, the
   * caller needs `acl:write`.
   */
  demands?(content: Content): readonly AclDemand[] | undefined;
  /** See {@link GlobalKind.referenceDemands}. */
  referenceDemands?(content: Content): readonly AclDemand[];
  /** Converts a row to the JSON that is shown to users. */
  view(content: Content): unknown;
}

/** Defines a kind of global data whose items are the rows of a table. */
export function recordKind<Content extends object, Further extends string>(
  options: RecordKindOptions<Content, Further>,
): GlobalKind<Content & Indexed> {
  const { table, content: codec, number, place, format, prefix } = options;
  const contentOf = (bytes: Uint8Array): Content => {
    const content = codec.decode(bytes);
    if (isMalformed(content)) throw new RangeError(content.reason);
    return content;
  };
  return {
    number,
    place,
    format,
    prefix,
    table: table as GlobalKind['table'],
    encode: (value) => codec.encode(value),
    problemOf(key, bytes) {
      const content = codec.decode(bytes);
      if (isMalformed(content)) return content.reason;
      // A later release may have added fields, which would be lost if this release stored the row.
      if (!isSameBytes(codec.encode(content), bytes)) return 'this release cannot read all of it';
      if (table.key({ ...content, createIndex: 0, modifyIndex: 0 }) !== key) {
        return 'it stands under the key of something else';
      }
      return options.problemOf?.(content);
    },
    writeDemands: (_key, bytes) => bytes && options.demands?.(contentOf(bytes)),
    referenceDemands: (bytes) => options.referenceDemands?.(contentOf(bytes)) ?? [],
    contentOf: (bytes) => ({
      value: bytesOf(toByteString(JSON.stringify(options.view(contentOf(bytes))))),
    }),
    put(transaction, key, bytes) {
      const { index } = transaction;
      const rows = transaction.table(table);
      const before = rows.get(key);
      const { createIndex, modifyIndex } = before ?? { createIndex: index, modifyIndex: index };
      const row = { ...contentOf(bytes), createIndex, modifyIndex };
      if (!isSame(row, before)) rows.put({ ...row, modifyIndex: index });
    },
    delete: (transaction, key) => transaction.table(table).delete(key),
    deletePrefix: (transaction, below) => transaction.table(table).deletePrefix(below),
  };
}
