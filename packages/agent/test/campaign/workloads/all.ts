import type { Workload } from '../workload.js';
import { currentReads } from './current-reads.js';
import { globalCas } from './global-cas.js';
import { globalLocks } from './global-locks.js';
import { intentions } from './intentions.js';
import { ledger } from './ledger.js';
import { localKeys } from './local-keys.js';
import { logins } from './logins.js';
import { names } from './names.js';
import { recreatedKeys } from './recreated-keys.js';
import { regions } from './regions.js';
import { revocations } from './revocations.js';
import { rights } from './rights.js';
import { rollouts } from './rollouts.js';
import { sessions } from './sessions.js';
import { transactions } from './transactions.js';
import { undo } from './undo.js';
import { watches } from './watches.js';

export const workloads: readonly Workload[] = [
  localKeys,
  globalCas,
  recreatedKeys,
  ledger,
  names,
  intentions,
  revocations,
  undo,
  watches,
  rollouts,
  transactions,
];

/** The workloads for datacenters that elect their primary, beside those of `elections/writes.ts`. */
export const electionWorkloads: readonly Workload[] = [
  ...workloads,
  sessions,
  regions,
  globalLocks,
  rights,
  logins,
  currentReads,
];

export function workloadNamed(name: string): Workload {
  const workload = electionWorkloads.find((one) => one.name === name);
  if (workload !== undefined) return workload;
  throw new Error(
    `there is no workload ${name}, only ${electionWorkloads.map((one) => one.name).join(', ')}`,
  );
}
