import { z } from 'zod';
import { checkFields } from '../config/check-fields.js';
import type { CheckRegistration } from '../config/definitions.js';
import { eachField, type PlainField } from '../config/plain-fields.js';
import { type ServiceFields, serviceFields } from '../config/service-fields.js';
import type { RegistrationOrigin } from '../features/data/catalog/local/records.js';
import type { CheckStatus, ServiceDefinition } from '../features/data/catalog/model.js';

/**
 * The version of the file format. The agent does not load a file with a newer version, and keeps it
 * until its service or check is registered again or removed.
 */
const FORMAT_VERSION = 1;

/** The content of a service's file. */
export interface PersistedService {
  readonly service: ServiceDefinition;
  readonly token: string;
}

/** The last report about a TTL check, stored so that it can be restored after a restart. */
export interface PersistedTtlState {
  readonly status: CheckStatus;
  readonly output: string;
  /** When the report expires, on the wall clock. */
  readonly expiresAtWallMs: number;
  /** Makes each version of a file unique. It is written, and never read. */
  readonly id?: string;
}

/** The content of a check's file. */
export interface PersistedCheck {
  readonly registration: CheckRegistration;
  /**
   * The source of the check. For a check from a configuration file, only the stored TTL state is
   * used.
   */
  readonly origin: RegistrationOrigin;
  readonly token: string;
  readonly ttlState?: PersistedTtlState;
  /** The reason why the definition of a check of Consul could not be taken over. */
  readonly problem?: string;
}

/** The parts of a registration that can be found in a file that is unusable as a whole. */
export interface Salvaged {
  readonly id?: string | undefined;
  /** Empty for a check of the node; undefined: unknown. */
  readonly serviceId?: string | undefined;
  readonly name?: string | undefined;
  readonly token?: string | undefined;
}

const status: z.ZodType<CheckStatus> = z.enum(['passing', 'warning', 'critical']);
const texts: z.ZodType<string[]> = z.array(z.string());
const textMap: z.ZodType<Record<string, string>> = z.record(z.string(), z.string());
// Only types are checked here. `RecordMaker` has the rules, as for files and the API.
const count: z.ZodType<number> = z.number();
const textOrEmpty: z.ZodType<string> = z.string().default('');
const countOrZero: z.ZodType<number> = count.default(0);
const optionalText: z.ZodExactOptional<z.ZodString> = z.string().exactOptional();
const optionalFlag: z.ZodExactOptional<z.ZodBoolean> = z.boolean().exactOptional();
const optionalCount: z.ZodExactOptional<z.ZodType<number>> = z.exactOptional(count);

const plainTypes: Readonly<Record<PlainField['type'], z.ZodType>> = {
  text: textOrEmpty,
  flag: z.boolean().default(false),
  count: countOrZero,
  duration: countOrZero,
  texts: texts.default([]),
  textMap: textMap.default({}),
};

const plainSchema = eachField(serviceFields, ({ name, type }) => [name, plainTypes[type]]) as {
  readonly [Name in keyof ServiceFields]: z.ZodType<ServiceFields[Name]>;
};

// Ignore unknown keys and fill in missing ones, so that releases can read each other's files. Only
// the keys that every service or check needs are required.
const service: z.ZodType<ServiceDefinition> = z.object({
  id: z.string().min(1),
  service: z.string().min(1),
  kind: textOrEmpty,
  tags: texts.default([]),
  address: textOrEmpty,
  taggedAddresses: z
    .record(z.string(), z.object({ address: textOrEmpty, port: countOrZero }))
    .default({}),
  meta: textMap.default({}),
  port: countOrZero,
  weights: z
    .object({ passing: count.default(1), warning: count.default(1) })
    .default({ passing: 1, warning: 1 }),
  ...plainSchema,
  locality: z.exactOptional(z.object({ region: textOrEmpty, zone: textOrEmpty })),
  ports: z.exactOptional(
    z.array(
      z.object({ name: textOrEmpty, port: countOrZero, isDefault: z.boolean().default(false) }),
    ),
  ),
  proxy: z.exactOptional(
    z.object({
      destinationServiceName: textOrEmpty,
      destinationServiceId: textOrEmpty,
      settings: textOrEmpty,
    }),
  ),
  isConnectNative: z.exactOptional(z.literal(true)),
  failover: z.exactOptional(z.array(z.object({ datacenter: z.string(), instanceCount: count }))),
});

