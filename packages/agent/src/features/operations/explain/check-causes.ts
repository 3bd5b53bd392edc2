import type { HealthCheck } from '../../data/catalog/model.js';
import { SERF_CHECK_ID, SIDECAR_CLOSED_PREFIX } from '../../data/catalog/reserved-names.js';
import type { Cause } from './causes.js';

/** The longest part of a check's output that is shown. */
export const OUTPUT_LENGTH_MAX = 300;

/** Whether a check puts a node or a service into maintenance. */
export function isMaintenance(checkId: string): boolean {
  return /^_(?:node|service)_maintenance/.test(checkId);
}

/** Converts failing checks into causes. All the checks belong to `subject`. */
export function checkCauses(subject: string, checks: readonly HealthCheck[]): readonly Cause[] {
  return checks.flatMap(({ checkId, name, node, status, output, notes }): readonly Cause[] => {
    if (status === 'passing') return [];
    if (isMaintenance(checkId))
      return [{ cause: 'maintenance', subject, evidence: [`reason: ${notes}`] }];
    if (checkId === SERF_CHECK_ID)
      return [{ cause: 'node-failed', subject: node, evidence: [`${name} is ${status}`] }];
    const text = output.trim().slice(0, OUTPUT_LENGTH_MAX);
    if (checkId.startsWith(SIDECAR_CLOSED_PREFIX))
      return [{ cause: 'sidecar-closed', subject, evidence: text === '' ? [] : [text] }];
    const evidence = `${name || checkId} is ${status}${text === '' ? '' : `: ${text}`}`;
    return [{ cause: 'checks-failing', subject, evidence: [evidence] }];
  });
}
