export function isVersion(text: string): boolean;
export function filesWithVersion(root: string, version: string): Map<string, string>;
