import { lookupCauses } from '../../src/features/operations/explain/agent/lookup-causes.js';
import { causeTable } from '../../src/features/operations/explain/causes.js';
import { noteKinds } from '../../src/features/operations/explain/notes.js';
import { conditionKinds } from '../../src/telemetry/condition-kinds.js';

/** Commands that only show something, so that there is nothing to carry out. */
const SHOWING =
  /konsul (?:explain|validate|keyring -list|datacenter list|machine list|operator (?:top|area list|autopilot state))/g;

/** The names of the causes and conditions whose cure has a command that changes something. */
export function causesWithCommands(): readonly string[] {
  return Object.entries({ ...causeTable, ...lookupCauses, ...noteKinds, ...conditionKinds })
    .filter(([, { cure }]) => /konsul [a-z]/.test(cure.replace(SHOWING, '')))
    .map(([name]) => name);
}
