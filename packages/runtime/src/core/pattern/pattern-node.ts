/** A parsed regular expression. */
export type PatternNode =
  /** Matches one character. */
  | { readonly type: 'one'; readonly matches: CharacterTest }
  /** Matches no character, but tests the two characters around a position. */
  | { readonly type: 'assertion'; readonly holds: AssertionTest }
  | { readonly type: 'sequence' | 'choice'; readonly parts: readonly PatternNode[] }
  | {
      readonly type: 'repeat';
      readonly part: PatternNode;
      readonly countMin: number;
      /** Infinity for no limit. */
      readonly countMax: number;
      /**
       * Whether fewer repetitions are preferred. This changes the captured texts, but not
       * whether the pattern matches.
       */
      readonly isLazy: boolean;
    }
  /** A capturing group. Groups are numbered from 1, by their opening parentheses. */
  | { readonly type: 'group'; readonly part: PatternNode; readonly number: number };

/** Tests a code point. */
export type CharacterTest = (point: number) => boolean;

/** Tests the characters around a position; undefined stands for the start or end of the text. */
export type AssertionTest = (before: number | undefined, after: number | undefined) => boolean;

/**
 * The reason why a text is not a supported pattern. The pattern compiler catches it, so callers
 * never see it.
 */
export class PatternSyntaxError extends Error {
  override readonly name = 'PatternSyntaxError';
  readonly code = 'PATTERN_SYNTAX';
  /** The message without its code. */
  readonly detail: string;

  constructor(detail: string) {
    super(`[PATTERN_SYNTAX] ${detail}`);
    this.detail = detail;
  }
}
