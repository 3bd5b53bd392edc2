// Three servers at the default settings, whose timeouts have backed off. The leader's link is slow, or
// the leader pauses again and again:
//   npm run e2e -- slow-leader [--only link,pauses,mixed] [--from COMMIT] [--with COMMIT]
// In the part `mixed`, some servers run the release of --from. With --with, the others run that commit.
// Needs python3. Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { eventually } from '../support/processes/agent-process.mjs';
import { builtRelease, LAST_RELEASE } from '../support/processes/build-release.mjs';
import { ip, isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { hasWideLinks, startWideLinks } from '../support/processes/wide-links.mjs';
import { pause, runServers, secondsSince } from './slow-machines/servers.mjs';

const ROUND_TRIP_MS = 600;
const RESUME_S = 15;
const EXPIRY_S = 40;
/** Each server has a region of its own. This program has the last one, and no delay to any server. */
const REGIONS = [0, 1, 2, 3];
const OWN_REGION = 3;

const text = { type: 'string' };
const options = { only: text, with: text, from: { ...text, default: LAST_RELEASE } };
const { values } = parseArgs({ options, strict: false });
const names = values.only?.split(',') ?? ['link', 'pauses', 'mixed'];
const present = values.with && (await builtRelease(values.with, console.log));
const older = names.includes('mixed') && (await builtRelease(values.from, console.log));

/** The round trips between the regions, if the server of region `slow` is far from the others. */
function roundTrips(slow) {
  const isSlow = (pair) => pair.includes(slow) && !pair.includes(OWN_REGION);
  return REGIONS.map((from) => REGIONS.map((to) => (isSlow([from, to]) ? ROUND_TRIP_MS : 0)));
}

/**
 * Writes a new key five times a second, at the given servers in turn.
 *
 * @returns a function that stops this, and resolves with the outcomes of all writes.
 */
function startWrites(servers) {
  const writes = [];
  const write = async (server) => {
    const [key, startMs] = [`load/${randomUUID()}`, performance.now()];
    const isDone = await server.put(`/v1/kv/${key}`, 'x').then(Boolean, () => false);
    return { key, isDone, startMs, endMs: performance.now() };
  };
  const timer = setInterval(() => writes.push(write(servers[writes.length % servers.length])), 200);
  return () => {
    clearInterval(timer);
    return Promise.all(writes);
  };
}

const termIn = (self) => Number(self.Stats.raft.term);

/** The faults of one datacenter, each under writes at the followers. */
class Datacenter {
  #servers;
  #links;
  #keys = [];

  constructor(servers, links) {
    this.#servers = servers;
    this.#links = links;
  }

  /** Pauses the leader until the timeouts of all servers have backed off. */
  async backOff() {
    const isBackedOff = async ({ logPath }) =>
      (await readFile(logPath, 'utf8')).includes('electionTimeoutMs=');
    await eventually('all servers back off', async () => {
      const states = await Promise.all(this.#servers.all.map(isBackedOff));
      if (!states.includes(false)) return;
      await pause(await this.#servers.leader(), 700, 2000);
      assert.fail(`backed off: ${states}`);
    });
  }

  async moveLeaderTo(server) {
    const { NodeID } = (await server.get('/v1/agent/self')).Config;
    await eventually(`${server.name} leads`, async () => {
      if ((await this.#servers.leader()) === server) return;
      await server.post(`/v1/operator/raft/transfer-leader?id=${NodeID}`);
      assert.equal((await this.#servers.leader()).name, server.name);
    });
  }

  /** Runs `fault` with the leader and the followers. @returns its figures and those of the writes. */
  async #underWrites(fault) {
    const leader = await this.#servers.leader();
    const followers = this.#servers.all.filter((one) => one !== leader);
    const firstTerm = await followers[0].get('/v1/agent/self').then(termIn);
    const stopWrites = startWrites(followers);
    const startMs = performance.now();
    const figures = await fault(leader, followers).finally(stopWrites);
    const writes = await stopWrites();
    this.#keys.push(...writes.filter(({ isDone }) => isDone).map(({ key }) => key));
    const delayedUntilMs = writes
      .filter((write) => !write.isDone || write.endMs - write.startMs >= ROUND_TRIP_MS)
      .map(({ endMs }) => endMs);
    return {
      ...figures,
      elections: (await followers[0].get('/v1/agent/self').then(termIn)) - firstTerm,
      writes: writes.length,
      failedWrites: writes.filter(({ isDone }) => !isDone).length,
      // From then on no write has failed, or has taken as long as the slow round trip.
      resumedS: Math.round(Math.max(startMs, ...delayedUntilMs) - startMs) / 1000,
    };
  }

  /** The link stays slow until each write has its answer. */
  slowLink() {
    return this.#underWrites(async (leader) => {
      this.#links.setRoundTrips(roundTrips(this.#servers.all.indexOf(leader)));
      await delay((RESUME_S + 5) * 1000);
    }).finally(() => this.#links.setRoundTrips(roundTrips()));
  }

  /** Pauses the leader every ten seconds, while one session is renewed and another is not. */
  pauses() {
    return this.#underWrites(async (leader, [follower]) => {
      const create = async () => {
        const body = { TTL: '10s', Checks: [], NodeChecks: [] };
        return JSON.parse(await follower.put('/v1/session/create', body)).ID;
      };
      const exists = async (id) => (await follower.get(`/v1/session/info/${id}?stale`)).length > 0;
      const [dead, living] = [await create(), await create()];
      const startMs = performance.now();
      await eventually('the follower has the sessions', async () => assert(await exists(living)));
      let expiryS = null;
      for (let second = 0; secondsSince(startMs) < EXPIRY_S; second += 1) {
        if (second % 5 === 0) follower.put(`/v1/session/renew/${living}`).catch(() => undefined);
        if (!(await exists(dead))) expiryS ??= secondsSince(startMs);
        await (second % 10 === 0 ? pause(leader, 700, 300) : delay(1000));
      }
      return { expiryS, isRenewedKept: await exists(living) };
    });
  }

  /** Waits until the state of each server has each acknowledged write. */
  async requireWrites() {
    for (const server of this.#servers.all) {
      await eventually(`${server.name} takes a write`, () => server.put('/v1/kv/load/last', 'x'));
      const check = async () => {
        const held = new Set(await server.get('/v1/kv/load/?keys&stale'));
        assert.deepEqual(
          this.#keys.filter((key) => !held.has(key)),
          [],
        );
      };
      await eventually(`${server.name} has each acknowledged write`, check, 15_000);
    }
    console.log(`each server has all ${this.#keys.length} acknowledged writes`);
  }
}

/** Runs `work` in a fresh datacenter, whose first `olderCount` servers run the older release. */
function withDatacenter(links, olderCount, work) {
  const specs = links.regions.slice(0, OWN_REGION).map(({ hosts: [host], entry }, at) => ({
    host,
    entry,
    checkout: at < olderCount ? older : present,
  }));
  return runServers(specs, async (servers) => {
    const datacenter = new Datacenter(servers, links);
    await datacenter.backOff();
    await work(datacenter, servers.all);
    await datacenter.requireWrites();
  });
}

function report(name, figures, holds) {
  console.log(`${holds ? '' : 'DOES NOT HOLD: '}${name} ${JSON.stringify(figures)}`);
  if (!holds) process.exitCode = 1;
}

const haveResumed = ({ resumedS, elections }) => resumedS <= RESUME_S && elections > 0;
// After an election, the pauses would hit a follower, and prove nothing.
const haveExpired = ({ expiryS, isRenewedKept, elections }) =>
  expiryS !== null && isRenewedKept && elections === 0;

const PARTS = {
  link: (links) =>
    withDatacenter(links, 0, async (datacenter) => {
      const figures = await datacenter.slowLink();
      report('link', figures, haveResumed(figures));
    }),

  pauses: (links) =>
    withDatacenter(links, 0, async (datacenter) => {
      const figures = await datacenter.pauses();
      report('pauses', figures, haveExpired(figures));
    }),

  async mixed(links) {
    for (const olderCount of [1, 2])
      await withDatacenter(links, olderCount, async (datacenter, [olderOne, , presentOne]) => {
        for (const leader of [olderOne, presentOne]) {
          const isOlder = leader === olderOne;
          const name = `${olderCount} older, ${isOlder ? 'older' : 'present'} leader`;
          await datacenter.moveLeaderTo(leader);
          const link = await datacenter.slowLink();
          report(`${name}: link`, link, haveResumed(link));
          await datacenter.moveLeaderTo(leader);
          const pauses = await datacenter.pauses();
          report(`${name}: pauses`, pauses, haveExpired(pauses));
        }
      });
  },
};

if (isInOwnNetwork() && hasWideLinks()) {
  ip('link set lo up');
  const links = await startWideLinks(roundTrips(), 1, OWN_REGION);
  for (const name of names)
    await PARTS[name](links).catch((error) => report(name, { error: error.message }, false));
  // The router and the holders of the networks end with this process.
  process.exit();
}
