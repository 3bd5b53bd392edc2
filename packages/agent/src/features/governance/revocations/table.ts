import type { Version } from '@konsul/replicator/core';
import type { ByteString } from '../../../store/byte-string.js';
import { count, type Fields, many, messageCodec, nested, text } from '../../../store/message.js';
import { defineTable, type Table } from '../../../store/table.js';

/** The first log format in which datacenters record the versions of sources. */
export const SOURCE_VERSIONS_FORMAT = 4;

/** The version of the write that gave a source of an intentions entry its present definition. */
export interface SourceVersion extends Version {
  readonly name: string;
}

/**
 * The sources of an intentions entry, each with the version of its last change. The entry is one
 * global item, so its own version cannot tell which sources a write has changed.
 */
export interface SourceVersions {
  readonly key: ByteString;
  /** The version of the entry that this row describes. A row for another version is ignored. */
  readonly version: Version;
  readonly sources: readonly SourceVersion[];
}

/** The fields of a version, numbered 1 and 2. */
export const versionFields: Fields<Version> = { run: text(1), index: count(2) };

/** Not global data: each datacenter derives the rows from the writes that it applies. */
export const sourceVersionTable: Table<SourceVersions> = defineTable({
  name: 'intentionSourceVersions',
  number: 64,
  isIndexed: false,
  record: messageCodec<SourceVersions>({
    key: text(1),
    version: nested(2, messageCodec(versionFields)),
    sources: many(3, messageCodec<SourceVersion>({ ...versionFields, name: text(3) })),
  }),
  key: 'key',
  keys: {},
});
