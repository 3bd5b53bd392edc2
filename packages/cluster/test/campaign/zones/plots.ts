import { pick, randomBelow, shuffle } from '@konsul/runtime/internal';
import { NOTICE_MS } from './checks.js';

const RELAY_MS = 12_000;

/** Hits the zone or region of the leader, or the one with most votes. */
const lose = (kind) => async (parts) => {
  const { sim, sites, checks, rng } = parts;
  const { leader, voters } = sites.group();
  const voteCount = (names) => names.filter((name) => voters.includes(name)).length;
  const [lost] = [...pick(rng, [[leader], []]), ...shuffle(rng, voters)]
    .map((name) => sites.around(kind, name))
    .sort((a, b) => voteCount(b) - voteCount(a));
  const homes = sim.names.filter((name) => sites.rankOf(name) < Infinity);
  const domainCount = new Set(homes.map((name) => sites.around(kind, name)[0])).size;
  const rest = sim.names.filter((name) => !lost.includes(name));
  const end = sites[pick(rng, ['crash', 'isolate'])](lost);
  if (domainCount >= 3) await checks.write(`the loss of a ${kind} stops the store`, rest);
  await sim.sleep(NOTICE_MS + randomBelow(rng, 8_000));
  end();
};

/** Cuts the leader from one member or from its region, or two followers from each other. */
async function cutLink({ sim, sites, checks, rng }) {
  const { leader } = sites.group();
  const kind = sites.placeOf(leader).region ? pick(rng, ['member', 'region']) : 'member';
  const near = sites.around(kind, pick(rng, [leader, leader, pick(rng, sim.names)]));
  const others = sim.names.filter((name) => !near.includes(name));
  const [some, far] = shuffle(rng, [near, sites.around(kind, pick(rng, others))]);
  const end = sites.cut(some, far, randomBelow(rng, 4) === 0);
  await checks.write('a cut link stops writes', sim.names, RELAY_MS);
  await checks.bestReach();
  // A leader gives away the vote of a voter that it has not heard for 30 s.
  await sim.sleep(pick(rng, [NOTICE_MS, NOTICE_MS, 30_000]));
  end();
}

/** A spare reaches only other spares. */
async function cutFromVoters({ sim, sites, checks, rng }) {
  const { voters } = sites.group();
  const spares = sim.names.filter((name) => !voters.includes(name));
  const end = sites.cut([pick(rng, spares)], voters);
  await checks.bestReach();
  end();
}

/** The link that flaps is one and the same, or always one of the present leader. */
async function flapLink({ sim, sites, rng }) {
  const followsLeader = pick(rng, [false, true]);
  let ends = [];
  for (const endMs = sim.nowMs() + 70_000; sim.nowMs() < endMs;) {
    const { leader = ends[0] } = sites.group() ?? {};
    const others = sim.names.filter((name) => name !== leader);
    if (ends.length === 0 || followsLeader) ends = [leader, pick(rng, others)];
    const end = sites.cut([ends[0]], [ends[1]]);
    await sim.sleep(2_000 + randomBelow(rng, 10_000));
    end();
    await sim.sleep(2_000 + randomBelow(rng, 6_000));
  }
}

/** No voter reaches a member that computes, so there is no better leader, not even while it wakes. */
async function blockMember({ sim, sites, checks, rng, report }) {
  const { leader } = sites.group();
  const name = pick(rng, sim.names);
  const end = sites.block(name);
  await checks.write('a blocked member stops the store', sites.awake());
  await sim.sleep(pick(rng, [randomBelow(rng, 8_000), 60_000]));
  end();
  await sim.sleep(NOTICE_MS);
  if (name !== leader && sites.group()?.leader !== leader)
    report('a blocked follower moves the leader', name);
}

async function roll({ sim, sites, checks, rng }, changes = {}) {
  const how = pick(rng, ['restart', 'replace', 'surge']);
  for (const name of shuffle(rng, [...sim.names])) {
    const place = { ...sites.placeOf(name), ...changes };
    if (how === 'surge') {
      sites.add(place);
      await checks.ready();
    }
    await sites.close([name]);
    sim.options.cluster[name] = place;
    if (how === 'restart') sim.world.restart(name);
    else sim.remove(name);
    if (how === 'replace') sites.add(place);
    await checks.ready();
  }
}

const changeHome = (parts) =>
  roll(parts, { home: pick(parts.rng, ['us,eu,ap', 'ap,us,eu', 'us,eu', 'eu']) });

async function blueGreen({ sim, sites, checks }) {
  const blue = [...sim.names];
  for (const name of blue) sites.add(sites.placeOf(name));
  await checks.ready();
  await sites.close(blue);
  for (const name of blue) sim.remove(name);
}

const PLAIN = ['three without places', 'four without places'];

/**
 * The seeds take turns among these. A plot begins with the votes and the leader in their places, and ends
 * its faults. The long ones have few members, which keeps them cheap.
 */
export const PLOTS = [
  ['lost zone', lose('zone'), ['three zones']],
  ['cut link', cutLink, PLAIN],
  ['lost region', lose('region'), ['three regions', 'three homes', 'uneven homes', 'one home']],
  ['cut link', cutLink, ['three regions', 'uneven regions', 'uneven homes']],
  ['change of home', changeHome, ['uneven regions', 'uneven homes', 'one home']],
  ['lost zone', lose('zone'), ['two zones', 'uneven zones', 'five voters', 'one home']],
  ['flapping link', flapLink, [...PLAIN, 'uneven homes']],
  ['rolling deployment', roll, ['three zones', 'uneven zones', 'uneven homes']],
  ['cut link', cutLink, ['uneven zones', 'five voters']],
  ['blue/green deployment', blueGreen, ['three zones', 'uneven zones', 'uneven homes']],
  ['blocked member', blockMember, [...PLAIN, 'uneven zones', 'uneven homes']],
  ['cut from all voters', cutFromVoters, ['three zones', 'three regions']],
];
