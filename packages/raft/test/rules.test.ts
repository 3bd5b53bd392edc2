import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

/**
 * The rules that this package keeps. Sections are those of Ongaro, "Consensus: Bridging Theory and
 * Practice". A rule without a section is an extension, learned from the defects of other
 * implementations.
 */
const rules: readonly string[] = [
  'R1 3.4, 3.8: term and vote are durable before any message that depends on them; one vote a term',
  'R2 3.8: a term is never durable after an entry of that term',
  'R3 3.6.1: logs are compared by term first, then by length',
  'R4 3.3: a server adopts a higher term from any message, except pre-votes and votes refused by R9',
  'R5 3.3: a sender of an earlier term is told the later one',
  'R6 3.4: election timeouts are drawn anew each time',
  'R7 4.2.2: a server counts its own vote once it is durable, and only if it is a voter',
  'R8 4.3: votes count only for the present candidacy and only from its voters',
  'R9 4.2.3: while a leader is alive, no server votes to replace it, unless the leader asked for that',
  'R10 4.1: a server answers requests from servers that its own configuration does not name',
  'R11 4.2.2: a server may campaign while its removal is uncommitted',
  'R12 5.1: a server does not campaign while it installs a snapshot',
  'R13 3.8: a server without a group makes its vote durable like any other',
  'R14 9.6: a pre-vote changes no term or vote, and delays no campaign',
  'R15 9.6: a pre-vote is granted only to a complete log, and only while no leader is alive',
  "R16 9.6: a granted pre-vote answers in the requested term, a refused one in the voter's own term",
  'R17 9.6: after a lost election a server asks for pre-votes before it raises its term again',
  'R18 9.6: a request that cannot be delivered does not count as a vote',
  'R19 3.5: only conflicting entries are truncated, and never committed ones',
  'R20 3.8: an acknowledgement covers the entries of its message, and leaves once they are durable',
  "R21 3.5: a follower commits only entries up to which its log is known to match the leader's",
  'R22 3.4: a heartbeat commits only entries that the follower is known to hold',
  "R23 3.6.2: only entries of the leader's own term are committed by counting copies",
  'R24 6.4: a leader begins its term with an entry of its own',
  "R25 10.2.1: the leader's own copy counts once it is durable, and nothing is applied before",
  'R26 3.8: commit index and applied index never decrease',
  'R27 10.2.1: a follower is probed, gets entries ahead of its answers within a window, or a snapshot',
  'R28 3.5: late refusals change nothing',
  'R29 3.5: the point where two logs match is found in one step per term',
  'R30: an answer counts only for the stay in the configuration to which its request belonged',
  'R31: a follower that lost acknowledged entries is reported, and stops no other server',
  'R32 3.3: a leader sends unacknowledged entries again',
  'R33 4.1: a configuration is in force once it is in the log, and void once it is truncated',
  'R34 4.1: one change at a time, and none before the leader has committed an entry of its term',
  'R35 4.3: a joint configuration needs both majorities for every decision',
  'R36 4.3: any leader, not only the one that began it, ends a joint configuration',
  'R37 4.1: a configuration is in force before it is committed',
  'R38 4.2.1: a new voter is a learner first, and is promoted when it has caught up',
  'R39 4.2.2: a leader that removes itself does not count itself, and hands over the leadership',
  'R40 4.1: a change can require a certain current configuration, and must leave a reachable quorum',
  'R41 3.8: a server that lost its data never uses its identifier again',
  'R42 4.1: a server with a new address keeps its progress',
  'R43 6.2: contact counts from the time at which the answered message was sent',
  'R44: a leader whose own disk stalls steps down',
  "R45 6.4: a read waits for a commit of the leader's term and for a quorum's messages from after the read",
  'R46 6.4: the leader numbers the rounds, and its open reads fail when its leadership ends',
  'R47 6.4: a follower asks its leader for an index, and waits until it has applied that entry',
  'R48 6.4: freshness is confirmed for each read, not once for the leader',
  'R49 6.4.1: a lease begins when the answered round was sent, and allows for differing clocks',
  'R50 6.4.1: a server that has just started gives no vote while it may owe an earlier leader a lease',
  'R51 6.4.1: a read returns the index that the state machine has reached',
  'R52 3.10: a transfer is refused if impossible, repeated until heard, and given up after a timeout',
  'R53 3.10: a transfer completes in spite of writes, and reads do not prolong it',
  'R54 3.10: the target of a transfer campaigns without a pre-vote',
  'R55 5.1: a snapshot has the configuration of its index, however often the log was compacted',
  'R56 5.1: a snapshot keeps a log that matches it, and replaces any other',
  'R57 5.1: a snapshot replaces the log in one durable step; the state machine is restored afterwards',
  'R58 5.1.3: a snapshot is visible only when all of it is durable and verified',
  'R59 5.1: a log is compacted after a durable snapshot, later if a follower still needs entries',
  'R60 5.1: sending and installing a snapshot have separate timeouts, and a late success counts',
  'R61 5.1: arriving bytes of a snapshot show that the leader is alive',
  'R62 3.8: a write is durable when it is reported, in order, and replaces the entries it overlaps',
  'R63 10.2.1: the end of a write does not make entries durable that replaced the written ones',
  'R64 3.8: a failed write or flush is final',
  'R65 3.8: only the last batch can be torn; any other damage stops the server',
  'R66 3.8: lengths are bounded, batches checksummed, segments identified',
  'R67 3.8: a server that finds committed entries missing does not take part',
  'R68 6.3: the outcome of a command is done, certainly not done, or unknown',
  "R69 6.3: a command repeated in a session takes effect once; sessions expire by the log's time",
  'R70 2.1: commands are applied once, in order, and a failure stops the server',
  'R71 10.2.2: the commands that wait for commit are bounded',
  'R72: timeouts back off on evidence, within their limit, and return when it is calm',
  'R73: the backoff of one server, or a closed connection, slows no election',
  'R74: a leader that has heard no quorum for the configured timeout is in doubt',
  'R75: a leader whose quorum answers late gives way, but only once',
];

const packageDirectory = fileURLToPath(new URL('..', import.meta.url));

/** The numbers of the rules that tests of this package mention. */
function citedRules(): Set<string> {
  const cited = new Set<string>();
  for (const folder of ['src', 'test']) {
    for (const name of readdirSync(join(packageDirectory, folder), { recursive: true })) {
      const path = String(name);
      const isTest = folder === 'test' || path.endsWith('.test.ts') || path.includes('testing/');
      if (!isTest || !path.endsWith('.ts') || path === 'rules.test.ts') continue;
      const text = readFileSync(join(packageDirectory, folder, path), 'utf8');
      for (const [rule] of text.matchAll(/\bR\d{1,2}\b/g)) cited.add(rule);
    }
  }
  return cited;
}

describe('the rules', () => {
  const numbers = rules.map((rule) => /^R\d+/.exec(rule)?.[0] ?? '');

  it('are numbered without gaps', () => {
    expect(numbers).toEqual(rules.map((_, position) => `R${position + 1}`));
  });

  it('are each named by a test, and tests name no unknown rule', () => {
    const cited = citedRules();
    expect(numbers.filter((rule) => !cited.has(rule))).toEqual([]);
    expect([...cited].filter((rule) => !numbers.includes(rule))).toEqual([]);
  });
});
