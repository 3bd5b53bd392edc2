import { X509Certificate } from 'node:crypto';
import { parseIdentity } from '@konsul/mesh/core';
import { isHalfOver } from '../certificates/certificate-life.js';
import { uriOf } from '../certificates/shown-certificates.js';
import type { AgentConfig } from '../config/agent-config.js';

/** The settings of a client agent that its certificate must match. */
export type CertifiedClient = Pick<AgentConfig, 'datacenter' | 'nodeName' | 'autoEncrypt'>;

/**
 * Whether a certificate names this agent and its datacenter, as one from the servers does, and has
 * not expired. Its signature is not checked.
 */
export function isCertificateUsable(
  current: string | undefined,
  { datacenter, nodeName }: Pick<CertifiedClient, 'datacenter' | 'nodeName'>,
  nowMs: number,
): boolean {
  const certificate = readCertificate(current);
  if (certificate === undefined || nowMs >= Date.parse(certificate.validTo)) return false;
  // Check the node name in the certificate: the data directory may be a copy of another agent's, or
  // this agent may have been renamed.
  const identity = parseIdentity(uriOf(certificate) ?? '');
  const isOwn = identity?.type === 'client' && identity.node === nodeName;
  return isOwn && identity.datacenter === datacenter;
}

/**
 * Whether a new certificate is needed: there is no usable one, half of its life is over, or a
 * configured name is missing in it.
 */
export function isCertificateDue(
  current: string | undefined,
  client: CertifiedClient,
  nowMs: number,
): boolean {
  const certificate = readCertificate(current);
  if (certificate === undefined || !isCertificateUsable(current, client, nowMs)) return true;
  const { validFrom, validTo, subjectAltName = '' } = certificate;
  const life = { notBeforeMs: Date.parse(validFrom), notAfterMs: Date.parse(validTo) };
  if (isHalfOver(life, nowMs)) return true;
  const { dnsNames, ips } = client.autoEncrypt;
  const names = subjectAltName.split(', ');
  return (
    dnsNames.some((name) => !names.includes(`DNS:${name}`)) ||
    ips.some((ip) => certificate.checkIP(ip) === undefined)
  );
}

function readCertificate(text: string | undefined): X509Certificate | undefined {
  try {
    return text === undefined ? undefined : new X509Certificate(text);
  } catch {
    return undefined;
  }
}
