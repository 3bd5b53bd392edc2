export function findDeadLinks(folder: string): string[];
