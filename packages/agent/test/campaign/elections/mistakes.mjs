const CORE = '../../replicator/src/core';
const DURABLE = 'no durable write is lost';

/** One mistake for each rule of ADR 28, in the order of its table, then some beside those rules. */
export const electionMistakes = [
  {
    name: 'elections: a message leaves without a confirmed leader',
    file: 'features/global/federation/server/federation-server.ts',
    text: 'server.consensus.verifyLeadership()',
    replacement: 'Promise.resolve()',
    script: 'elections/scripts/deposed-leader.txt',
    breaks: 'two primaries are never open',
  },
  {
    name: 'elections: the elected primary opens without merging',
    file: `${CORE}/role/opening.ts`,
    text: "if (without !== 'unmerged' && nextToMerge(closed) !== undefined) return;",
    replacement: "if (!isElected && without !== 'unmerged' && nextToMerge(closed)) return;",
    script: 'elections/scripts/winner-is-behind.txt',
    breaks: DURABLE,
  },
  {
    name: 'elections: a voter answers a claim, and goes on copying from the former primary',
    file: `${CORE}/role/hearing.ts`,
    text: '  adoptClaim(change, ask.record, undefined);\n',
    replacement: `  if (hasElections(ask.record)) {
      const beat = beatOf(change.state, ask.question);
      change.reply = beat && { ...beat, record: ask.record };
      return;
    }
    adoptClaim(change, ask.record, undefined);\n`,
    scene: 'a voter reaches the former primary again',
    breaks: DURABLE,
  },
  {
    name: 'elections: the voters change before a majority holds the data',
    file: `${CORE}/election/election.ts`,
    text: ' || !this.#durability.isHeldByMajority(version)',
    replacement: '',
    scene: 'the holders of a write give up their votes',
    breaks: DURABLE,
  },
  {
    name: 'elections: the primary does not check its lease before the answer',
    file: 'features/global/federation/server/primary-checks.ts',
    text: 'if (replicator.hasLease()) return {};',
    replacement: 'return {};',
    script: 'elections/scripts/write-outlasts-the-lease.txt',
    breaks: 'a primary acknowledges no write after',
  },
  {
    name: 'elections: a restored datacenter keeps its id',
    file: `${CORE}/role/membership.ts`,
    text: 'if (change.state.voter !== undefined) change.update({ voter: undefined });',
    replacement: '',
    script: 'elections/scripts/restored-voter.txt',
    breaks: DURABLE,
  },
  {
    name: 'elections: a voter is credited with one index too many',
    file: `${CORE}/durability.ts`,
    text: 'compareVersions(this.#parts.state.line, held, version) >= 0',
    replacement: 'compareVersions(this.#parts.state.line, held, version) >= -1',
    shape: 'elections',
    breaks: 'a majority of the disks holds a write',
  },
  {
    name: 'elections: an emptied datacenter takes global writes for its own',
    file: 'features/global/federation/server/standing-server.ts',
    text: 'if (blocker === undefined) return;',
    replacement: 'return;',
    script: 'elections/scripts/emptied-primary.txt',
    breaks: DURABLE,
  },
  {
    name: 'elections: an emptied datacenter shows its keys to all others',
    file: 'features/global/federation/server/standing-server.ts',
    text: 'return loneRegionsBlocker(commonFacts());',
    replacement: 'return undefined;',
    script: 'elections/scripts/emptied-primary.txt',
    breaks: "a region's data stays inside",
  },
  {
    name: 'elections: a primary with a full disk keeps its lease',
    file: `${CORE}/election/election.ts`,
    text: 'if (logBlocker !== undefined) running?.stop();',
    replacement: '',
    script: 'elections/scripts/full-primary.txt',
    breaks: 'a lost primary is replaced',
  },
];
