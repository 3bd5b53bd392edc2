/**
 * The precedence of an intention: the more exactly it names its source and destination, the higher.
 * Source: Consul's table of precedence.
 */
export function precedenceOf({
  source,
  destination,
}: {
  readonly source: string;
  readonly destination: string;
}): number {
  if (destination === '*') return source === '*' ? 5 : 6;
  return source === '*' ? 8 : 9;
}
