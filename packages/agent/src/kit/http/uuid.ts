const UUID_LENGTH = 36;

/** Validates a UUID. Returns Consul's error text, or undefined if the text is a valid UUID. */
export function uuidProblem(text: string): string | undefined {
  if (text.length !== UUID_LENGTH)
    return `UUID must be ${UUID_LENGTH} characters, got ${text.length}`;
  return /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(text) ? undefined : 'invalid UUID';
}
