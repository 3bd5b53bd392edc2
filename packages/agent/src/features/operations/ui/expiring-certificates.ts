import type * as api from '@konsul/client/api';
import { CERTIFICATE_CHECK_ID } from '../../data/catalog/reserved-names.js';
import type { CriticalCause } from './messages.js';

/** A line of that check's output about a certificate that should have been renewed already. */
const LATE_LINE = /^(.+) (?:has expired on|expires soon, on) (\S+)$/gm;

/**
 * The lines of the check's output about certificates that have expired or expire soon. Returns the
 * whole output if it has no such line.
 */
export function lateLinesOf(output: string): string {
  return output.match(LATE_LINE)?.join('\n') ?? output;
}

/**
 * Extracts the expiring certificates from a cause's output. Returns none unless the cause is the
 * certificate check.
 */
export function certificatesOf({
  checkId,
  output,
  nodes,
}: CriticalCause): readonly api.UiCertificate[] {
  if (checkId !== CERTIFICATE_CHECK_ID) return [];
  return [...output.matchAll(LATE_LINE)]
    .map(([, Name = '', Expires = '']) => ({ Name, Expires, Nodes: nodes }))
    .filter(({ Expires }) => Expires.endsWith('Z'));
}
