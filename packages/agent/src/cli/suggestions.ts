import { escapeControls, nearestWord } from '@konsul/runtime/internal';
import type { CommandClient } from './http-client.js';

/** A suggestion is not worth a longer wait. */
const TIMEOUT_MS = 2000;

/** The names of one kind of object, as far as the caller's token may see them. */
export interface NameList {
  /** The kind in messages, such as `service`. */
  readonly word: string;
  /** Whether the agent's own datacenter is asked, whatever `-datacenter` says. */
  readonly isLocal?: boolean;
  read(client: CommandClient): Promise<readonly string[]>;
}

interface TypedName {
  readonly list: NameList;
  readonly name: string;
  /** Whether the name is looked up even if the command succeeds. */
  readonly isMissing: boolean;
}

/**
 * Collects the names that a command was given, and suggests similar ones for those that do not
 * exist. The lists are read after the command has ended, and only if it found nothing.
 */
export class Suggestions {
  readonly #typed: TypedName[] = [];

  /** Notes names whose misspelling would make the command fail. */
  ifFailed(list: NameList, ...names: readonly (string | undefined)[]): void {
    this.#note(list, names, false);
  }

  /** Notes names for which the command has found nothing, whatever its exit code. */
  notFound(list: NameList, ...names: readonly (string | undefined)[]): void {
    this.#note(list, names, true);
  }

  /** One line for each suggestion. A list that cannot be read gives none. */
  async lines(client: CommandClient, hasFailed: boolean): Promise<readonly string[]> {
    const typed = this.#typed.filter(({ isMissing }) => isMissing || hasFailed);
    const found = [...new Set(typed.map(({ list }) => list))].map(async (list) => {
      const asked = client.forLookups({ timeoutMs: TIMEOUT_MS, isLocal: list.isLocal === true });
      const known = await list.read(asked).catch((): string[] => []);
      return typed
        .filter((one) => one.list === list && !known.includes(one.name))
        .flatMap(({ name }) => nearestWord(name, known) ?? [])
        .map((name) => escapeControls(`Did you mean the ${list.word} "${name}"?`));
    });
    return [...new Set((await Promise.all(found)).flat())];
  }

  #note(list: NameList, names: readonly (string | undefined)[], isMissing: boolean): void {
    for (const name of names) if (name) this.#typed.push({ list, name, isMissing });
  }
}
