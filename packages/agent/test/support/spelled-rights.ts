/** Rules that grant exactly these rights, on all objects. */
function rulesOf(rights: Iterable<readonly [word: string, level: string]>): string {
  const scalars = ['acl', 'keyring', 'mesh', 'operator', 'peering'];
  return Array.from(rights, ([word, level]) => {
    // The right to intentions has no rule of its own. It is written inside a service rule, which is
    // merged with the other service rules.
    if (word === 'intention')
      return `service_prefix "" { policy = "read" intentions = "${level}" }`;
    return scalars.includes(word)
      ? `${word} = "${level}"`
      : `${word}_prefix "" { policy = "${level}" }`;
  }).join('\n');
}

const words = [
  ...['acl', 'keyring', 'operator', 'event', 'intention', 'key', 'node', 'query', 'service'],
  'session',
];

/**
 * Rules that grant every right except the given one. For that right they grant the next lower
 * level, for example `key:read` instead of `key:write`.
 */
export function allBut(right: string): string {
  const [missing, access] = right.split(':');
  const below = access === 'write' ? 'read' : 'deny';
  return rulesOf(words.map((word) => [word, word === missing ? below : 'write']));
}

/** Rules that grant exactly these rights. */
export function only(rights: readonly string[]): string {
  return rulesOf(rights.map((right) => right.split(':') as [string, string]));
}
