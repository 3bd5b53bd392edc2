import type * as api from '@konsul/client/api';
import {
  alias,
  converted,
  durationMs,
  flag,
  ignored,
  type JsonReader,
  list,
  mapOf,
  onlyDefault,
  openRecord,
  optionalObject,
  type ReadersOf,
  record,
  text,
  whole,
} from '../../../kit/http/json-decode.js';
import { plainOf, plainReaders } from '../../../kit/http/plain-body.js';
import { statusOf } from './check-body.js';
import { type CheckDefinition, type CheckProbe, catalogCheckFields, probeFields } from './model.js';
import { said } from './said.js';

/** Fields that are stored as JSON, exactly as answers show them. */
const settingFields = {
  DisableRedirects: flag,
  TCPUseTLS: flag,
  H2PING: text,
  H2PingUseTLS: flag,
  GRPCUseTLS: flag,
  OSService: text,
  ScriptArgs: list(text),
  DockerContainerID: text,
  Shell: text,
  AliasNode: text,
  AliasService: text,
  OutputMaxSize: whole,
  SessionName: text,
  // Answers show this duration in nanoseconds, as Consul does, and all other durations as text.
  TTL: converted(durationMs, (ttlMs) => Math.round(ttlMs * 1e6)),
};

/** The names of the fields in {@link settingFields}. */
export const probeSettingNames: readonly string[] = Object.keys(settingFields);

/**
 * The definition of a check: for example its URL and its interval. The catalogue stores it for
 * external monitors.
 */
const catalogProbe = openRecord({
  ...plainReaders(probeFields),
  Header: mapOf(list(text)),
  Interval: alias(durationMs, 'IntervalDuration'),
  Timeout: alias(durationMs, 'TimeoutDuration'),
  DeregisterCriticalServiceAfter: alias(durationMs, 'DeregisterCriticalServiceAfterDuration'),
  ...settingFields,
} satisfies ReadersOf<api.HealthCheckDefinition>);

type ProbeBody = (typeof catalogProbe)['zero'];

const catalogCheck = record({
  Node: text,
  CheckID: alias(text, 'ID'),
  Name: text,
  Status: text,
  ...plainReaders(catalogCheckFields),
  Definition: catalogProbe,
  ServiceName: ignored,
  ServiceTags: ignored,
  CreateIndex: ignored,
  ModifyIndex: ignored,
  PeerName: onlyDefault,
  Namespace: onlyDefault,
  Partition: onlyDefault,
} satisfies ReadersOf<api.HealthCheck>);

/** A check within the registration of a node in the catalogue; undefined: there is none. */
export const catalogCheckBody: JsonReader<CheckDefinition | undefined> = optionalObject(
  converted(catalogCheck, catalogCheckOf),
);

function catalogCheckOf(body: (typeof catalogCheck)['zero']): CheckDefinition {
  const { Definition: given } = body;
  const plain = plainOf(catalogCheckFields, body);
  const probe = { header: given.Header, ...plainOf(probeFields, given) };
  return {
    ...plain,
    node: body.Node,
    checkId: body.CheckID || body.Name,
    name: body.Name,
    status: catalogStatusOf(body.Status),
    type: plain.type || typeOf(probe, given),
    probe: { ...probe, ...settingsOf(given) },
  };
}

/**
 * Consul's catalogue also takes `unknown`, and treats it like a warning: DNS names the instance,
 * `?passing` hides it, and sessions stay.
 */
function catalogStatusOf(given: string): CheckDefinition['status'] {
  if (given === 'unknown') return 'warning';
  return statusOf(given, `Invalid check status: '${given}'`) ?? 'critical';
}

/** Derives a missing type from the check's definition, in the same order as Consul's servers. */
function typeOf({ grpc, http, tcp, udp }: CheckProbe, given: ProbeBody): string {
  if (grpc !== '') return 'grpc';
  if (http !== '') return 'http';
  if (given.TTL !== 0) return 'ttl';
  if (tcp !== '') return 'tcp';
  if (udp !== '') return 'udp';
  if (given.AliasNode !== '' || given.AliasService !== '') return 'alias';
  if (given.ScriptArgs.length > 0) return given.DockerContainerID === '' ? 'script' : 'docker';
  if (given.H2PING !== '') return 'h2ping';
  return given.OSService === '' ? '' : 'os_service';
}

function settingsOf(probe: ProbeBody): Pick<CheckProbe, 'settings'> {
  const names = Object.keys(settingFields) as (keyof typeof settingFields)[];
  const settings = said(Object.fromEntries(names.map((name) => [name, probe[name]])));
  return Object.keys(settings).length === 0 ? {} : { settings: JSON.stringify(settings) };
}
