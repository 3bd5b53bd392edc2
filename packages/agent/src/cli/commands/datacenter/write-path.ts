import type * as api from '@konsul/client/api';
import { AgentError } from '../../../errors.js';
import { LEADERLESS } from '../../../features/global/federation/messages.js';
import type { CommandClient } from '../../http-client.js';

/** Operators run `datacenter list` during outages, so a note may hardly delay it. */
const TIMEOUT_MS = 2000;

/** For each datacenter that was found on the fallback write path (ADR 25), the reason. */
export type Fallbacks = ReadonlyMap<string, string>;

/**
 * Asks the members of the federation of `primary` for their write paths. A member is left out if it
 * does not answer, or if the agent's release does not report the path.
 */
export async function askFallbacks(
  client: CommandClient,
  primary: string,
  statuses: readonly api.FederationStatus[],
): Promise<Fallbacks> {
  const members = statuses
    .filter(({ Primary, Members }) => Primary === primary && Members.length > 1)
    .filter(({ State }) => State !== LEADERLESS)
    .map(({ Datacenter }) => Datacenter);
  // Each answer needs the primary's leader.
  if (!members.includes(primary)) return new Map();
  const lookups = client.forLookups({ timeoutMs: TIMEOUT_MS, isLocal: true });
  const usages = await Promise.all(members.map((name) => usageOf(lookups, name)));
  const isTurnedOn = usages[members.indexOf(primary)]?.PrimaryExecutes === true;
  const fallbacks = new Map<string, string>();
  for (const [at, name] of members.entries()) {
    const { Primary, FallbackReason: reason = '' } = usages[at] ?? {};
    if (Primary !== primary || reason === '') continue;
    // A secondary judges the setting by its own copy, which may lag.
    const isLagging = isTurnedOn && reason.includes('primary_executes');
    fallbacks.set(name, isLagging ? "the primary's setting has not arrived there" : reason);
  }
  return fallbacks;
}

async function usageOf(client: CommandClient, dc: string): Promise<api.GlobalUsage | undefined> {
  try {
    return await client.call('GET /v1/global/usage', { query: { dc, overview: true } });
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    return undefined;
  }
}

/** Says which datacenters use the fallback, why, and what ends it. Empty if none does. */
export function fallbackNotes(primary: string, fallbacks: Fallbacks): readonly string[] {
  if (fallbacks.size === 0) return [];
  const facts = [...new Set(fallbacks.values())].map((reason) => {
    const names = [...fallbacks.keys()].filter((name) => fallbacks.get(name) === reason).sort();
    return `Note: global writes in ${names.join(', ')} use the weaker fallback write path: ${reason}.`;
  });
  const cure = fallbacks.has(primary)
    ? `To end it, run 0.2 or later on all servers, set global_data.primary_executes = "on" on those of ${primary}, and reload them. Servers cannot go back to 0.1 afterwards.`
    : `It ends when a datacenter has caught up with ${primary}, and all servers of both and of the relays between them run 0.2 or later.`;
  return [...facts, cure];
}
