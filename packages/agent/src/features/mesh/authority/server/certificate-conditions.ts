import type { Conditions, Failure } from '../../../../telemetry/conditions.js';
import { EXPIRING_KINDS } from '../expiry-conditions.js';
import type { ServedLeaf } from '../leaves/served-leaves.js';
import { NOTICE_RATIO, type UsedCertificate } from './certificates-in-use.js';

const DAY_MS = 86_400_000;
/** All agents report their shared authority, so its end does not count as near for years. */
const AUTHORITY_NOTICE_MS_MAX = 30 * DAY_MS;
/** Replacing an authority takes several steps on every machine, even if its lifetime was short. */
const AUTHORITY_NOTICE_MS_MIN = 7 * DAY_MS;

/** Raises the conditions of the certificates in use, and clears those that have ended. */
export function raiseCertificateConditions(
  conditions: Conditions,
  used: {
    readonly certificates: readonly UsedCertificate[];
    readonly leaves: readonly ServedLeaf[];
  },
  nowMs: number,
): void {
  const { certificates, leaves } = used;
  for (const kind of EXPIRING_KINDS) {
    const near = certificates.filter(
      (one) => one.kind === kind && one.notAfterMs - nowMs < noticeMsOf(one),
    );
    conditions.replace(
      `${kind}-expired`,
      failuresOf(near.filter((one) => one.notAfterMs <= nowMs)),
    );
    conditions.replace(
      `${kind}-expiring`,
      failuresOf(near.filter((one) => one.notAfterMs > nowMs)),
    );
  }
  conditions.replace(
    'cert-file-usage',
    failuresOf(certificates.filter((one) => one.isUnfitForCalls)),
  );
  const unrenewed = leaves.flatMap(({ service, renewalError: evidence }) =>
    evidence === undefined ? [] : [{ subject: service, service, evidence }],
  );
  conditions.replace('service-certificate-failing', unrenewed);
}

function noticeMsOf({ kind, notBeforeMs, notAfterMs, noticeMsMin = 0 }: UsedCertificate): number {
  const ofLifeMs = (notAfterMs - notBeforeMs) * NOTICE_RATIO;
  if (kind === 'cert-file') return ofLifeMs;
  const noticeMs = kind === 'authority' ? Math.min(AUTHORITY_NOTICE_MS_MAX, ofLifeMs) : ofLifeMs;
  return Math.max(AUTHORITY_NOTICE_MS_MIN, noticeMs, noticeMsMin);
}

/** One failure stands for all files, since several keys often name the same certificate. */
function failuresOf(certificates: readonly UsedCertificate[]): readonly Failure[] {
  const lines = certificates.map(({ name, subject, notAfterMs }) =>
    [name, subject ?? [], 'is valid until', new Date(notAfterMs).toISOString()].flat().join(' '),
  );
  return lines.length === 0 ? [] : [{ evidence: lines.join('; ') }];
}
