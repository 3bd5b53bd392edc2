import { z } from 'zod';
import { CLUSTER_COUNT_MAX, NAME_COUNT_MAX, type NameRecord, SERVER_COUNT_MAX } from '../record.js';
import type { Report } from '../report.js';

export const ADMITTING_COUNT_MAX = 16;

/** No name or tag of a member is longer. */
const text = z.string().max(1024);
const time = z.number().nonnegative();
const maybe = z.boolean().optional();
const server = z.object({
  id: text,
  name: text,
  address: text,
  gateways: z.array(text).max(256),
  isDialOnly: z.boolean(),
  seenMs: time,
});
const cluster = z.object({
  id: text,
  firstSeenMs: time,
  servers: z.array(server).max(SERVER_COUNT_MAX),
  check: z.object({ isDuplicate: z.boolean(), atMs: time }).optional(),
  returnedMs: time,
  admittedMs: time.optional(),
  besideMs: time.optional(),
  isMet: maybe,
});
const rejected = z.array(text).max(CLUSTER_COUNT_MAX).optional();
const record = z
  .object({
    datacenter: text,
    clusters: z.array(cluster).max(CLUSTER_COUNT_MAX),
    choice: z.object({ clusterId: text, atMs: time, rejected }).optional(),
    freedMs: time,
    wasAdmitted: maybe,
  })
  .transform(({ datacenter, clusters, choice, ...rest }): NameRecord => {
    // A file of release 0.7 does not list the clusters that a choice rejects.
    const earlier = clusters.filter(
      ({ id, firstSeenMs }) => choice && id !== choice.clusterId && firstSeenMs <= choice.atMs,
    );
    const ids = choice?.rejected ?? earlier.map(({ id }) => id);
    return { datacenter, clusters, choice: choice && { ...choice, rejected: ids }, ...rest };
  });
const records = z.array(record).max(NAME_COUNT_MAX);
const report = z.object({
  clusterId: text,
  federationId: text,
  hasLeader: z.boolean(),
  period: z.object({ beganAgoMs: time, contactAgoMs: time }).optional(),
  admittedBy: z
    .array(z.object({ datacenter: text, clusterId: text, forMs: time }))
    .max(ADMITTING_COUNT_MAX)
    .optional(),
  isCopy: maybe,
  view: z
    .object({
      holderId: text,
      admittedForMs: time,
      record: record.optional(),
      rivalId: text.optional(),
      isHolderRunning: maybe,
      isContested: maybe,
    })
    .optional(),
});

/** Reads the JSON in which records are stored and sent. Throws if it is malformed. */
export function parseRecords(json: string): readonly NameRecord[] {
  return records.parse(JSON.parse(json));
}

/** Throws if the JSON is malformed. */
export function parseReport(json: string): Report {
  return report.parse(JSON.parse(json));
}
