// Views for the direct tests of a group's rules. A server is a letter, on a machine of that name.
import { serversWith } from '../src/core/member.js';

export function member(id, { status = 'alive', host = id, name = `${host}:1`, ...server } = {}) {
  const usual = { id, startCount: 1, expect: 3, group: 'a.b.c', stage: 'working' };
  return { name, host, port: 1, run: name, status, server: { ...usual, ...server } };
}

/** A member that has not called `replicate`. */
export const plainMember = (host, status = 'alive') => ({
  ...member(host, { status }),
  server: undefined,
});

/**
 * The view of `a`, which leads the voters `a`, `b` and `c`, with all logs at term 2 and index 10.
 * `servers`, `progress` and `reports` hold the differences by id; null leaves one out.
 */
export function viewOf({
  own = {},
  servers = {},
  progress = {},
  reports = {},
  others = [],
  leaderlessMs = 0,
  ledMs = 0,
  readsFailingMs = 0,
  unsteady = [],
  ...differences
} = {}) {
  const { id: ownId = 'a' } = own;
  const listed = (ids, changes, make) =>
    ids.filter((id) => changes[id] !== null).map((id) => [id, make(id, changes[id] ?? {})]);
  const ids = [...new Set([...'abc', ...Object.keys(servers)])];
  const byId = new Map(listed(ids, { ...servers, [ownId]: { ...servers[ownId], ...own } }, member));
  const members = [...byId.values(), ...others];
  const voters = differences.voters ?? [...'abc'];
  const log = {
    term: 2,
    leaderId: 'a',
    last: { term: 2, index: 10 },
    commitIndex: 10,
    appliedTerm: 2,
    configurationIndex: 5,
    voters,
    outgoingVoters: [],
    learners: ids.filter((id) => !voters.includes(id)),
    ...differences,
  };
  const followers = [...voters, ...log.learners].filter(
    (id) => log.leaderId === ownId && id !== ownId,
  );
  const inSync = {
    matchIndex: log.last.index,
    isReplicating: true,
    lastContactMs: 0,
    lastProgressMs: 0,
  };
  log.progress = new Map(listed(followers, progress, (_, changes) => ({ ...inSync, ...changes })));
  const living = ids.filter((id) => byId.get(id)?.status === 'alive' || id in reports);
  const contacts = listed(living, reports, (_, { ageMs = 0, closingMs, ...report }) => ({
    report: { last: log.last, isClosing: closingMs !== undefined, ...report },
    ageMs,
    closingMs: closingMs ?? 0,
  }));
  const ownServer = {
    spentRecovers: [],
    skipped: [],
    hasBeenReady: false,
    ...byId.get(ownId).server,
  };
  const fellows = serversWith(members, ownServer);
  return {
    own: ownServer,
    members,
    servers: fellows,
    contacts: new Map(contacts),
    log,
    leaderlessMs,
    ledMs,
    readsFailingMs,
    steady: new Set(ids.filter((id) => !unsteady.includes(id))),
  };
}

export const FAILED = { status: 'failed' };
export const HANGS = { fault: 'disk-hangs' };

/** The view of `a` when `b` and `c` have been dead for 10 s. */
export function survivorView({ servers, ...differences } = {}) {
  const lost = { b: FAILED, c: FAILED, ...servers };
  return viewOf({ leaderId: undefined, leaderlessMs: 10_000, servers: lost, ...differences });
}
