import type { NodeService } from '../../../features/data/catalog/model.js';
import { serviceTable } from '../../../features/data/catalog/table.js';
import { noEffectNotice } from '../../../features/mesh/config-entries/effect.js';
import { configTable } from '../../../features/mesh/config-entries/table.js';
import { type State, treeOf } from '../../../store/state.js';
import {
  batchesOf,
  emptyTarget,
  findingsOf,
  findingText,
  rehearse,
  type Source,
} from '../snapshot/import-plan.js';
import type { AgentFacts } from './program-of.js';

/** One result of `migrate check`. */
export interface Obstacle {
  /** Whether something stops working. Otherwise the operator only needs to know of it. */
  readonly isProblem: boolean;
  readonly text: string;
  /** Whether it is about data that all datacenters of Consul share. */
  readonly isCopied?: boolean | undefined;
}

/** Kinds of entries that most meshes have, and whose idle fields only tune Envoy. */
const TUNING_KINDS = ['proxy-defaults', 'service-defaults', 'mesh'];

/** Finds the obstacles in Consul's data, by importing it into an empty state. */
export function obstaclesIn(
  source: Source,
  consul: AgentFacts,
): { readonly state: State; readonly obstacles: readonly Obstacle[] } {
  const terms = { ...source, datacenter: '', nowMs: 0, waitMs: 0, replacesAuthority: false };
  const { state, remarks } = rehearse(emptyTarget(), batchesOf(source.rows, terms, false));
  const findings = [...source.findings, ...findingsOf(source, remarks)].filter(
    // The import of a secondary skips the authority.
    ({ kind }) => source.role !== 'secondary' || kind !== 'root certificate',
  );
  const found: Obstacle[] = findings.map((finding) => ({
    isCopied: finding.isCopied,
    isProblem: finding.denies === true || ['unsupported', 'refused'].includes(finding.type),
    text: findingText(finding),
  }));
  found.push(...proxyObstacles(state, consul.servesEnvoy));
  for (const { value: entry } of treeOf(state, configTable).entries()) {
    const notice = noEffectNotice(entry);
    if (notice === undefined) continue;
    const text = `${entry.kind} ${JSON.stringify(entry.name)} is ${notice}`;
    found.push({ isProblem: !TUNING_KINDS.includes(entry.kind), text, isCopied: true });
  }
  return { state, obstacles: found };
}

/** One obstacle for each proxy or gateway, however many instances it has. */
function proxyObstacles(state: State, servesEnvoy: boolean): readonly Obstacle[] {
  const byName = new Map<string, Obstacle>();
  for (const { value } of treeOf(state, serviceTable).entries()) {
    if (value.kind === '' || byName.get(value.service)?.isProblem) continue;
    byName.set(value.service, proxyObstacle(value, servesEnvoy));
  }
  return [...byName.values()];
}

function proxyObstacle({ kind, service, proxy }: NodeService, servesEnvoy: boolean): Obstacle {
  const subject = `${kind} ${JSON.stringify(service)}`;
  const noEnvoy = 'Konsul does not configure Envoy';
  if (kind !== 'connect-proxy') {
    const other = kind === 'mesh-gateway' ? '; "konsul gateway" takes its place' : '';
    return { isProblem: true, text: `${subject} is Envoy, and ${noEnvoy}${other}` };
  }
  const isEnvoy = servesEnvoy || /envoy|"transparent"/i.test(proxy?.settings ?? '');
  const verb = isEnvoy ? 'seems to be Envoy' : 'may be Envoy';
  const text = `${subject} ${verb}, and ${noEnvoy}; "konsul connect proxy" takes its place`;
  return { isProblem: isEnvoy, text };
}
