// Three members, each on a machine of its own, which find each other by a name in their hosts file.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { closeSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import {
  endProgram,
  eventually,
  startCommand,
} from '../../test-support/processes/agent-process.mjs';
import { PodNetwork } from '../kubernetes/pod-network.mjs';
import { PROGRAM } from './ledgers.mjs';

const NAME = 'ledger.internal';
const WITH_HOSTS = ['unshare', '--mount', 'sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"'];
export const SLOTS = [0, 1, 2];

export const newSecret = () => randomBytes(32).toString('hex');

export class Deployment {
  /** For the members that start from here on. */
  secrets = [newSecret()];
  #machines = [];
  #children = [];
  #network;
  #directory;
  #ledgers;
  #hostsPath;

  constructor({ directory, ledgers }, ipVersion) {
    this.#network = new PodNetwork(ipVersion);
    this.#directory = directory;
    this.#ledgers = ledgers;
    this.#hostsPath = join(directory, 'hosts');
    writeFileSync(this.#hostsPath, '');
  }

  get pids() {
    return this.#children.map(({ pid }) => pid);
  }

  get leader() {
    return this.pids.indexOf(this.#ledgers.leaderPid());
  }

  async startAll() {
    for (const slot of SLOTS) await this.move(slot);
    for (const slot of SLOTS) this.#spawn(slot);
    await this.#ledgers.working(this.pids);
  }

  /** Starts a member, and waits until it is ready. */
  async start(slot) {
    this.#spawn(slot);
    await this.#ledgers.noted([this.pids[slot]], 'ready');
  }

  kill(slot) {
    return endProgram(this.#children[slot], 'SIGKILL');
  }

  async close(slot) {
    const child = this.#children[slot];
    await endProgram(child);
    assert.equal(child.exitCode ?? child.signalCode, 0, 'a member must end by itself after close');
  }

  loseDisk(slot) {
    rmSync(join(this.#directory, `data-${slot}`), { recursive: true });
  }

  /** Gives the slot a machine with a new address. The old address then drops all packets. */
  async move(slot) {
    this.#machines[slot]?.remove();
    const machine = await this.#network.addPod();
    this.#machines[slot] = machine;
    // Node lists the addresses of a link only when the kernel has marked it as up, a moment later.
    const [command, ...words] = [...machine.entry, 'ip', 'link', 'show', 'eth0'];
    await eventually('the link is up', () =>
      assert.ok(spawnSync(command, words).stdout.includes('state UP')),
    );
    // The file never shrinks, so it is overwritten in place, and no reader finds it empty.
    const file = openSync(this.#hostsPath, 'r+');
    writeSync(file, this.#machines.map(({ address }) => `${address} ${NAME}\n`).join(''));
    closeSync(file);
  }

  /** Replaces each member in turn, as soon as the one before is ready. */
  async roll(between = () => undefined) {
    for (const slot of SLOTS) {
      await this.close(slot);
      await between(slot);
      await this.start(slot);
    }
  }

  /** Checks the ledgers, and closes all members at once. @returns the figures. */
  async finish() {
    await this.#ledgers.working(this.pids);
    const figures = await this.#ledgers.check(this.pids);
    await Promise.all(SLOTS.map((slot) => this.close(slot)));
    return figures;
  }

  #spawn(slot) {
    const env = {
      PATH: process.env.PATH,
      // Let a name in the hosts file have several addresses.
      RESOLV_MULTI: 'on',
      PEERS: NAME,
      SECRETS: this.secrets.join(),
      DATA: join(this.#directory, `data-${slot}`),
      LEDGERS: this.#ledgers.folder,
    };
    const entry = [...this.#machines[slot].entry, ...WITH_HOSTS, this.#hostsPath];
    const logPath = join(this.#directory, `member-${slot}.log`);
    this.#children[slot] = startCommand([...entry, process.execPath, PROGRAM], logPath, { env });
  }
}
