export function findNode(given: string | undefined, options?: { refusesOlder?: boolean }): string;
export function fetchNode(major: 20 | 22 | 24 | 26): string;
