// The result of asking running agents whether a change would cut them off.
import type { Codec } from '../store/codec.js';
import { listCodec, messageCodec, text } from '../store/message.js';

const NAME_COUNT_MAX = 20;

export interface AgentFinding {
  /** The node name; empty if the finding is about a whole datacenter. */
  readonly name: string;
  readonly datacenter: string;
  /** `ready`, `cut-off` or `unchecked`. */
  readonly status: string;
  /** Empty if the agent is ready. */
  readonly reason: string;
}

export const agentFindingsCodec: Codec<readonly AgentFinding[]> = listCodec(
  messageCodec<AgentFinding>({
    name: text(1),
    datacenter: text(2),
    status: text(3),
    reason: text(4),
  }),
);

/** The node name of a server, without the datacenter that pools of several datacenters append. */
export function nodeNameOf(member: string, datacenter: string): string {
  return member.endsWith(`.${datacenter}`) ? member.slice(0, -datacenter.length - 1) : member;
}

/** One phrase for each datacenter and reason, such as `a, b of dc1: it has failed`. */
export function describeFindings(findings: readonly AgentFinding[], status: string): string[] {
  const namesByPlace = new Map<string, string[]>();
  for (const { name, datacenter, reason } of findings.filter((one) => one.status === status)) {
    const place = `${datacenter}: ${reason}`;
    const names = namesByPlace.get(place) ?? [];
    if (name !== '') names.push(name);
    namesByPlace.set(place, names);
  }
  return Array.from(namesByPlace, ([place, names]) =>
    names.length === 0 ? place : `${listNames(names.sort())} of ${place}`,
  );
}

/** The first names, and the number of the others. */
export function listNames(names: readonly string[]): string {
  const more = names.length > NAME_COUNT_MAX ? ` and ${names.length - NAME_COUNT_MAX} more` : '';
  return `${names.slice(0, NAME_COUNT_MAX).join(', ')}${more}`;
}
