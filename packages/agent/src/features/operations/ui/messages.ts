import type { Codec } from '../../../store/codec.js';
import {
  count,
  flag,
  listCodec,
  many,
  maybe,
  maybeNested,
  messageCodec,
  type NestableCodec,
  text,
  textMap,
  texts,
} from '../../../store/message.js';
import type { TextMap } from '../../data/catalog/model.js';
import type { Resolution } from '../explain/resolution.js';
import type { HealthCounts } from '../explain/service-verdict.js';

type CheckCounts = Omit<HealthCounts, 'unreachable'>;

/** A service and the number of its instances by health. */
export interface CountedService extends CheckCounts {
  readonly service: string;
  /** Its proxies, and its instances that need no proxy; absent if it is not in the service mesh. */
  readonly mesh?: CheckCounts | undefined;
  /** The instances, or in the mesh the proxies, that lookups give with a loopback address. */
  readonly loopbackCount?: number | undefined;
  readonly resolution?: Resolution | undefined;
  /** Its instances without an agent that have left the catalog. The other counts lack them. */
  readonly hiddenCount?: number | undefined;
  /** Whether it has instances or proxies on nodes that the caller may not read. No count includes them. */
  readonly isPartial?: boolean | undefined;
}

/** Codec of a list of {@link CountedService}. */
export const countedServicesCodec: Codec<readonly CountedService[]> = listCodec(
  messageCodec<CountedService>({
    service: text(1),
    passing: count(2),
    warning: count(3),
    critical: count(4),
    mesh: maybeNested(
      5,
      messageCodec<CheckCounts>({ passing: count(1), warning: count(2), critical: count(3) }),
    ),
    loopbackCount: maybe(count(6)),
    hiddenCount: maybe(count(8)),
    isPartial: maybe(flag(9)),
    resolution: maybeNested(
      7,
      messageCodec<Resolution>({
        outcome: text(1),
        service: text(2),
        subset: text(3),
        datacenter: text(4),
        workingCount: count(5),
        lacksProxy: flag(6),
      }),
    ),
  }),
);

/**
 * One reason why something is critical or has a warning. It is either a node check, which affects
 * everything on that node, or a check that fails for instances of one service.
 */
export interface CriticalCause {
  /** `critical` or `warning`. */
  readonly status: string;
  /** The service whose own checks fail; empty: the check tests a node. */
  readonly service: string;
  readonly checkId: string;
  readonly checkName: string;
  /** The beginning of the output of one of the failed checks. */
  readonly output: string;
  /** The nodes with such a check, up to a limit. */
  readonly nodes: readonly string[];
  /** The services with instances on the node, up to a limit; empty unless a node is the cause. */
  readonly services: readonly string[];
  /**
   * The number of instances that this cause affects. For a warning of a node check, it is the
   * number of nodes instead.
   */
  readonly instanceCount: number;
}

/**
 * All causes. The list is wrapped in an object so that it is not filtered and sent in parts, as
 * plain lists are: grouping needs all causes at once.
 */
export interface Causes {
  readonly causes: readonly CriticalCause[];
}

/** Codec of {@link Causes}. */
export const causesCodec: Codec<Causes> = messageCodec<Causes>({
  causes: many(
    1,
    messageCodec<CriticalCause>({
      service: text(1),
      checkId: text(2),
      checkName: text(3),
      output: text(4),
      nodes: texts(5),
      services: texts(6),
      instanceCount: count(7),
      status: text(8),
    }),
  ),
});

/** Tags and metadata. */
export interface Labels {
  readonly tags: readonly string[];
  readonly meta: TextMap;
}

/** Codec of {@link Labels}. */
export const labelsCodec: NestableCodec<Labels> = messageCodec<Labels>({
  tags: texts(1),
  meta: textMap(2),
});

/** An instance of a service, with the check that decides its health. */
export interface ShortInstance {
  readonly service: string;
  readonly node: string;
  readonly id: string;
  readonly address: string;
  readonly port: number;
  readonly status: string;
  /** The name of the worst check; empty if all pass. */
  readonly checkName: string;
  /** The beginning of the output of this check. */
  readonly output: string;
  /** Whether this check tests the node and not the instance. */
  readonly isOfNode: boolean;
  readonly labels?: Labels | undefined;
}

/** Codec of a {@link ShortInstance}. */
export const shortInstanceCodec: Codec<ShortInstance> = messageCodec<ShortInstance>({
  node: text(1),
  id: text(2),
  address: text(3),
  port: count(4),
  status: text(5),
  checkName: text(6),
  output: text(7),
  isOfNode: flag(8),
  service: text(9),
  labels: maybeNested(10, labelsCodec),
});

/** Something that happened in the cluster. */
export interface Change {
  /** Milliseconds since 1970, on the clock of the server that noticed it. */
  readonly atMs: number;
  /** `check`, `service`, `instance`, `member`, `leader`, `link`, `key`, `entry` or `rollout`. */
  readonly kind: string;
  /**
   * The name of the check, service, member, leader, datacenter, key or rollout that changed. For a
   * config entry, this is the entry's kind.
   */
  readonly subject: string;
  /** For a check, its node. For a service that is gone or back, the node of the instance. */
  readonly node: string;
  /**
   * For a check, its service, which is empty for a node check. For a config entry, the entry's
   * name.
   */
  readonly service: string;
  readonly before: string;
  readonly after: string;
  readonly detail: string;
  /**
   * For a check, the index at which it was registered. For a key or config entry, the index of the
   * table of checks at that time. Together they tell whether a check existed before a change.
   */
  readonly index?: number | undefined;
  /** The revision that the change has made, if the history of global data has recorded it. */
  readonly revision?: number | undefined;
}

/** Codec of a list of {@link Change}. */
export const changesCodec: Codec<readonly Change[]> = listCodec(
  messageCodec<Change>({
    atMs: count(1),
    kind: text(2),
    subject: text(3),
    node: text(4),
    service: text(5),
    before: text(6),
    after: text(7),
    detail: text(8),
    index: maybe(count(9)),
    revision: maybe(count(10)),
  }),
);
