import type { MemberGuard } from '../../../../cluster/gossip/member-guard.js';
import { bind, type ServerModule, type ServerParts } from '../../../../cluster/server-module.js';
import type { CallRule } from '../../../../request/call-rule.js';
import { conditionOf } from '../../../../telemetry/conditions.js';
import { nameHooks } from '../../../global/federation/server/name-hooks.js';
import { NAMES_METHOD } from '../../../links/tenants/server/tenant-port-guard.js';
import { describeClusters } from '../describe.js';
import { clustersAdmit, clustersList } from '../endpoints.js';
import { isShutOut, type NameRecord } from '../record.js';
import { CallGate } from './call-gate.js';
import { Names } from './names.js';
import {
  admitCluster,
  freeUnlinked,
  linkedDatacenters,
  listClusters,
  type NameParts,
} from './operator-requests.js';
import { PoolGate } from './pool-gate.js';
import { runProbe } from './probe.js';
import { RecordExchange } from './record-exchange.js';
import { RecordFile } from './record-file.js';
import { RecordMessages } from './record-messages.js';

/** A review sends nothing unless members, links or records have changed. */
const REVIEW_INTERVAL_MS = 5000;
/** Changes within this time are stored and sent together. */
const BATCH_MS = 50;

export interface NamesModule extends ServerModule, Pick<Names, 'conflictWith' | 'admissionWaitMs'> {
  readonly calls: CallGate;
  readonly memberGuard: MemberGuard;
  readonly callRule: CallRule;
}

/** Keeps a second cluster with a datacenter's name from taking the place of the first. */
export function namesServer(server: ServerParts): NamesModule {
  const { config, conditions } = server.context;
  const own = config.datacenter;
  const saving = conditionOf(conditions, 'task-failing', 'saving the known clusters');
  const save = (): Promise<void> => file.save().then(saving.clear, saving.raise);
  let isStarted = false;
  let isReviewDue = false;
  const reviewSoon = (): void => {
    if (isReviewDue || !isStarted) return;
    isReviewDue = true;
    names.after(BATCH_MS, () => {
      isReviewDue = false;
      pools.review();
      if (names.core.names.records.length > 0) server.group.contact.keepPeriod();
      if (!names.isIsolated) exchange.review();
      void save().then(() => raiseConditions(parts));
    });
  };
  const keepReviewing = (): void => {
    reviewSoon();
    names.after(REVIEW_INTERVAL_MS, keepReviewing);
  };
  const names: Names = new Names(server, {
    onChanged(record, before) {
      if (isStarted) tellOfDecision(parts, record, before);
      reviewSoon();
    },
    probe: (target) => runProbe(server, (one) => exchange.ask(one), target).finally(reviewSoon),
  });
  const file = new RecordFile(server, () => names.core.names.records);
  const messages = new RecordMessages(server, names);
  const exchange = new RecordExchange(server, names, messages, reviewSoon);
  const pools = new PoolGate(server, names, exchange, reviewSoon);
  const parts: NameParts = { server, names, file, messages, exchange };
  const hooks = server.use(nameHooks);
  hooks.whyShutOut = () => names.ownBlocker;
  hooks.hasConflictWith = (datacenter) => names.conflictWith(datacenter) !== undefined;
  hooks.onRemoved = (datacenter) => names.step({ type: 'free', datacenter });
  return {
    calls: new CallGate(server, names),
    memberGuard: pools,
    callRule: freeUnlinked(parts),
    conflictWith: (datacenter) => names.conflictWith(datacenter),
    admissionWaitMs: (datacenter, hasConflict) => names.admissionWaitMs(datacenter, hasConflict),
    answers: [
      bind(clustersList, async (_, { neighbour }) => {
        const clusters = listClusters(parts, neighbour ?? own);
        // A decision that was shown must survive a crash.
        await save();
        return clusters;
      }),
      bind(clustersAdmit, (choice, { neighbour }) => admitCluster(parts, choice, neighbour ?? own)),
    ],
    methods: [[NAMES_METHOD, async ({ peer }, body) => exchange.answer(peer, body)]],
    async prepare() {
      for (const record of await file.load()) names.step({ type: 'learned', record });
    },
    start() {
      isStarted = true;
      names.start();
      keepReviewing();
    },
    membersChanged: reviewSoon,
    async stop() {
      names.stop();
      await save();
    },
  };
}

/** No pool lists a cluster that is shut out, or the peers of one, so the records supply the addresses. */
function tellOfDecision(parts: NameParts, record: NameRecord, before: NameRecord): void {
  const { server, names, exchange } = parts;
  if (record.choice?.atMs === before.choice?.atMs && record.freedMs === before.freedMs) return;
  const own = server.context.config.datacenter;
  const linked = linkedDatacenters(server);
  const told = record.datacenter === own ? names.core.names.records : [before];
  for (const { datacenter, clusters } of told) {
    if (datacenter === own || !linked.includes(datacenter)) continue;
    for (const { id: clusterId, servers } of clusters) {
      for (const one of servers) exchange.meet({ datacenter, clusterId, server: one });
    }
  }
}

function raiseConditions({ server, names }: NameParts): void {
  const { conditions, config, clock } = server.context;
  const { ownBlocker, core } = names;
  const isOwnContested =
    ownBlocker === undefined &&
    core.own.lately(clock.nowMs()).some((view) => view.isContested || isShutOut(view.status));
  const contested = (names.isIsolated ? [] : core.names.records)
    .map(({ datacenter }) => ({ subject: datacenter, name: core.names.get(datacenter) }))
    .filter(({ subject, name }) =>
      subject === config.datacenter ? isOwnContested : name.isContested,
    )
    .map(({ subject, name }) => ({ subject, evidence: describeClusters(name) }));
  conditions.replace('duplicate-datacenter', contested);
  conditions.replace('datacenter-shut-out', ownBlocker ? [{ evidence: ownBlocker }] : []);
}
