import {
  type FilterField,
  indexes,
  number,
  plainSchema,
  text,
  textMap,
} from '../../../kit/filter/filter-schema.js';
import { plainView } from '../../../kit/plain-views.js';
import { intentionFields } from '../config-entries/intention-fields.js';
import { type Intention, precedenceOf } from './model.js';

/** The schema of an intention in the form of `/connect/intentions`. */
export const intentionSchema: FilterField = {
  type: 'record',
  fields: {
    ID: text,
    ...plainSchema(intentionFields),
    SourceNS: text,
    SourceName: text,
    SourceType: text,
    DestinationNS: text,
    DestinationName: text,
    Action: text,
    Meta: textMap,
    Precedence: number,
    ...indexes,
  },
};

/** An intention in the form that clients of Consul read. */
export function intentionView(intention: Intention): Readonly<Record<string, unknown>> {
  const { permissions, meta, id } = intention;
  return {
    ...(id === '' ? {} : { ID: id }),
    ...plainView(intentionFields, intention),
    SourceNS: 'default',
    SourceName: intention.source,
    DestinationNS: 'default',
    DestinationName: intention.destination,
    SourceType: intention.sourceType,
    ...(permissions.length > 0 ? { Permissions: permissions } : { Action: intention.action }),
    ...(Object.keys(meta).length === 0 ? {} : { Meta: meta }),
    Precedence: precedenceOf(intention),
    CreateIndex: intention.createIndex,
    ModifyIndex: intention.modifyIndex,
  };
}

/** Describes the intention that decided, in one line. */
export function reasonOf(intention: Intention): string {
  const { source, destination, action, id } = intention;
  const word = action === '' ? 'PERMISSIONS' : action.toUpperCase();
  const ends = `default/${source} => default/${destination}`;
  return `Matched intention: ${word} ${ends} (ID: ${id}, Precedence: ${precedenceOf(intention)})`;
}
