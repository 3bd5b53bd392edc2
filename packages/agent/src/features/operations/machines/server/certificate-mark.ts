import { createHash, type X509Certificate } from 'node:crypto';
import { foldCase } from '../../../../store/byte-string.js';

/** The facts by which a server finds the record of a machine's certificate. */
export interface CertificateMark {
  readonly accessorId: string;
  /** The index of the enrolment. A server whose state is older cannot know of it. */
  readonly index: number;
  readonly generation: string;
  /** A node's name need not fit into a DNS label, so the mark holds its digest. */
  readonly nameDigest: string;
}

/** The datacenter whose machines are meant. */
export interface MarkPlace {
  readonly datacenter: string;
  readonly domain: string;
}

const LABELS = /^DNS:([0-9a-f-]{36})\.(\d{1,16})\.([0-9a-f-]{36})\.([0-9a-f]{32})\.machine\.(.+)$/;

export function digestOfName(name: string): string {
  return createHash('sha256').update(foldCase(name)).digest('hex').slice(0, 32);
}

/** The mark as a DNS name, since the datacenter's authority is limited to signing its own. */
export function markName(mark: CertificateMark, place: MarkPlace): string {
  const { accessorId, index, generation, nameDigest } = mark;
  return `${accessorId}.${index}.${generation}.${nameDigest}.machine.${suffixOf(place)}`;
}

/** Undefined for a certificate that is not that of a machine of this datacenter. */
export function markOf(
  certificate: X509Certificate,
  place: MarkPlace,
): CertificateMark | undefined {
  for (const name of certificate.subjectAltName?.split(', ') ?? []) {
    const [, accessorId = '', index, generation = '', nameDigest = '', suffix] =
      LABELS.exec(name) ?? [];
    if (suffix === suffixOf(place))
      return { accessorId, index: Number(index), generation, nameDigest };
  }
  return undefined;
}

function suffixOf({ datacenter, domain }: MarkPlace): string {
  return `${datacenter}.${domain.replace(/\.$/, '')}`;
}
