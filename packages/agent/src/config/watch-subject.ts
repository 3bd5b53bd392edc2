import { shownInvalidUrl } from './shown-url.js';

/** The types of watches, by Consul's names. */
const WATCH_TYPES = [
  'key',
  'keyprefix',
  'services',
  'nodes',
  'service',
  'checks',
  'event',
  'agent_service',
  'connect_roots',
  'connect_leaf',
] as const;

export type WatchType = (typeof WATCH_TYPES)[number];

/** The subject of a watch. Its type decides which of the fields are used. */
export interface WatchSubject {
  /** One of {@link WATCH_TYPES}. {@link watchProblem} refuses all other types. */
  readonly type?: string;
  readonly key?: string;
  readonly prefix?: string;
  readonly service?: string;
  readonly serviceId?: string;
  /** Tags that an instance must have, all of them. */
  readonly tags?: readonly string[];
  readonly isPassingOnly?: boolean;
  /** The status of checks to watch. Default: any. */
  readonly state?: string;
  /** The name of events to watch. */
  readonly name?: string;
  readonly filter?: string;
  readonly isStale?: boolean;
  readonly datacenter?: string;
}

type Field = Exclude<keyof WatchSubject, 'type' | 'datacenter'>;

/** The fields that each type accepts, and the one that it requires. */
const FIELDS: Readonly<
  Record<WatchType, { readonly takes: readonly Field[]; readonly needs?: Field }>
> = {
  key: { takes: ['key', 'isStale'], needs: 'key' },
  keyprefix: { takes: ['prefix', 'isStale'], needs: 'prefix' },
  services: { takes: ['isStale', 'filter'] },
  nodes: { takes: ['isStale', 'filter'] },
  service: { takes: ['service', 'tags', 'isPassingOnly', 'isStale', 'filter'], needs: 'service' },
  checks: { takes: ['service', 'state', 'isStale', 'filter'] },
  event: { takes: ['name'] },
  agent_service: { takes: ['serviceId'], needs: 'serviceId' },
  connect_roots: { takes: [] },
  connect_leaf: { takes: ['service'], needs: 'service' },
};

/** The names of fields in configuration files, for those that differ from their names here. */
const SPELLINGS: Readonly<Partial<Record<Field, string>>> = {
  serviceId: 'service_id',
  tags: 'tag',
  isPassingOnly: 'passingonly',
  isStale: 'stale',
};

/** Whether a type is one that can be watched. */
function isWatchType(type: string | undefined): type is WatchType {
  return WATCH_TYPES.some((known) => known === type);
}

/** The reason why a subject cannot be watched, in Consul's words; undefined when it can. */
export function watchProblem(subject: WatchSubject): string | undefined {
  const { type } = subject;
  if (type === undefined || type === '') return 'Watch type must be specified';
  if (!isWatchType(type)) return `Unsupported watch type: ${type}`;
  const { takes, needs } = FIELDS[type];
  const given = (Object.keys(subject) as (keyof WatchSubject)[]).filter((field) =>
    isGiven(subject[field]),
  );
  if (needs !== undefined && !given.includes(needs)) {
    return `Must specify a single ${SPELLINGS[needs] ?? needs} to watch`;
  }
  if (type === 'checks' && given.includes('service') && given.includes('state')) {
    return 'Cannot specify service and state';
  }
  const surplus = given.filter(
    (field): field is Field => field !== 'type' && field !== 'datacenter' && !takes.includes(field),
  );
  if (surplus.length === 0) return undefined;
  return `Invalid parameters: [${surplus.map((field) => SPELLINGS[field] ?? field).join(' ')}]`;
}

function isGiven(value: WatchSubject[keyof WatchSubject]): boolean {
  return Array.isArray(value)
    ? value.length > 0
    : !['', false, undefined].includes(value as string);
}

/** A watch of a configuration file: its subject, its handler and the token of its requests. */
export interface ConfiguredWatch extends WatchSubject {
  readonly token?: string;
  /** Default: script. */
  readonly handlerType?: 'script' | 'http';
  /** A program and its arguments. */
  readonly args?: readonly string[];
  /** A command line for the shell. */
  readonly handler?: string;
  readonly http?: WatchHttpHandler;
}

/** The settings of the HTTP request that a watch sends when its subject changes. */
export interface WatchHttpHandler {
  readonly url?: string;
  /** Default POST. */
  readonly method?: string;
  /** Default 10 s. */
  readonly timeoutMs?: number;
  readonly header?: Readonly<Record<string, readonly string[]>>;
  readonly tlsSkipVerify?: boolean;
}

/**
 * The reason why a watch of a configuration file cannot run; undefined when it can. Includes the rules
 * of {@link watchProblem}.
 */
export function configuredWatchProblem(watch: ConfiguredWatch): string | undefined {
  const { token: _, handlerType, args, handler, http, ...subject } = watch;
  const isHttp = handlerType === 'http';
  const handlers = [isHttp, (args ?? []).length > 0, (handler ?? '') !== ''].filter((is) => is);
  if (handlers.length > 1) return 'Only one watch handler allowed';
  if (handlers.length === 0) return 'Must define a watch handler: args, or handler_type = "http"';
  if (isHttp && !URL.canParse(http?.url ?? '')) {
    return `Requires 'path' to be set to a URL in http_handler_config, got ${JSON.stringify(shownInvalidUrl(http?.url ?? ''))}`;
  }
  return watchProblem(subject);
}
