import { ignoredByAllProxies, type RegisteredProxy } from '@konsul/mesh/core/internal';
import { methodsWithoutAudience } from '../../../features/access/auth-methods/audience-rule.js';
import type { NodeService } from '../../../features/data/catalog/model.js';
import { agentServiceView } from '../../../features/data/catalog/service-view.js';
import { serviceTable } from '../../../features/data/catalog/table.js';
import {
  hasForeignParts,
  ignoredFieldsOf,
  noEffectNotice,
} from '../../../features/mesh/config-entries/effect.js';
import { configTable, type EntryDefinition } from '../../../features/mesh/config-entries/table.js';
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

/** Kinds of entries that most meshes have, and whose idle fields mostly tune Envoy. */
const TUNING_KINDS = ['proxy-defaults', 'service-defaults', 'mesh'];
/** The ignored settings without which calls fail, or pass unchecked. */
const VITAL_SETTING =
  /^(Mode|MutualTLSMode|Destination|Expose|EnvoyExtensions|the upstream)\b|_json|JSON$/;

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
  found.push(
    ...proxyObstacles(state, consul.servesEnvoy),
    ...methodsWithoutAudience(state).map(audienceObstacle),
  );
  for (const { value: entry } of treeOf(state, configTable).entries()) {
    const notice = noEffectNotice(entry);
    if (notice === undefined) continue;
    const text = `${entry.kind} ${JSON.stringify(entry.name)} is ${notice}`;
    found.push({ isProblem: isLoss(entry), text, isCopied: true });
  }
  return { state, obstacles: found };
}

function audienceObstacle(method: string): Obstacle {
  const text = `auth method ${JSON.stringify(method)} has OIDCDiscoveryURL and no BoundAudiences, so Konsul refuses every JWT that names an audience: set BoundAudiences in Consul first`;
  return { isProblem: true, text };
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

function proxyObstacle(instance: NodeService, servesEnvoy: boolean): Obstacle {
  const { kind, service, proxy } = instance;
  const subject = `${kind} ${JSON.stringify(service)}`;
  if (kind !== 'connect-proxy') {
    const other = kind === 'mesh-gateway' ? '; "konsul gateway" takes its place' : '';
    const text = `${subject} is Envoy, which Konsul configures only as a sidecar${other}`;
    return { isProblem: true, text };
  }
  const registered = agentServiceView(instance, '') as unknown as RegisteredProxy;
  const ignored = ignoredByAllProxies(registered.Proxy ?? {});
  const isEnvoy = servesEnvoy || /envoy|"transparent"/i.test(proxy?.settings ?? '');
  const anew = 'set xds { enabled = true }, and start it anew with "konsul connect envoy"';
  const advice = isEnvoy
    ? `seems to be Envoy: ${anew}`
    : `may be Envoy: then ${anew}. Otherwise "konsul connect proxy" takes its place`;
  const idle = ignored.length === 0 ? '' : `. No proxy acts on its ${ignored.join(', ')}`;
  const text = `${subject} ${advice}${idle}`;
  return { isProblem: ignored.some((name) => VITAL_SETTING.test(name)), text };
}

/** Fields that only Envoy acts on are no problem, since they needed Envoy in Consul, too. */
function isLoss(entry: EntryDefinition): boolean {
  const idle = ignoredFieldsOf(entry)?.idle;
  if (TUNING_KINDS.includes(entry.kind)) return !!idle?.some((name) => VITAL_SETTING.test(name));
  return idle === undefined || idle.length > 0 || hasForeignParts(entry);
}
