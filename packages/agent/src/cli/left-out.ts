import type { HttpResponse } from '@konsul/client';
import { apiErrorOf } from './attempt.js';

/** Whether an overview does without a datacenter: it must not get the token, or this one is its tenant. */
export function leftOutState(error: unknown): 'tenant' | 'hub' | 'left-out' | undefined {
  const code = apiErrorOf(error)?.code;
  if (code === 'TENANT') return 'tenant';
  if (code === 'CLOSED_TO_TENANTS') return 'hub';
  return code === 'LEFT_OUT' ? 'left-out' : undefined;
}

/** Whether the link to a datacenter that was left out is down. */
export function isLinkDown(error: unknown): boolean {
  return (apiErrorOf(error)?.status ?? 0) >= 500;
}

/** The reason that the server has given for leaving a datacenter out. */
export function leftOutText(error: unknown): string {
  return apiErrorOf(error)?.detail ?? '';
}

/** The sentences about the datacenters that an answer has left out. */
export function leftOutWarnings({ headers }: Pick<HttpResponse, 'headers'>): readonly string[] {
  const entries = String(headers['x-konsul-left-out'] ?? '')
    .split(', ')
    .filter(Boolean)
    .map((entry) => entry.split(';'));
  const marked = (mark: string): string =>
    entries
      .flatMap(([name, ...marks]) =>
        (marks.length === 0 ? [''] : marks).includes(mark) ? name : [],
      )
      .join(', ');
  const [tenants, hubs, others, down] = ['tenant', 'hub', '', 'unreachable'].map(marked);
  return [
    tenants && `Left out as tenants, which get no token and no key from here: ${tenants}.`,
    hubs && `Left out, since this datacenter is a tenant there: ${hubs}.`,
    others &&
      `Left out, since the token would leave the federation: ${others}. To include them, give the area that leads there -token-in-overviews (konsul operator area update, or token_in_overviews in its area block); give it -tenant instead if you do not trust the other side.`,
    down && `Left out, and unreachable: ${down}.`,
  ].flatMap((line) => line || []);
}
