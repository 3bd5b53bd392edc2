import type { FlagValues } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';

/**
 * Maximum lifetime in days, about a thousand years: certificates cannot contain a year after 9999.
 */
const DAYS_MAX = 365_250;

/** The lifetime of a certificate in days. @throws AgentError `INVALID_USAGE`. */
export function readDays(flags: FlagValues, daysDefault: number): number {
  const text = flags.text('days');
  if (text === undefined) return daysDefault;
  const days = /^\d{1,6}$/.test(text.trim()) ? Number(text) : 0;
  if (days >= 1 && days <= DAYS_MAX) return days;
  const detail = `-days must be a whole number from 1 to ${DAYS_MAX}, got ${JSON.stringify(text)}`;
  throw new AgentError('INVALID_USAGE', detail);
}

/** The domain of names such as `server.dc1.consul`. @throws AgentError `INVALID_USAGE`. */
export function readDomain(flags: FlagValues): string {
  const text = (flags.text('domain') ?? 'consul').trim().replace(/\.$/, '');
  if (isDnsName(text)) return text;
  throw new AgentError('INVALID_USAGE', `-domain must be a DNS name, got ${JSON.stringify(text)}`);
}

/** Whether a name can be used in a certificate and as a file name. */
export function isDnsName(text: string): boolean {
  return (
    text.length <= 253 && /^(\*\.)?[a-z0-9_]([a-z0-9_-]*[a-z0-9_])?(\.[a-z0-9_-]+)*$/i.test(text)
  );
}
