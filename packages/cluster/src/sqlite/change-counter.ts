import { isSqliteFault, quoted, type SqliteDatabase, valueReader } from './driver.js';

const VIRTUAL_TABLES = `
  SELECT json_group_array(name) AS value FROM sqlite_master WHERE rootpage = 0 AND type = 'table'`;

/**
 * Counts the rows that a command changes. SQLite also counts the writes of a virtual table to its
 * index, which differ between equal copies. So while such a table has rows, any change counts as one.
 */
export class ChangeCounter {
  readonly #database: SqliteDatabase;
  readonly #total: () => unknown;
  readonly #virtualTables: () => unknown;
  readonly #probes = new Map<string, () => unknown>();
  /** A new virtual table is noticed when it gets a row, since that makes several changes. */
  #mayHaveVirtualTables = true;
  #hadVirtualRows = false;
  #totalBefore = 0;

  constructor(database: SqliteDatabase) {
    this.#database = database;
    this.#total = valueReader(database, 'SELECT total_changes() AS value');
    this.#virtualTables = valueReader(database, VIRTUAL_TABLES);
  }

  /** Call it after the command's savepoint, at which a full-text table writes its pending changes. */
  begin(): void {
    this.#hadVirtualRows = this.#mayHaveVirtualTables && this.#hasVirtualRows();
    this.#totalBefore = Number(this.#total());
  }

  end(): number {
    const count = Number(this.#total()) - this.#totalBefore;
    return count > 1 && (this.#hadVirtualRows || this.#hasVirtualRows()) ? 1 : count;
  }

  #hasVirtualRows(): boolean {
    const names = JSON.parse(String(this.#virtualTables())) as string[];
    this.#mayHaveVirtualTables = names.length > 0;
    return names.some((name) => this.#hasRows(name));
  }

  #hasRows(table: string): boolean {
    try {
      const probe =
        this.#probes.get(table) ??
        valueReader(this.#database, `SELECT 1 AS value FROM ${quoted(table)} LIMIT 1`);
      this.#probes.set(table, probe);
      return probe() !== undefined;
    } catch (error) {
      if (isSqliteFault(error)) throw error;
      // Some virtual tables cannot be scanned.
      return true;
    }
  }
}
