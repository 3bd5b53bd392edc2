import { Compression } from './compression.js';
import { MsgpackReader } from './msgpack-reader.js';
import { MsgpackWriter } from './msgpack-writer.js';

/** The buffers, tables and remembered strings that a codec uses during a call. */
export interface Workspace {
  readonly reader: MsgpackReader;
  readonly writer: MsgpackWriter;
  readonly compression: Compression;
}

let workspace: Workspace | undefined;

/**
 * The workspace that all codecs in this process share. Sharing is safe because each call of a codec
 * ends before the next begins. It takes about 90 KB once instead of per member, and lets members
 * share equal strings.
 */
export function sharedWorkspace(): Workspace {
  workspace ??= {
    reader: new MsgpackReader(),
    writer: new MsgpackWriter(),
    compression: new Compression(),
  };
  return workspace;
}
