// Agents before 0.4 send the whole request of a check to the catalogue, with its passwords. Every
// reader of the service would see them, so the leader removes them.
import { shownUrl, withShownUrls } from '../../../config/shown-url.js';
import { tableKey } from '../../../store/byte-string.js';
import { withFields } from '../../../store/indexed.js';
import { type State, treeOf } from '../../../store/state.js';
import { isSame } from '../../../store/structural-equality.js';
import { emptyCheckProbe } from './check-probe.js';
import type { CheckDefinition, NodeDefinition, Registration } from './model.js';
import { SERF_CHECK_ID } from './reserved-names.js';
import { checkTable, nodeTable, serviceTable } from './table.js';

/**
 * A check of an agent's node without its secrets. A definition that was written directly to the
 * catalogue stays, since an external monitor runs it.
 *
 * @returns `check` itself if it has none.
 */
export function withoutCheckSecrets<Check extends CheckDefinition>(check: Check): Check {
  const { probe, interval, timeout } = check;
  // Agents always fill both durations, and never have further settings.
  const isOfAgent = interval !== '' && timeout !== '' && probe.settings === undefined;
  const hasProbe = isOfAgent && !isSame(probe, emptyCheckProbe);
  // The URL may have spaces, so the output alone does not tell where it ends.
  const hasUrl = hasProbe && probe.http !== '';
  const known = hasUrl ? check.output.split(probe.http).join(shownUrl(probe.http)) : check.output;
  const output = withShownUrls(known);
  if (!hasProbe && output === check.output) return check;
  return { ...check, output, probe: hasProbe ? emptyCheckProbe : probe };
}

/** Whether an agent runs on a node. Its metadata tells before gossip has registered the node. */
export function hasAgent(
  state: State,
  { node, meta }: Pick<NodeDefinition, 'node' | 'meta'>,
): boolean {
  return (
    Object.hasOwn(meta, 'consul-network-segment') ||
    treeOf(state, checkTable).get(tableKey(node, SERF_CHECK_ID)) !== undefined
  );
}

/** The checks of a registration as the catalogue stores them. */
export function publishedChecks(
  state: State,
  { node, checks }: Pick<Registration, 'node' | 'checks'>,
): readonly CheckDefinition[] {
  return hasAgent(state, node) ? checks.map(withoutCheckSecrets) : checks;
}

/**
 * Whether a registration differs from the catalogue by its secrets alone. An older agent misses
 * them at each comparison, and sends the registration again.
 */
export function onlyAddsSecrets(state: State, registration: Registration): boolean {
  const { service, checks, skipNodeUpdate } = registration;
  const published = publishedChecks(state, registration);
  if (!skipNodeUpdate || published.every((check, at) => check === checks[at])) return false;
  const node = treeOf(state, nodeTable).get(tableKey(registration.node.node))?.node;
  if (node !== registration.node.node) return false;
  const isServiceStored =
    service === undefined ||
    isStored(service, treeOf(state, serviceTable).get(tableKey(node, service.id)), ['node']);
  return (
    isServiceStored &&
    published.every((check) => {
      const row = treeOf(state, checkTable).get(tableKey(node, check.checkId));
      return isStored(check, row, ['node', 'serviceName', 'serviceTags']);
    })
  );
}

/** @param derived - the fields that the catalogue fills in, beside the indexes. */
function isStored<Row extends object>(
  definition: object,
  row: Row | undefined,
  derived: readonly (keyof Row)[],
): boolean {
  if (row === undefined) return false;
  const names = [...derived, 'createIndex', 'modifyIndex'] as (keyof Row)[];
  const filled = Object.fromEntries(names.map((name) => [name, row[name]]));
  return isSame(withFields(definition, filled), row);
}