const optionalTypes: Readonly<Record<PlainField['type'], z.ZodType>> = {
  text: optionalText,
  flag: optionalFlag,
  count: optionalCount,
  // Releases have accepted `1e999`, which JSON stores as null.
  duration: z.exactOptional(count.nullable().transform((ms) => ms ?? Number.POSITIVE_INFINITY)),
  texts: z.exactOptional(texts),
  textMap: z.exactOptional(textMap),
};

const registration: z.ZodType<CheckRegistration> = z.object({
  ...eachField(checkFields, ({ name, type }) => [name, optionalTypes[type]]),
  id: z.string().min(1),
  status: z.exactOptional(status),
  token: optionalText,
  header: z.exactOptional(z.record(z.string(), texts)),
  expectedStatuses: z.exactOptional(z.array(count)),
  h2pingUseTls: optionalFlag,
  args: z.exactOptional(texts),
});

const formatVersion: z.ZodType<number> = z.literal(FORMAT_VERSION).default(FORMAT_VERSION);

const serviceFile: z.ZodType<PersistedService> = z.object({
  formatVersion,
  service,
  token: textOrEmpty,
});

const checkFile: z.ZodType<PersistedCheck> = z.object({
  formatVersion,
  registration,
  origin: z.enum(['api', 'file']).default('api'),
  token: textOrEmpty,
  problem: optionalText,
  ttlState: z.exactOptional(
    z.object({ status, output: textOrEmpty, expiresAtWallMs: z.number().default(0) }),
  ),
});

/** The bytes of a file for a service or a check. */
export function writePersisted(content: PersistedService | PersistedCheck): Uint8Array {
  const said = 'service' in content ? content : ownerFirst(content);
  const text = JSON.stringify({ formatVersion: FORMAT_VERSION, ...said }, undefined, 2);
  return new TextEncoder().encode(`${text}\n`);
}

/** Puts the ids at the beginning, where a file that is cut short still has them. */
function ownerFirst({ registration, ...rest }: PersistedCheck): object {
  const { id, serviceId, ...settings } = registration;
  return { registration: { id, serviceId, ...settings }, ...rest };
}

/** Reads the file of a service. @throws Error that says why the file cannot be read. */
export function readPersistedService(bytes: Uint8Array): PersistedService {
  return read(serviceFile, bytes);
}

/** Reads the file of a check. @throws Error that says why the file cannot be read. */
export function readPersistedCheck(bytes: Uint8Array): PersistedCheck {
  return read(checkFile, bytes);
}

function read<Content>(schema: z.ZodType<Content>, bytes: Uint8Array): Content {
  const content = jsonOf(bytes);
  if (content === undefined) throw new Error('its file is not valid JSON');
  const parsed = schema.safeParse(content);
  if (parsed.success) return parsed.data;
  const issues = parsed.error.issues.map(({ path, message }) => `${path.join('.')}: ${message}`);
  const { problem = `its file is damaged or of a later release: ${issues.join('; ')}` } =
    Object(content);
  throw new Error(problem);
}

/** Returns undefined in place of the parser's error, which may quote a token. */
export function jsonOf(bytes: Uint8Array): unknown {
  try {
    return JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    return undefined;
  }
}

/** Searches an unusable file of Konsul or Consul for the owner of its registration. */
export function salvage(bytes: Uint8Array): Salvaged {
  const text = new TextDecoder().decode(bytes);
  const all = (key: string): readonly (string | undefined)[] =>
    Array.from(
      text.matchAll(new RegExp(String.raw`"${key}": ?("(?:[^"\\]|\\.){0,4096}")`, 'gi')),
      ([, quoted]) => jsonOf(new TextEncoder().encode(quoted)) as string | undefined,
    );
  const isWholeCheck = 'registration' in Object(jsonOf(bytes));
  return {
    id: all('(?:check)?id')[0],
    serviceId: all('serviceId')[0] ?? (isWholeCheck ? '' : undefined),
    name: all('name')[0],
    token: all('token').at(-1),
  };
}

/** The message of anything that was thrown. */
export function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
