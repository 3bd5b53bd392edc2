export const LONG_TESTS: readonly { command: string; isVirtual?: boolean; needsRoot?: boolean }[];
