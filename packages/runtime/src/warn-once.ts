/** Bounds the memory and the output if a program makes up names of options. */
const WARNING_COUNT_MAX = 1000;
const given = new Set<string>();

/**
 * Reports a mistake in the calling program as a warning of the process, once for each text. It
 * needs no logger, and shows under a silent one.
 */
export function warnOnce(message: string): void {
  if (given.has(message) || given.size >= WARNING_COUNT_MAX) return;
  given.add(message);
  process.emitWarning(message, { type: 'KonsulWarning' });
}

/** For tests that share a process. The package does not export it. */
export function forgetWarnings(): void {
  given.clear();
}
