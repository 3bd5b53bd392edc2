export interface Mutation {
  readonly path: string;
  readonly line: number;
  readonly lastLine: number;
  /** The offsets of `text` in the source. */
  readonly start: number;
  readonly end: number;
  readonly text: string;
  readonly replacement: string;
}

export function mutationsOf(path: string, source: string): Mutation[];
export function sample(mutations: readonly Mutation[], count: number, seed: number): Mutation[];
export function mutatedSource(source: string, mutation: Mutation): string;
export function probedSource(
  source: string,
  mutations: readonly (Mutation & { readonly number: number })[],
): string;
