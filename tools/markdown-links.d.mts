export interface Link {
  readonly label: string;
  /** The address as the document has it. */
  readonly written: string;
  /** The path of the file or folder, from the root of the checkout. */
  readonly target: string;
  /** The anchor with its `#`, or empty. */
  readonly hash: string;
  readonly isImage: boolean;
}

export function rewriteLinks(path: string, text: string, addressOf: (link: Link) => string): string;
export function linksOf(path: string, text: string): Link[];
export function anchorsOf(text: string): string[];
