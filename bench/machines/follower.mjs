// One follower's share of a fleet with five servers, and the fleet's size that follows from it; see
// ../README.md.
import { readOptions } from '../../test/support/load/options.mjs';
import { withProfiles } from '../agent/speed/profiles.mjs';
import { report } from '../harness/pairs.mjs';
import { compare } from '../harness/series.mjs';
import { runArrivals } from './arrivals.mjs';
import { coreSharesDuring, reportFailures, SERVERS, withDatacenter } from './datacenter.mjs';
import { FleetShare, SERVER_COUNT, WRITE_RATE } from './fleet-share.mjs';
import { MIXES, ratesAt } from './mix.mjs';
import { enterWithSides } from './sides.mjs';

/** The share of a core, in percent, that the servers may use on average. */
const BUDGET_PERCENT = 60;
/** A refused call is cheap, so a server that refuses more than this would seem to carry too many. */
const FAILED_SHARE_MAX = 0.001;
/** For each case, the churn in a fleet of some size; see `ratesAt`. */
const CHURNS = {
  '50/s': (fleetSize) => 50 / (WRITE_RATE * fleetSize),
  '5min': () => 1,
};

const options = readOptions(
  {
    agents: 2_000,
    churns: Object.keys(CHURNS),
    pace: 1,
    warm: 10,
    secs: 30,
    sides: ['konsul'],
    'peer-mix': '0.9',
    profile: '',
    'in-own-network': false,
  },
  {
    agents: [
      'The stand-ins at the follower; the fleet has five times as many machines. A call costs more',
      'in a smaller fleet, since less is batched.',
    ],
    churns:
      '50/s: 50 changes a second in the fleet. 5min: each instance changes every five minutes.',
    pace: 'A factor for all rates. Lower it if the column "sent %" shows that this machine falls behind.',
    warm: 'The seconds of full load before each measurement.',
    secs: 'The measured seconds of each churn.',
    sides: 'konsul, peer or both, one after the other. A failed call ends the bench with status 1.',
    'peer-mix': `The calls that the peer gets: ${Object.keys(MIXES).join(' or ')}.`,
    profile: [
      "A folder for CPU profiles of Konsul's follower (0) and leader (1), for each churn.",
      'Profiling raises their CPU time.',
    ],
    peer: 'The command of the side peer, which must be a release of Konsul.',
  },
);
requireKnown('churn', options.churns, CHURNS);
requireKnown('mix', [options['peer-mix']], MIXES);
requireKnown('side', options.sides, { konsul: true, peer: true });

const sides = enterWithSides(options);
if (sides.length > 0) {
  const { agents, pace, warm, secs } = options;
  await compare({
    bench: 'follower',
    runCount: 1,
    sides: Object.fromEntries(sides.map((side) => [side.name, () => measureSide(side)])),
    settings: { agents, pace, warm, secs },
  });
}

function requireKnown(what, names, known) {
  const unknown = names.find((name) => !Object.hasOwn(known, name));
  if (unknown === undefined) return;
  throw new Error(`there is no ${what} "${unknown}"; there are ${Object.keys(known).join(', ')}`);
}

function measureSide(side) {
  return withDatacenter(side, async (cluster, certificate) => {
    const leader = await cluster.leader(0);
    const roles = { leader, follower: SERVERS.find((number) => number !== leader) };
    const mix = MIXES[side.name === 'peer' ? options['peer-mix'] : 'current'];
    const fleet = new FleetShare({
      cluster,
      roles,
      certificate,
      mix,
      standInCount: options.agents,
    });
    try {
      report(`${side.name}: writing tokens, keys, instances and sessions`);
      await fleet.writeData();
      report(`${side.name}: connecting ${options.agents} stand-ins`);
      await fleet.connect();
      const cases = {};
      for (const name of options.churns) {
        cases[name] = await measureChurn(name, { side, cluster, roles, fleet, mix });
      }
      reportFailures(side.name, fleet.failures);
      return cases;
    } finally {
      await fleet.close();
    }
  });
}

async function measureChurn(name, { side, cluster, roles, fleet, mix }) {
  const { agents, pace, warm, secs } = options;
  const churn = CHURNS[name](agents * SERVER_COUNT);
  const sources = fleet.sourcesAt(churn).map(({ rate, start }) => ({ rate: rate * pace, start }));
  report(`${side.name}, ${name}: warming up for ${warm} s, then measuring for ${secs} s`);
  const earlierFailureCount = fleet.failures.length;
  await runArrivals(sources, warm);
  fleet.counts.clear();
  let sentShare = 0;
  const profiled = { numbers: [roles.follower, roles.leader], pid: (one) => cluster.pid(one) };
  const shares = await withProfiles(profiled, side.profile, `follower-${name}`, () =>
    coreSharesDuring(cluster, async () => {
      sentShare = await runArrivals(sources, secs);
    }),
  );
  if ((await cluster.leader(roles.follower)) !== roles.leader) {
    fleet.failures.push('the leader has changed');
  }
  printCalls(fleet.counts, ratesAt(mix, churn).calls, agents * secs * pace);
  const [follower, leader] = [shares[roles.follower], shares[roles.leader]];
  const failureCount = fleet.failures.length - earlierFailureCount;
  const callCount = [...fleet.counts.values()].reduce((sum, count) => sum + count, 0);
  const isOverloaded = failureCount > callCount * FAILED_SHARE_MAX;
  const carriedCount = isOverloaded ? Number.NaN : agents * SERVER_COUNT * pace * sentShare;
  return {
    'follower %': follower.main,
    'leader %': leader.main,
    machines: machinesWithinBudget(carriedCount, follower.main, leader.main),
    'all threads: follower %': follower.all,
    'all threads: leader %': leader.all,
    'sent %': 100 * sentShare,
    ...fleet.answerCounts,
    failures: failureCount,
  };
}

/**
 * Each of the five servers carries its agents as the follower does, and one also has the leader's
 * work. Assumes that the load is proportional to the number of machines.
 */
function machinesWithinBudget(carriedCount, followerPercent, leaderPercent) {
  return (carriedCount * BUDGET_PERCENT) / (followerPercent + leaderPercent / SERVER_COUNT);
}

/** Shows how far the stand-ins' reads and long polls, which follow from changes, match the count. */
function printCalls(counts, countedRates, machineSeconds) {
  const kinds = new Set([...Object.keys(countedRates), ...counts.keys()]);
  const rates = [...kinds].map((kind) => {
    const sent = (counts.get(kind) ?? 0) / machineSeconds;
    return `${kind.padStart(28)}  ${sent.toFixed(3)}  ${(countedRates[kind] ?? 0).toFixed(3)}`;
  });
  report(['calls a second of a stand-in, and of a simulated agent:', ...rates].join('\n'));
}
