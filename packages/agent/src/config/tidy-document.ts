import type { Key, KeyList } from './schema/key-list.js';
import { isPlainObject } from './schema/plain-object.js';
import { mergeValues } from './schema/section.js';

/**
 * A document in which known keys have their documented spelling, and keys without effect are
 * removed.
 */
export interface TidyDocument {
  readonly document: Readonly<Record<string, unknown>>;
  /** Warnings about keys without effect. Each begins with its key. */
  readonly warnings: readonly string[];
  /**
   * Errors about keys that turn on an unsupported feature which cannot safely be ignored. Each
   * begins with its key.
   */
  readonly problems: readonly string[];
}

/**
 * Converts a document to the form that the schema reads.
 *
 * - Keys in other spellings, such as `ServiceID` or `serviceid`, get the documented one.
 * - Empty texts count as not given: templates write them for unset variables.
 * - Keys without effect are removed and reported.
 * - Invalid values of keys that earlier releases ignored are removed and reported.
 * - Values of lenient settings that are beyond their bounds are replaced and reported.
 *
 * Unknown keys stay, so that the schema refuses them.
 */
export function tidyDocument(
  document: Readonly<Record<string, unknown>>,
  keys: KeyList,
): TidyDocument {
  const tidier = new Tidier();
  const tidied = tidier.block(document, keys, '');
  return {
    document: isPlainObject(tidied) ? tidied : {},
    warnings: [...new Set(tidier.warnings)],
    problems: [...new Set(tidier.problems)],
  };
}

class Tidier {
  readonly warnings: string[] = [];
  readonly problems: string[] = [];

  /** Converts a block. HCL gives a block as a list of blocks. */
  block(input: unknown, keys: KeyList, path: string): unknown {
    if (Array.isArray(input)) return input.map((part) => this.block(part, keys, path));
    if (!isPlainObject(input)) return input;
    const tidied = new Map<string, unknown>();
    for (const [name, value] of Object.entries(input)) {
      const key = keys.find(name);
      const kept = key === undefined ? value : this.#value(value, key, path);
      const known = key?.name ?? name;
      if (kept !== undefined) tidied.set(known, mergeValues(tidied.get(known), kept));
    }
    return Object.fromEntries(tidied);
  }

  /**
   * Converts the value of one key, and records a warning or an error if the key is unsupported.
   * @returns undefined for a value that counts as not given, and for a key that sets no setting.
   */
  #value(value: unknown, key: Key, path: string): unknown {
    const { name, to, kind, idle, refused } = key;
    const at = path === '' ? name : `${path}.${name}`;
    if (value === null) return undefined;
    if (value === '' && kind?.keepsEmpty !== true) return undefined;
    // A key that is turned off normally needs no warning. The exception is a key for behaviour that
    // is always on in Konsul (`same` is true): setting it to false asks for something that Konsul
    // cannot do.
    const isMeant = !isSame(value, key.same) && (key.same === true || !isOff(value));
    if (refused !== undefined && isMeant) this.problems.push(`${at}: ${refused}`);
    if (idle !== undefined && isMeant) {
      this.warnings.push(`${at} has no effect here, because ${idle}`);
    }
    const nearest = key.nearest?.(value, path);
    if (nearest !== undefined) {
      const text = `${at} acts as ${nearest}, because it must be ${kind?.expected}; got ${value}`;
      if (idle === undefined) this.warnings.push(text);
      return nearest;
    }
    if (key.ignoresInvalid === true && kind?.schema.safeParse(value).success === false) {
      this.warnings.push(`${at} is ignored, because it must be ${kind.expected}`);
      return undefined;
    }
    const tidied = kind?.keys === undefined ? value : this.#blocks(value, key, at);
    return to === undefined ? undefined : tidied;
  }

  #blocks(value: unknown, { kind }: Key, path: string): unknown {
    const keys = kind?.keys;
    if (keys === undefined) return value;
    if (kind?.form === 'list' && Array.isArray(value)) {
      return value.map((part, index) => this.block(part, keys, `${path}[${index}]`));
    }
    if (kind?.form !== 'map') return this.block(value, keys, path);
    const maps = Array.isArray(value) ? value : [value];
    return maps.map((map) =>
      isPlainObject(map)
        ? Object.fromEntries(
            Object.entries(map).map(([name, part]) => [
              name,
              this.block(part, keys, `${path}.${name}`),
            ]),
          )
        : map,
    );
  }
}

/** Templates write booleans and numbers in quotes. */
function isSame(value: unknown, same: unknown): boolean {
  return same !== undefined && (value === same || value === String(same));
}

/** Whether a value is off: not set, empty, false, a disabled port, or a block with `enabled = false`. */
function isOff(value: unknown): boolean {
  if (value === null || value === false || value === '' || value === 0 || value === -1) return true;
  if (Array.isArray(value)) return value.every(isOff);
  if (!isPlainObject(value)) return false;
  return value['enabled'] === false || Object.values(value).every(isOff);
}
