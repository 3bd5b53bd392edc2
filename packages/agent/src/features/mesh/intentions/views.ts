import type * as api from '@konsul/client/api';
import {
  type FilterField,
  indexes,
  number,
  plainSchema,
  text,
  textMap,
} from '../../../kit/filter/filter-schema.js';
import { type PlainIn, plainView } from '../../../kit/plain-views.js';
import { intentionFields } from '../config-entries/intention-fields.js';
import { precedenceOf } from '../config-entries/precedence.js';
import type { Intention } from './model.js';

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
export function intentionView(intention: Intention): api.Intention {
  const { permissions, meta, id } = intention;
  return {
    ...(id === '' ? {} : ({ ID: id } satisfies Partial<api.Intention>)),
    ...(plainView(intentionFields, intention) satisfies PlainIn<
      api.Intention,
      typeof intentionFields
    >),
    SourceNS: 'default',
    SourceName: intention.source,
    DestinationNS: 'default',
    DestinationName: intention.destination,
    SourceType: intention.sourceType,
    ...(permissions.length > 0
      ? ({ Permissions: permissionsView(intention) } satisfies Partial<api.Intention>)
      : ({ Action: intention.action } satisfies Partial<api.Intention>)),
    ...(Object.keys(meta).length === 0
      ? {}
      : ({ Meta: meta as api.TextMap } satisfies Partial<api.Intention>)),
    Precedence: precedenceOf(intention),
    CreateIndex: intention.createIndex,
    ModifyIndex: intention.modifyIndex,
  };
}

/** The rules for single requests. They are stored as JSON, and were checked when they were written. */
export function permissionsView({ permissions }: Intention): readonly api.IntentionPermission[] {
  return permissions as readonly api.IntentionPermission[];
}

/** Describes the intention that decided, in one line. */
export function reasonOf(intention: Intention): string {
  const { source, destination, action, id } = intention;
  const word = action === '' ? 'PERMISSIONS' : action.toUpperCase();
  const ends = `default/${source} => default/${destination}`;
  return `Matched intention: ${word} ${ends} (ID: ${id}, Precedence: ${precedenceOf(intention)})`;
}
