/** An error as Node's module loaders throw it. Libraries test its `code` for optional dependencies. */
export function nodeError(code: string, message: string): Error {
  return Object.assign(new Error(message), { code });
}

export function hasCode(error: unknown, code: string): boolean {
  return (error as { code?: unknown } | undefined)?.code === code;
}

/** Returns undefined after an error, which shows again when the file runs. */
export function attempt<Value>(work: () => Value): Value | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
