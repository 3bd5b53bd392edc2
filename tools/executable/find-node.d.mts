export function findNode(given: string | undefined): string;
export function fetchNode(major: 20 | 24 | 26): string;
