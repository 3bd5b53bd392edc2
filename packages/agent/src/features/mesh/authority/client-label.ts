/**
 * The label under which a client agent's certificate names its node; undefined if the name fits into
 * none. `server` is left out, because it would read as the name of a server.
 */
export function clientLabelOf(nodeName: string): string | undefined {
  return /^(?!server$)[a-z0-9-]{1,63}$/i.test(nodeName) ? nodeName : undefined;
}
