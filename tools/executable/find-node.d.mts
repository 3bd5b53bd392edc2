export const PINNED_NODE: string;
export function findNode(given: string | undefined, options?: { refusesOlder?: boolean }): string;
export function fetchNode(arch?: 'x64' | 'arm64'): string;
export function isOlder(version: string, release: string): boolean;
