import { isEmptyValue } from '../../../config/plain-fields.js';

/** Removes empty fields from an object in which an empty field means the same as a missing one. */
export function said(fields: object): Readonly<Record<string, unknown>> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => !isEmptyValue(value)));
}
