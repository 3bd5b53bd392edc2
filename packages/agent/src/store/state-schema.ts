import type { AnyCommand } from './command.js';
import { CommandSet } from './command-set.js';
import { Hooks } from './hooks.js';
import { indexOffsetTable } from './index-offset.js';
import { formatTable } from './log-format.js';
import type { AnyTable } from './table.js';
import { uniqueMap } from './unique-map.js';

/**
 * The tables of a replicated state, the commands that change it, and the hooks that they call.
 * The store knows nothing else about the agent's features.
 */
export class StateSchema {
  /** The tables, in the order in which snapshots contain their records. */
  readonly tables: readonly AnyTable[];
  readonly tableByNumber: ReadonlyMap<number, AnyTable>;
  readonly commands: CommandSet<AnyCommand>;
  readonly hooks: Hooks;
  /** The newest log format that this release reads and writes. */
  readonly logFormat: number;

  /** @throws Error if two tables or commands have the same name or number. */
  constructor(parts: {
    readonly tables: readonly AnyTable[];
    readonly commands: readonly AnyCommand[];
    readonly hooks?: Hooks;
    readonly logFormat: number;
  }) {
    this.hooks = parts.hooks ?? new Hooks([]);
    this.logFormat = parts.logFormat;
    this.tables = [...parts.tables, formatTable as AnyTable, indexOffsetTable as AnyTable].sort(
      (left, right) => left.place - right.place,
    );
    uniqueMap(this.tables, ({ name }) => name);
    this.tableByNumber = uniqueMap(this.tables, ({ number }) => number);
    this.commands = new CommandSet(parts.commands);
  }
}
