import { plainPart } from '../../../config/plain-fields.js';
import { type CheckDefinition, type CheckProbe, catalogCheckFields, probeFields } from './model.js';

/** The definition of a check whose registration does not say what the check does. */
export const emptyCheckProbe: CheckProbe = { ...plainPart(probeFields, {}), header: {} };

/** A check with empty values for all fields that are not given. */
export function checkOf(
  given: Partial<CheckDefinition> & Pick<CheckDefinition, 'node' | 'checkId' | 'name' | 'status'>,
): CheckDefinition {
  return { ...plainPart(catalogCheckFields, {}), probe: emptyCheckProbe, ...given };
}

/** The name of the session that a check of the type `session` watches; undefined for other checks. */
export function sessionNameOf({
  type,
  probe,
}: Pick<CheckDefinition, 'type' | 'probe'>): string | undefined {
  if (type !== 'session' || probe.settings === undefined) return undefined;
  // The settings may be any JSON value, including `null`, so wrap them in `Object`. An exception
  // here would make the server unable to start, since the log is replayed at each start.
  const { SessionName: name } = Object(JSON.parse(probe.settings)) as Record<string, unknown>;
  return typeof name === 'string' && name !== '' ? name : undefined;
}
