import { verify, X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { lifeOf } from '../../../../certificates/certificate-chain.js';
import type { SecurityFile } from '../../../../config/security-file-fields.js';
import { clientLabelOf } from '../../../mesh/authority/client-label.js';
import type { EnrolmentRequest } from '../messages.js';
import { type CertificateMark, digestOfName, type MarkPlace, markOf } from './certificate-mark.js';

/** A certificate that these servers have issued to the node of a request. */
export interface FormerCertificate {
  /** Undefined for a certificate from before the move to security files of format 2. */
  readonly mark: CertificateMark | undefined;
}

export interface FormerPlace extends MarkPlace {
  readonly file: SecurityFile;
  /** The node's address, by which a name that fits into no certificate is recognised. */
  readonly address: string;
  readonly nowMs: number;
}

/**
 * Checks that the caller has the key of a valid certificate for the name that it asks for. A node
 * id proves nothing, since gossip shows it to everybody.
 */
export function formerCertificateOf(
  request: EnrolmentRequest,
  place: FormerPlace,
): FormerCertificate | undefined {
  const certificate = provenCertificate(request, place);
  if (certificate === undefined) return undefined;
  const mark = markOf(certificate, place);
  if (mark !== undefined)
    return mark.nameDigest === digestOfName(request.name) ? { mark } : undefined;
  const role = `client.${place.datacenter}.${place.domain.replace(/\.$/, '')}`;
  const has = (name: string): boolean =>
    certificate.checkHost(name, { subject: 'never', wildcards: false }) !== undefined;
  const label = clientLabelOf(request.name);
  const isNamed =
    label === undefined
      ? has(role) && isIP(place.address) !== 0 && certificate.checkIP(place.address) !== undefined
      : has(`${label}.${role}`);
  return isNamed ? { mark } : undefined;
}

/** No other intermediate counts as the issuer: it may be that of another datacenter. */
function provenCertificate(
  { formerCertificatePem, formerSignature, seed }: EnrolmentRequest,
  { file, nowMs }: FormerPlace,
): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(formerCertificatePem);
    const isIssued = [file.certificate, ...file.roots].some((pem) =>
      certificate.verify(new X509Certificate(pem).publicKey),
    );
    const signature = Buffer.from(formerSignature, 'base64');
    const isHeld = verify('sha256', Buffer.from(seed), certificate.publicKey, signature);
    const isValid = !certificate.ca && nowMs < lifeOf(certificate).notAfterMs;
    return isIssued && isHeld && isValid ? certificate : undefined;
  } catch {
    return undefined;
  }
}
