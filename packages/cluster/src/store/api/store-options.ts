/** The options of {@link Cluster.openStore} for a member with a directory. */
export interface StoreOptions extends GivenStoreOptions {
  /** Belongs to this process alone. */
  readonly directory: string;
}

/** As {@link StoreOptions}, with a `directory` that may come from the environment. */
export interface GivenStoreOptions {
  /** Only a copy states a role. */
  readonly role?: undefined;
  /**
   * Belongs to this process alone. The store lies in its folder `store`, so `replicate` may have the
   * same directory. Undefined, as of an unset variable, is refused.
   */
  readonly directory: string | undefined;
  /** The number of machines that vote, 1 to 9. Three survive the loss of one. Others are spares. */
  readonly expect: number | string;
  /**
   * This member's writes are refused if they would make the store's keys, values and jobs take more
   * memory than this. Deletes and locks go on. The default is 256 MiB, or a third of the smallest heap
   * among the members with directories if that is less. No value lets the store pass two thirds of that heap.
   */
  readonly bytesMax?: number | string | undefined;
  /** This member adds no job to a queue with this many, failed ones included. Default 100,000. */
  readonly jobCountMax?: number | string | undefined;
  /** The clients of `connectStore` that this member serves at once. Default 4,096; at most 16,384. */
  readonly clientCountMax?: number | string | undefined;
  /**
   * The time that `close` gives running jobs, ticks and holders of locks. A voter that the majority needs
   * also waits for the jobs and locks of other processes. Default 5 s.
   */
  readonly drainMs?: number | string | undefined;
  /**
   * The time for which this process keeps its jobs while its event loop is blocked. Default 5 minutes; at
   * least 10 s. A process that is dead or cut off loses them after about 10 s.
   */
  readonly stallMs?: number | string | undefined;
  /** Has no effect, and must be 2: a store of version 1 moves to that version of the commands by itself. */
  readonly version?: number | string | undefined;
  /**
   * The room for the log in `directory`, besides the snapshots. A small disk lowers it. Default 128 MiB;
   * 1 MiB to 1 TiB.
   */
  readonly logBytesMax?: number | string | undefined;
  /** As the option of `replicate`. Both may get one text with the values of both groups. */
  readonly recover?: string | undefined;
  /** The path of a backup from which a new store is founded, as with the option of `replicate`. */
  readonly restoreFrom?: string | undefined;
}

/** The options of {@link Cluster.openStore} for a member without a directory. */
export interface CopyOptions
  extends Pick<
    StoreOptions,
    'bytesMax' | 'jobCountMax' | 'clientCountMax' | 'drainMs' | 'stallMs' | 'version'
  > {
  /**
   * A copy holds the data in memory, and has the whole store but `backup`. It never votes or founds the
   * store, and needs a heap of twice the store's size.
   */
  readonly role: 'copy';
}
