export function findNode(given: string | undefined): string;
