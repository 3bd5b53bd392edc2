export function findNode(given: string | undefined): string;
export function fetchNode(major: 20 | 22 | 24 | 26): string;
