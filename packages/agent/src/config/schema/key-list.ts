import type { z } from 'zod';

/** The allowed values of a key: a schema to read them, and their description. */
export interface ValueKind<T> {
  readonly schema: z.ZodType<T>;
  /** Describes the allowed values, for error messages of the form "must be ...". */
  readonly expected: string;
  /** Keys of the block, or of each block in a list or map. */
  readonly keys?: KeyList;
  /** Whether the value is one block, a list of blocks, or a map of blocks by name. */
  readonly form?: 'block' | 'list' | 'map';
  /**
   * Whether an empty string is a real value. By default it counts as not set, since templates write
   * it for unset variables.
   */
  readonly keepsEmpty?: boolean;
}

/** Notes on a key besides its meaning. */
export interface KeyNotes {
  /**
   * Set for a key that is accepted but has no effect. The text gives the reason, and completes the
   * warning "has no effect here, because ...". Unless the key is harmless, it also names the consequence.
   */
  readonly idle?: string;
  /** Set beside `idle` or `refused` if the result is that of current Consul's free edition. */
  readonly isHarmless?: boolean;
  /**
   * Set for a key that earlier releases ignored whatever its value was. An invalid value is still
   * ignored, with a warning, so that their files load.
   */
  readonly ignoresInvalid?: boolean;
  /**
   * Set for a key that is refused when it is turned on, because ignoring it would do harm. The text
   * gives the reason.
   */
  readonly refused?: string;
  /**
   * For a key that Konsul ignores or refuses: the value that describes what Konsul always does.
   * Setting the key to this value causes no warning.
   */
  readonly same?: unknown;
  /** Gives the value that acts in place of one beyond the key's bounds; otherwise undefined. */
  readonly nearest?: (input: unknown, blockPath: string) => unknown;
  /** The default value in words, for a key whose default depends on another setting. */
  readonly otherwise?: string;
  /** Path of another setting that is turned on when this key is given. */
  readonly turnsOn?: string;
  /** Whether a reload applies the key. All other keys need a restart. */
  readonly isReloaded?: boolean;
}

/** A key of a block. */
export interface Key extends KeyNotes {
  /** The documented spelling. */
  readonly name: string;
  /** One or two sentences for the reference. */
  readonly meaning: string;
  /** Path of the setting that the key sets; absent when there is none. */
  readonly to?: string;
  readonly kind?: ValueKind<unknown>;
}

/**
 * The keys of a block. They are found in every spelling that Consul accepts: `ServiceID`, `serviceid`,
 * `service_id`.
 */
export class KeyList {
  readonly keys: readonly Key[];
  readonly #byFoldedName: ReadonlyMap<string, Key>;

  constructor(keys: readonly Key[]) {
    this.keys = keys;
    this.#byFoldedName = new Map(keys.map((key) => [foldKey(key.name), key]));
  }

  find(name: string): Key | undefined {
    return this.#byFoldedName.get(foldKey(name));
  }
}

/**
 * Removes letter case, `_` and `-` from a key, so that all its accepted spellings compare equal.
 */
export function foldKey(name: string): string {
  return name.toLowerCase().replaceAll(/[_-]/g, '');
}
