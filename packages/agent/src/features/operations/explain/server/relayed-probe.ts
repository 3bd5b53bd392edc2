import { timeoutSignal } from '@konsul/runtime';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { statusCondition } from '../endpoints.js';
import { type Diagnosis, explainDatacenter } from '../explain-datacenter.js';
import type { ServerFinding } from '../findings.js';
import { linkFailure } from './link-cause.js';

/** The timeout for calls to a datacenter that is reachable only through relaying datacenters. */
const FAR_TIMEOUT_MS = 4000;

/** Requests the status of a datacenter that is reached only through relaying datacenters. */
export async function probeRelayed(
  { context, requester }: Pick<ServerParts, 'context' | 'requester'>,
  datacenter: string,
  path: readonly string[],
): Promise<Diagnosis> {
  const server = { name: datacenter, address: path.join(' -> ') };
  const signal = timeoutSignal(context.clock, FAR_TIMEOUT_MS);
  const request = { backNode: '', backDatacenter: '' };
  const finding = await requester()
    .serve(statusCondition, request, { datacenter, signal })
    .then(
      (condition): ServerFinding => ({ ...server, condition }),
      (error: unknown): ServerFinding => ({ ...server, failure: linkFailure(error) }),
    );
  return explainDatacenter({ datacenter, servers: [finding], joins: [], isRelayed: true });
}
