import type { NodeService } from '../../../features/data/catalog/model.js';
import { serviceTable } from '../../../features/data/catalog/table.js';
import { GLOBAL_PREFIX } from '../../../features/data/kv/global-keys.js';
import { kvTable } from '../../../features/data/kv/table.js';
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
}

/** Kinds of entries that most meshes have, and whose idle fields only tune Envoy. */
const TUNING_KINDS = ['proxy-defaults', 'service-defaults', 'mesh'];

/** Finds the obstacles in Consul's data, by importing it into an empty state. */
export function obstaclesIn(
  source: Source,
  consul: AgentFacts & { readonly datacenters: readonly string[] },
): readonly Obstacle[] {
  const terms = { ...source, datacenter: '', nowMs: 0, waitMs: 0, replacesAuthority: false };
  const { state, remarks } = rehearse(emptyTarget(), batchesOf(source.rows, terms, false));
  const found = [...source.findings, ...findingsOf(source, remarks)].map((finding) => ({
    isProblem: finding.denies === true || ['unsupported', 'refused'].includes(finding.type),
    text: findingText(finding),
  }));
  found.push(...proxyObstacles(state, consul.servesEnvoy));
  for (const { value: entry } of treeOf(state, configTable).entries()) {
    const notice = noEffectNotice(entry);
    if (notice === undefined) continue;
    const text = `${entry.kind} ${JSON.stringify(entry.name)} is ${notice}`;
    found.push({ isProblem: !TUNING_KINDS.includes(entry.kind), text });
  }
  const globalCount = treeOf(state, kvTable).count(GLOBAL_PREFIX);
  if (globalCount > 0) {
    const text = `Keys below ${GLOBAL_PREFIX} are the same in all datacenters of a federation; Consul has ${globalCount} here`;
    found.push({ isProblem: consul.datacenters.length > 1, text });
  }
  if (consul.datacenters.length > 1) {
    const text = `Datacenters of Consul and Konsul cannot reach each other, so move these together: ${consul.datacenters.join(', ')}`;
    found.push({ isProblem: false, text });
  }
  return found;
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
