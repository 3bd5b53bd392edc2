/** An error as Node's module loaders throw it. Libraries test its `code` for optional dependencies. */
export function nodeError(code: string, message: string): Error {
  return Object.assign(new Error(message), { code });
}

export function hasCode(error: unknown, code: string): boolean {
  return (error as { code?: unknown } | undefined)?.code === code;
}
