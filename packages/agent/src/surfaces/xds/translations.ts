import { isDeepStrictEqual } from 'node:util';
import type { Resource } from './resource.js';

interface Translation {
  readonly input: readonly unknown[];
  readonly resources: readonly Resource[];
}

/** Remembers the resources of each part of a plan, so that a change costs only its own part. */
export class Translations {
  #last = new Map<string, Translation>();
  #current = new Map<string, Translation>();

  /** Begins the next plan. Parts that the last one has not used are forgotten. */
  next(): void {
    [this.#last, this.#current] = [this.#current, new Map()];
  }

  of<Input extends readonly unknown[]>(
    part: string,
    translate: (...input: Input) => readonly Resource[],
    ...input: Input
  ): readonly Resource[] {
    const last = this.#last.get(part);
    const resources =
      last && isDeepStrictEqual(last.input, input) ? last.resources : translate(...input);
    this.#current.set(part, { input, resources });
    return resources;
  }
}
