// Writes global data from both sides of a closed federation of this checkout and the last release:
//   npm run e2e -- mixed-federation [--from COMMIT]
// Ends with 1 when a check fails.
import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { eventually, ownCheckout } from '../support/processes/agent-process.mjs';
import { builtRelease, LAST_RELEASE } from '../support/processes/build-release.mjs';
import { Fleet } from '../support/processes/closed-federation.mjs';
import { openLoopback } from '../support/processes/firewall.mjs';
import { isInOwnNetwork } from '../support/processes/separate-network.mjs';
import { GlobalLoad } from './releases/global-load.mjs';

const FEDERATION = 'operator/federation';
/** The number of writes of each kind that each datacenter must get acknowledged in each step. */
const WRITES_PER_STEP = 5;
const WAIT_MS_MAX = 60_000;

const options = { from: { type: 'string', default: LAST_RELEASE } };
const { from } = parseArgs({ options, strict: false }).values;
const startedAtMs = performance.now();
const log = (line) => {
  console.log(`${((performance.now() - startedAtMs) / 1000).toFixed(0).padStart(4)} s  ${line}`);
};

/** Two datacenters of one server each, with access control and TLS. */
class Pair {
  constructor(fleet, release) {
    this.fleet = fleet;
    this.release = release;
    const [dc1, dc2] = [1, 2].map((number) => fleet.datacenter(number));
    const retry_join_wan = [dc1, dc2].map((datacenter) => datacenter.hostOf(1));
    [this.own, this.old] = [dc1, dc2].map((datacenter) => {
      const config = { bootstrap_expect: 1, retry_join_wan, retry_interval_wan: '1s' };
      const agent = datacenter.newAgent('server', 1, config);
      return Object.assign(fleet.callerAt(agent), { name: datacenter.name });
    });
  }

  /** Starts dc1 with the program of a checkout, and dc2 with the release. dc1 is the primary. */
  async found(checkout) {
    const { own, old } = this;
    await Promise.all([own.agent.start(checkout), old.agent.start(this.release)]);
    await this.#until('dc1 founds the federation', () => own.ok(`PUT ${FEDERATION}/found`), own);
    await this.#until('dc2 joins it', () => old.ok(`PUT ${FEDERATION}/join?name=dc1`), old);
    await this.settles(own);
  }

  async #until(what, act, side) {
    const isMember = async () => {
      await act().catch(() => undefined);
      assert.equal((await side.get(FEDERATION)).Primary, 'dc1');
    };
    await eventually(what, isMember, WAIT_MS_MAX);
  }

  async restartOwn(checkout) {
    const { Primary } = await this.own.get(FEDERATION);
    await this.own.agent.stop();
    await this.own.agent.start(checkout);
    await this.settles(Primary === 'dc1' ? this.own : this.old);
  }

  async switchTo(next) {
    const present = next === this.own ? this.old : this.own;
    const { Epoch } = await present.get(FEDERATION);
    await present.ok(`PUT ${FEDERATION}/switch?name=${next.name}&epoch=${Epoch}`);
    await this.settles(next);
  }

  async settles(primary) {
    const isSettled = async () => {
      for (const side of [this.own, this.old]) {
        const { Primary, State } = await side.get(FEDERATION);
        assert.deepEqual([Primary, State], [primary.name, side === primary ? 'open' : 'level']);
      }
    };
    await eventually(`${primary.name} is the primary`, isSettled, WAIT_MS_MAX);
  }
}

/** Runs the steps of a story under load, and checks both copies at its end. */
async function play(release, { founder, steps }) {
  const directory = await mkdtemp(join(tmpdir(), 'konsul-mixed-'));
  const fleet = new Fleet(directory, { noteAnswer() {}, noteCommand() {} });
  let load;
  try {
    await fleet.secure();
    const pair = new Pair(fleet, release);
    await pair.found(founder);
    load = new GlobalLoad([pair.own, pair.old]);
    for (const [title, step] of Object.entries(steps)) {
      await step(pair);
      await load.advances(WRITES_PER_STEP, WAIT_MS_MAX);
      log(title);
    }
    await load.stop();
    for (const side of [pair.own, pair.old]) {
      await eventually(`${side.name} has every write`, () => load.check(side), WAIT_MS_MAX);
      assert.deepEqual(await side.get(`${FEDERATION}/set-aside`), []);
      assert(!side.agent.hasFailed, `${side.name} ended by itself`);
    }
    log(`nothing is lost: ${load.summary}`);
  } catch (error) {
    console.log(`FAILED: ${error.message.slice(0, 2500)}\n${load?.summary ?? ''}`);
    console.log(`logs are in ${directory}`);
    process.exit(1);
  }
  await fleet.stop();
  await rm(directory, { recursive: true });
}

// Build the release before entering the isolated network, since the build may need downloads.
const release = await builtRelease(from, log);
if (isInOwnNetwork()) {
  openLoopback();
  await play(release, {
    founder: release,
    steps: {
      'an upgraded primary': (pair) => pair.restartOwn(ownCheckout),
      [`a primary of ${from}`]: (pair) => pair.switchTo(pair.old),
      'the upgraded primary again': (pair) => pair.switchTo(pair.own),
      [`it goes back to ${from}`]: (pair) => pair.restartOwn(release),
      'it is upgraded again': (pair) => pair.restartOwn(ownCheckout),
    },
  });
  await play(release, {
    founder: ownCheckout,
    steps: {
      [`a new federation that ${from} has joined`]: () => undefined,
      [`its primary of ${from}`]: (pair) => pair.switchTo(pair.old),
      'its first primary again': (pair) => pair.switchTo(pair.own),
    },
  });
}
