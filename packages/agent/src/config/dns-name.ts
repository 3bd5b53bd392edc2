/** Source: RFC 1035 section 2.3.4. */
const LABEL_LENGTH_MAX = 63;

/**
 * Returns the reason why DNS clients cannot ask for a service of this name, as a clause such as
 * `it contains " "`; undefined if they can. Underscores inside a name work with common resolvers.
 */
export function dnsNameProblem(name: string): string | undefined {
  if (name.includes('.')) return 'it contains a dot, and DNS takes the part before it for a tag';
  if (name.startsWith('_')) return 'it begins with "_", which marks the protocol in an SRV name';
  return dottedNameProblem(name);
}

/** Like {@link dnsNameProblem} for a node or a tag, whose names may contain dots. */
export function dottedNameProblem(name: string): string | undefined {
  const [odd] = /[^\w.-]/u.exec(name) ?? [];
  if (odd !== undefined) {
    return `it contains ${JSON.stringify(odd)}, and DNS allows letters, digits and -`;
  }
  const label = name.split('.').find(({ length }) => length === 0 || length > LABEL_LENGTH_MAX);
  if (label === undefined) return undefined;
  return `it has a label of ${label.length} characters, and DNS allows 1 to ${LABEL_LENGTH_MAX}`;
}

/**
 * The warning for a service whose name, or else one of whose tags, DNS clients cannot ask for. Tags
 * with `=` or `/` are passed over: they are settings for programs such as Traefik and Fabio.
 */
export function serviceDnsWarning(name: string, tags: readonly string[]): string | undefined {
  const problem = dnsNameProblem(name);
  if (problem !== undefined) return `its name cannot be found by DNS: ${problem}`;
  const tag = tags.find((one) => /^[^=/]+$/.test(one) && dottedNameProblem(one) !== undefined);
  if (tag === undefined) return undefined;
  return `its tag ${JSON.stringify(tag)} cannot be found by DNS: ${dottedNameProblem(tag)}`;
}
