// A server of the chart is cut off from the other servers, but not from a service that has a
// connection to it through the Service `konsul-api`.
import assert from 'node:assert/strict';
import { Agent, request } from 'node:https';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '../../support/processes/agent-process.mjs';
import { cutOff } from './pod-network.mjs';

const SERVICE = 'konsul-api';
const TTL_MS = 10_000;
/** An instance without heartbeats expires after two TTLs and a second. */
const CUT_MS = 3 * TTL_MS;
const LOOK_MS = 500;

/**
 * A client with one lasting connection. Like kube-proxy, it chooses a pod only for a new connection, and
 * it is unlucky: it chooses the `preferred` one whenever the Service has it.
 */
class Caller {
  /** The pod that the connection leads to. */
  pod;
  #release;
  #preferred;
  #agent = new Agent({ keepAlive: true, maxSockets: 1 });

  constructor(release, preferred) {
    this.#release = release;
    this.#preferred = preferred;
  }

  /** @returns the status of the answer. */
  async put(path, body) {
    const pods = await this.#release.endpointsOf(SERVICE);
    const lookup = (_name, _options, found) => {
      this.pod = pods.includes(this.#preferred) ? this.#preferred : pods[0];
      found(null, [{ address: this.pod.address, family: 4 }]);
    };
    const options = {
      ...(await this.#release.requestOptions()),
      method: 'PUT',
      host: SERVICE,
      path: `/v1/agent/${path}`,
      agent: this.#agent,
      lookup,
      signal: AbortSignal.timeout(CUT_MS),
    };
    const response = await new Promise((resolve, reject) => {
      request(options, resolve).on('error', reject).end(JSON.stringify(body));
    });
    await text(response);
    return response.statusCode;
  }
}

/** @param address - an address in `agentless.callers`. @returns a line with the figures. */
export async function checkCutOffServer(release, address) {
  const servers = await release.endpointsOf(SERVICE);
  const leaderAddress = await release.json('status/leader');
  const follower = servers.find((pod) => !leaderAddress.startsWith(`${pod.address}:`));
  const others = servers.filter((pod) => pod !== follower);
  const untilEndpoints = (pods, disruptionCount) =>
    eventually(`${SERVICE} has ${pods.length} servers`, async () => {
      assert.deepEqual(await release.endpointsOf(SERVICE), pods);
      assert.equal(await release.allowedDisruptions(), disruptionCount);
    });
  const caller = new Caller(release, follower);
  const Check = { TTL: `${TTL_MS}ms`, Status: 'passing' };
  const instance = { Name: 'cart', Address: address, Check };
  assert.equal(await caller.put('service/register', instance), 200);
  assert.equal(caller.pod, follower);

  const mend = cutOff(follower, others);
  const cutAtMs = performance.now();
  const cutMs = () => performance.now() - cutAtMs;
  const beat = async () => {
    let movedMs;
    for (; cutMs() < CUT_MS; await delay(TTL_MS / 3)) {
      if ((await caller.put('check/pass/service:cart')) === 200) movedMs ??= cutMs();
    }
    return movedMs;
  };
  const watch = async () => {
    for (; cutMs() < CUT_MS; await delay(LOOK_MS)) {
      const answer = await release.jsonAt(others[0], 'health/service/cart?passing');
      assert.equal(
        answer.length,
        1,
        `the instance is unserved ${Math.round(cutMs())} ms after the cut`,
      );
    }
  };
  const [removedMs, movedMs] = await Promise.all([
    untilEndpoints(others, 0).then(cutMs),
    beat(),
    watch(),
  ]);
  assert(others.includes(caller.pod), 'the caller has stayed with the server that is cut off');
  mend();
  await untilEndpoints(servers, 1);
  const [removed, moved] = [removedMs, movedMs].map((ms) => (ms / 1000).toFixed(1));
  return `out of the Service after ${removed} s, the next heartbeat passes after ${moved} s`;
}
