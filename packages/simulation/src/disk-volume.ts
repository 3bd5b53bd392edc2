/** The state that all files and directories of one disk share. */
export class DiskVolume {
  /** Each gets the bytes of every write that becomes durable. */
  readonly watchers: Set<(bytes: Uint8Array) => void> = new Set();
  /** The bytes of all writes so far. */
  writtenBytes = 0;
}
