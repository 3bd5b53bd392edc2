import type * as api from '@konsul/client/api';
import { checkFields } from '../../../config/check-fields.js';
import { type CheckRegistration, hasKind } from '../../../config/definitions.js';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  alias,
  converted,
  flag,
  type JsonReader,
  list,
  mapOf,
  onlyDefault,
  optional,
  type ReadersOf,
  record,
  text,
  unsupported,
  whole,
} from '../../../kit/http/json-decode.js';
import { plainOf, plainReaders } from '../../../kit/http/plain-body.js';
import type { CheckStatus } from './model.js';

const agentCheck = record({
  ...plainReaders(checkFields),
  ID: alias(text, 'CheckID'),
  Status: text,
  Token: text,
  ExpectedStatuses: list(whole),
  Header: mapOf(list(text)),
  // Unlike the other flags, this one defaults to true when it is missing.
  H2PingUseTLS: optional(flag),
  ScriptArgs: alias(list(text), 'Args'),
  OSService: unsupported,
  ProxyHTTP: unsupported,
  ProxyGRPC: unsupported,
  Namespace: onlyDefault,
  Partition: onlyDefault,
} satisfies ReadersOf<api.AgentCheckRegistration, 'CheckID' | 'Args'>);

type AgentCheckBody = (typeof agentCheck)['zero'];

/** The body that registers a check on an agent. */
export const checkRegistrationBody: JsonReader<CheckRegistration> =
  registrationReader('Bad check status');

/** A check within the body that registers a service on an agent. */
export const serviceCheckBody: JsonReader<CheckRegistration> = registrationReader(
  "Status for checks must 'passing', 'warning', 'critical'",
);

function registrationReader(statusRefusal: string): JsonReader<CheckRegistration> {
  return converted(agentCheck, (body) =>
    registrationOf(body, statusOf(body.Status, statusRefusal)),
  );
}

/** The body that reports the status of a TTL check. */
export const ttlReportBody: JsonReader<{ readonly Status: string; readonly Output: string }> =
  record({ Status: text, Output: text } satisfies ReadersOf<api.CheckUpdate>);

/**
 * Reads the status of a check.
 *
 * @returns undefined for an empty text.
 * @throws HttpError 400 with the text `refusal` for an unknown status.
 */
export function statusOf(status: string, refusal: string): CheckStatus | undefined {
  switch (status) {
    case '':
      return undefined;
    case 'passing':
    case 'warning':
    case 'critical':
      return status;
    default:
      throw new HttpError(400, refusal);
  }
}

function registrationOf(body: AgentCheckBody, status: CheckStatus | undefined): CheckRegistration {
  const plain = plainOf(checkFields, body);
  const given = {
    ...plain,
    id: body.ID,
    status,
    token: body.Token,
    expectedStatuses: body.ExpectedStatuses,
    header: body.Header,
    args: body.ScriptArgs,
  };
  const said: CheckRegistration = {
    ...Object.fromEntries(Object.entries(given).filter(([, value]) => isSaid(value))),
    ...(body.H2PingUseTLS === undefined ? {} : { h2pingUseTls: body.H2PingUseTLS }),
  };
  // A check of no other type is a TTL check. Keep its TTL even if it is 0, so that validation
  // reports a missing TTL.
  return hasKind(said) ? said : { ...said, ttlMs: plain.ttlMs };
}

/** Whether the client set a field. In these bodies, an empty value counts as not set. */
function isSaid(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.keys(value).length > 0;
  return value !== undefined && value !== '' && value !== 0 && value !== false;
}
