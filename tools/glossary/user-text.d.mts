export interface Passage {
  readonly text: string;
  /** Its place in the file. */
  readonly start: number;
}

export function hasUserText(path: string): boolean;
export function userTextOf(path: string, content: string): Passage[];
