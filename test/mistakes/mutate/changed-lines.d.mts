export function changedLinesOf(diff: string): Map<string, Set<number>>;
export function isSource(path: string): boolean;
