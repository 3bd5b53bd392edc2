import { isEmptyValue } from '../../../config/plain-fields.js';

/** Removes empty fields from an object in which an empty field means the same as a missing one. */
export function said<Fields extends object>(fields: Fields): Partial<Fields> {
  const filled = Object.entries(fields).filter(([, value]) => !isEmptyValue(value));
  return Object.fromEntries(filled) as Partial<Fields>;
}
