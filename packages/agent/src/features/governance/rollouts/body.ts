import type * as api from '@konsul/client/api';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  converted,
  decodeError,
  durationMs,
  flag,
  type JsonReader,
  list,
  optional,
  type ReadersOf,
  record,
  text,
} from '../../../kit/http/json-decode.js';
import { policyBody, roleBody } from '../../access/acl/acl-body.js';
import { bytes, flags, index } from '../../data/transactions/body.js';
import { entryBody } from '../../mesh/config-entries/entry-body.js';
import { intentionBody } from '../../mesh/intentions/body.js';

/** A wave: a list of names and patterns, or one text with commas or spaces between them. */
const wave: JsonReader<readonly string[]> = {
  zero: [],
  read(value, field) {
    const given = typeof value === 'string' ? [value] : list(text).read(value, field);
    return given.flatMap((names) => names.toLowerCase().split(/[\s,;]+/)).filter(Boolean);
  },
};

const hold: JsonReader<number> = converted(durationMs, (holdMs) => {
  if (holdMs < 0) throw decodeError('Hold must not be negative');
  return Math.min(Math.ceil(holdMs), Number.MAX_SAFE_INTEGER);
});

const token: JsonReader<undefined> = {
  zero: undefined,
  read() {
    throw new HttpError(400, 'tokens cannot be rolled out: a revocation must never wait');
  },
};

const changeFields = {
  Key: optional(text),
  Value: optional(bytes),
  Flags: flags,
  Index: optional(index),
  Recurse: flag,
  ConfigEntry: optional(entryBody),
  Intention: optional(intentionBody),
  Policy: optional(policyBody),
  Role: optional(roleBody),
  Token: token,
  Delete: flag,
} satisfies ReadersOf<api.RolloutChangeDefinition>;

/** One change in the request that starts a rollout. */
export interface ChangeBody {
  readonly Key: string | undefined;
  readonly Value: Uint8Array | undefined;
  readonly Flags: bigint;
  /** The key's `ModifyIndex` as the caller last read it. 0 means that the key must not exist. */
  readonly Index: number | undefined;
  readonly Recurse: boolean;
  readonly ConfigEntry: (typeof entryBody)['zero'] | undefined;
  readonly Intention: (typeof intentionBody)['zero'] | undefined;
  readonly Policy: (typeof policyBody)['zero'] | undefined;
  readonly Role: (typeof roleBody)['zero'] | undefined;
  readonly Delete: boolean;
}

/** The waves and the hold time in a request. */
export interface ScheduleBody {
  readonly Waves: readonly (readonly string[])[];
  readonly Hold: number | undefined;
}

/** The request that starts a rollout. */
export interface StartBody extends ScheduleBody {
  readonly ID: string;
  readonly Description: string;
  readonly Changes: readonly ChangeBody[];
}

const scheduleFields = { Waves: list(wave), Hold: optional(hold) };

/** Reads the body that sets a rollout prefix. */
export const scheduleBody: JsonReader<ScheduleBody> = record(scheduleFields);

/** Reads a {@link StartBody}. */
export const startBody: JsonReader<StartBody> = record({
  ...scheduleFields,
  ID: text,
  Description: text,
  Changes: list(record(changeFields)),
} satisfies ReadersOf<api.RolloutDefinition>);
