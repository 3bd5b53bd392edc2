import type { HttpResponse } from '@konsul/client';
import { apiErrorOf } from './attempt.js';

/** Whether an overview has not asked a datacenter, because that must not get the token. */
export function leftOutState(error: unknown): 'tenant' | 'left-out' | undefined {
  const code = apiErrorOf(error)?.code;
  if (code === 'TENANT') return 'tenant';
  return code === 'LEFT_OUT' ? 'left-out' : undefined;
}

/** The reason that the server has given for leaving a datacenter out. */
export function leftOutText(error: unknown): string {
  return apiErrorOf(error)?.detail ?? '';
}

/** The sentences about the datacenters that an answer has left out. */
export function leftOutWarnings({ headers }: Pick<HttpResponse, 'headers'>): readonly string[] {
  const entries = String(headers['x-konsul-left-out'] ?? '')
    .split(', ')
    .filter(Boolean);
  const tenants = entries.filter((one) => one.endsWith(';tenant')).map((one) => one.split(';')[0]);
  const others = entries.filter((one) => !one.includes(';'));
  return [
    tenants.length > 0 &&
      `Left out as tenants, which get no token and no key from here: ${tenants.join(', ')}.`,
    others.length > 0 &&
      `Left out, since the token would leave the federation: ${others.join(', ')}. To include them, give the area that leads there -token-in-overviews (konsul operator area update).`,
  ].filter((line) => line !== false);
}
