import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';

/** The beginning of the `OU` that marks the intermediate authority of one datacenter, in lower case. */
const MARK = 'konsul datacenter ';
/** No datacenter has this name, so a certificate that cannot be read passes for none. */
const UNREADABLE = '(unreadable)';

/**
 * The datacenter to which a peer's certificate belongs, in lower case; undefined if the certificate is
 * not trusted, or is not below an intermediate with the mark.
 *
 * The holder of such an intermediate chooses every field of its certificates except the issuer. With a
 * path length of 0, a further authority below it must have the same name, so the issuer always shows the
 * mark. The subject counts only for the intermediate itself. `issuerCertificate` is of no use here, since
 * Node builds that chain from certificates that nobody has verified.
 */
export function certifiedDatacenterOf(socket: Socket): string | undefined {
  if (!(socket instanceof TLSSocket) || !socket.authorized) return undefined;
  try {
    const { raw, issuer, subject } = socket.getPeerCertificate();
    if (raw === undefined) return undefined;
    return markIn(issuer?.OU) ?? markIn(subject?.OU);
  } catch {
    return UNREADABLE;
  }
}

/** The reason why a peer cannot be of the datacenter that it claims; undefined if it can. */
export function foreignCertificateProblem(
  certified: string | undefined,
  claimed: string,
): string | undefined {
  if (certified === undefined || certified === claimed) return undefined;
  const wanted = claimed === '' ? 'a peer without a datacenter' : `"${claimed}"`;
  return `the certificate belongs to datacenter "${certified}", not to ${wanted}`;
}

function markIn(units: string | readonly string[] | undefined): string | undefined {
  const marked = [units ?? []]
    .flat()
    .map(canonical)
    .find((unit) => unit.startsWith(MARK));
  return marked?.slice(MARK.length);
}

/** OpenSSL compares names in this form, so a certificate may spell its issuer in any other. */
function canonical(text: string): string {
  return text
    .replace(/[ \t\n\v\f\r]+/g, ' ')
    .replace(/^ | $/g, '')
    .replace(/[A-Z]/g, (letter) => letter.toLowerCase());
}
