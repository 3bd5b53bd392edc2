import type * as api from '@konsul/client/api';
import { parseGoDuration } from '@konsul/runtime/internal';
import type { ApiRequest } from '../../../kit/http/api-request.js';
import { HttpError } from '../../../kit/http/http-error.js';
import {
  decodeError,
  flag,
  ignored,
  type JsonReader,
  list,
  onlyDefault,
  optional,
  type ReadersOf,
  record,
  text,
  unsupported,
  whole,
} from '../../../kit/http/json-decode.js';
import { plainOf, plainReaders } from '../../../kit/http/plain-body.js';
import {
  type QueryDefinition,
  queryFields,
  queryServiceFields,
  queryTemplateFields,
} from './table.js';

/** Reads a failover target. It must be a datacenter: other clusters ("peers") are not supported. */
const target: JsonReader<string> = {
  zero: '',
  read(value, field) {
    const { Datacenter: datacenter } = targetFields.read(value, field);
    if (datacenter === '') throw decodeError(`${field} needs a Datacenter`);
    return datacenter;
  },
};
const targetFields = record({
  Datacenter: text,
  Peer: unsupported,
  Partition: onlyDefault,
  Namespace: onlyDefault,
} satisfies ReadersOf<api.QueryFailoverTarget>);

const nearest: JsonReader<number> = {
  zero: 0,
  read(value, field) {
    const number = whole.read(value, field);
    if (number >= 0) return number;
    throw new HttpError(500, `Invalid prepared query: Bad NearestN '${number}', must be >= 0`);
  },
};

/** Checks a duration, but keeps it as the client wrote it, since answers show it in that form. */
const ttl: JsonReader<string> = {
  zero: '',
  read(value, field) {
    const duration = text.read(value, field);
    if (duration === '') return '';
    const nanoseconds = parseGoDuration(duration);
    if (nanoseconds === undefined) {
      const reason = `time: invalid duration ${JSON.stringify(duration)}`;
      throw new HttpError(500, `Invalid prepared query: Bad DNS TTL '${duration}': ${reason}`);
    }
    if (nanoseconds >= 0) return duration;
    throw new HttpError(500, `Invalid prepared query: DNS TTL '${nanoseconds}', must be >=0`);
  },
};

const queryBody = record({
  ...plainReaders(queryFields),
  Template: record(plainReaders(queryTemplateFields) satisfies ReadersOf<api.QueryTemplate>),
  Service: record({
    Service: text,
    Failover: record({
      NearestN: nearest,
      Datacenters: list(text),
      Targets: list(target),
    } satisfies ReadersOf<api.QueryFailover>),
    ...plainReaders(queryServiceFields),
    SamenessGroup: unsupported,
    Peer: unsupported,
    Namespace: onlyDefault,
    Partition: onlyDefault,
  } satisfies ReadersOf<api.ServiceQueryRequest>),
  DNS: record({ TTL: ttl } satisfies ReadersOf<api.QueryDns>),
  Global: optional(flag),
  CreateIndex: ignored,
  ModifyIndex: ignored,
} satisfies ReadersOf<api.PreparedQueryRequest>);

/** A prepared query as read from the body of a request. */
export interface QueryOfBody {
  /** The query. Its id is the one given in the request body. */
  readonly query: QueryDefinition;
  /**
   * Whether the body contains `Global: false`. Most clients do not know this field and leave it
   * out.
   */
  readonly isCalledLocal: boolean;
}

/** Reads a query from the body of a request. */
export async function queryOfBody(request: ApiRequest): Promise<QueryOfBody> {
  return queryOf(await request.json(queryBody));
}

/** Reads a query from JSON. @throws HttpError if it is invalid. */
export function queryOfJson(json: unknown): QueryDefinition {
  return queryOf(queryBody.read(json, 'body')).query;
}

function queryOf(body: (typeof queryBody)['zero']): QueryOfBody {
  const { Service: service } = body;
  const { Failover: failover } = service;
  const query = {
    ...plainOf(queryFields, body),
    template: plainOf(queryTemplateFields, body.Template),
    service: {
      service: service.Service,
      failover: {
        nearestCount: failover.NearestN,
        datacenters: failover.Datacenters,
        targets: failover.Targets,
      },
      ...plainOf(queryServiceFields, service),
    },
    dnsTtl: body.DNS.TTL,
    isGlobal: body.Global === true,
  };
  return { query, isCalledLocal: body.Global === false };
}
