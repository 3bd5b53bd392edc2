// Stands in for the scheduler, the kubelet and the cluster's DNS: binds pods, runs them, probes
// them, and reports their status. All decisions about evictions stay with Kubernetes.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { endProgram } from '../releases/agent-process.mjs';
import { createPodNetwork } from './pod-network.mjs';
import { startPodProcess } from './pod-process.mjs';

const POLL_MS = 250;

export class Kubelet {
  /** Names of pods that get no machine for now, as while a volume moves. */
  held = new Set();
  /** The pods that have an address, by name: their `address`, `subdomain` and `isReady`. */
  pods = new Map();
  #machine;
  #seen = new Set();
  #deleted = new Set();

  /** @param machine - `api`, `namespace`, the `node` for all pods, and a `directory` for files. */
  constructor(machine) {
    this.#machine = { ...machine, hostsPath: join(machine.directory, 'hosts') };
  }

  /** Runs the pods of the namespace until the process ends. Rejects if a pod fails. */
  run() {
    return new Promise((_, reject) => this.#watch(reject).catch(reject));
  }

  async #watch(onFailure) {
    const { api, namespace } = this.#machine;
    for (; ; await delay(POLL_MS)) {
      const { items } = await api.call('GET', `/api/v1/namespaces/${namespace}/pods`);
      for (const pod of items) {
        const { name, uid, deletionTimestamp } = pod.metadata;
        if (deletionTimestamp !== undefined) this.#deleted.add(uid);
        if (this.#seen.has(uid) || this.held.has(name)) continue;
        this.#seen.add(uid);
        this.#live(pod).catch(onFailure);
      }
    }
  }

  /** Takes a pod from its binding to its deletion. */
  async #live({ metadata: { name, uid } }) {
    const { api, namespace, node } = this.#machine;
    const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
    const binding = { metadata: { name }, target: { kind: 'Node', name: node } };
    await api.call('POST', `${path}/binding`, binding);
    const pod = await api.call('GET', path);
    const network = await createPodNetwork();
    const state = { address: network.address, subdomain: pod.spec.subdomain, isReady: false };
    this.pods.set(name, state);
    this.#publish();
    const child = await startPodProcess(pod, network, this.#machine);
    const [{ readinessProbe: probe, ports }] = pod.spec.containers;
    const { containerPort } = ports.find((port) => port.name === probe.httpGet.port);
    const url = `http://${network.address}:${containerPort}${probe.httpGet.path}`;
    await this.#report(path, state.address, false);
    for (let failureCount = 0, dueAtMs = 0; !this.#deleted.has(uid); await delay(POLL_MS)) {
      if (child.exitCode !== null) throw new Error(`${name} ended with ${child.exitCode}`);
      if (performance.now() < dueAtMs) continue;
      dueAtMs = performance.now() + probe.periodSeconds * 1000;
      failureCount = (await passes(url, probe)) ? 0 : failureCount + 1;
      const isReady = failureCount < (state.isReady ? probe.failureThreshold : 1);
      if (isReady !== state.isReady) await this.#report(path, state.address, isReady);
      state.isReady = isReady;
    }
    await endProgram(child);
    network.remove();
    this.pods.delete(name);
    this.#publish();
    await api.call('DELETE', `${path}?gracePeriodSeconds=0`);
  }

  #report(path, podIP, isReady) {
    const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False' }];
    const status = { phase: 'Running', podIP, conditions };
    const type = 'application/strategic-merge-patch+json';
    return this.#machine.api.call('PATCH', `${path}/status`, { status }, type);
  }

  /** Lets the name of a headless service resolve to its pods, ready or not. */
  #publish() {
    const named = [...this.pods.values()].filter(({ subdomain }) => subdomain !== undefined);
    const lines = named.map(({ address, subdomain }) => `${address} ${subdomain}\n`);
    writeFileSync(this.#machine.hostsPath, lines.join(''));
  }
}

async function passes(url, { timeoutSeconds }) {
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(timeoutSeconds * 1000) });
    await response.arrayBuffer();
    return response.ok;
  } catch {
    return false;
  }
}
