import { timeoutSignal } from '@konsul/runtime/internal';
import { SETTINGS_TAG } from '../../../../cluster/gossip/agent-tags.js';
import { isLiving } from '../../../../cluster/gossip/merge-rule.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { decodeSettingsTag, valuesForOutsiders } from '../../../../config/agreed-settings.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { compareVoters, type SettingsDiagnosis, type VoterFacts } from '../compare-settings.js';
import { statusCondition } from '../endpoints.js';
import type { DatacenterFindings, SettingsReport } from '../findings.js';

const ANSWER_TIMEOUT_MS = 2000;
const ASKED_COUNT_MAX = 9;
/** The most combinations of settings that are compared, and the most names of each. */
const GROUP_COUNT_MAX = 256;
const NAME_COUNT_MAX = 8;

/** Groups the living client agents by their settings, so that a comparison walks no members. */
export function settingsOfMember(member: PoolMember): string | undefined {
  return isLiving(member) ? member.tags[SETTINGS_TAG] : undefined;
}

/** Adds the settings of the own client agents to the findings, and hides those that the caller must not see. */
export function withSettings(
  { members, context }: Pick<ServerParts, 'members' | 'context'>,
  findings: DatacenterFindings,
  { may, neighbour }: RequestCaller,
): DatacenterFindings {
  if (findings.datacenter !== context.config.datacenter) return findings;
  const clients = firstOf(members.groups(settingsOfMember), GROUP_COUNT_MAX).map(([tag, all]) => ({
    names: firstOf(all, NAME_COUNT_MAX).filter((name) =>
      may({ resource: 'node', name, access: 'read' }),
    ),
    count: all.size,
    settings: decodeSettingsTag(tag),
  }));
  const servers = findings.servers.map(({ condition, ...server }) => {
    if (condition === undefined) return server;
    const { settings = [] } = condition;
    const shown = neighbour === undefined ? settings : valuesForOutsiders(settings);
    return { ...server, condition: { ...condition, settings: shown } };
  });
  return { ...findings, servers, clients };
}

/** Asks one server in each of the first datacenters for its settings, and compares them. */
export async function askVoters(
  { context, requester }: Pick<ServerParts, 'context' | 'requester'>,
  datacenters: readonly string[],
  facts: Omit<VoterFacts, 'askedCount'>,
): Promise<SettingsDiagnosis> {
  const asked = [...new Set(datacenters)].slice(0, ASKED_COUNT_MAX);
  const signal = timeoutSignal(context.clock, ANSWER_TIMEOUT_MS);
  const reports = asked.map((datacenter) =>
    requester()
      .serve(statusCondition, { backNode: '', backDatacenter: '' }, { datacenter, signal })
      .then(
        ({ settings = [] }): SettingsReport[] => [{ names: [datacenter], count: 1, settings }],
        () => [],
      ),
  );
  return compareVoters((await Promise.all(reports)).flat(), { ...facts, askedCount: asked.length });
}

function firstOf<Item>(items: Iterable<Item>, count: number): readonly Item[] {
  const first: Item[] = [];
  for (const item of items) if (first.push(item) === count) break;
  return first;
}
