export interface Finding {
  /** The entry of the glossary. */
  readonly word: string;
  readonly written: string;
  readonly better: string;
  readonly index: number;
}

export function findWords(text: string): Finding[];
