// An active and a standby Vault, which store their data and register through one mode of the balancer.
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '../../support/processes/agent-process.mjs';
import { guideFile } from '../peers/guide.mjs';
import { VaultServer } from '../peers/vault-server.mjs';
import { BALANCER, INSTANCE_PREFIX, PORTS } from './balanced-servers.mjs';

const LOOK_MS = 500;

export class VaultPair {
  #servers;
  #vaults;
  /** The folder of this pair's keys. */
  #path;
  #rootToken;
  #term;
  #lookCount = 0;
  #faults = [];
  #looking;
  #isStopped = false;

  /** @param firstNumber - the last part of the active Vault's address. The standby has the next. */
  constructor(servers, mode, firstNumber) {
    this.mode = mode;
    this.#servers = servers;
    this.#path = `vault/${mode}/`;
    this.#vaults = [0, 1].map((at) => new VaultServer(`${INSTANCE_PREFIX}${firstNumber + at}`));
  }

  /** @param test - the argument that `programTest` passes. */
  async start(test, token) {
    const settings = guideFile('vault-konsul.hcl', {
      '127.0.0.1:8501': `${BALANCER}:${PORTS[this.mode]}`,
      '/etc/konsul/ca.pem': this.#servers.access.caFile,
      'storage "consul" {': `storage "consul" {\n  path = "${this.#path}"`,
      TOKEN: token,
    });
    const [active, standby] = this.#vaults;
    await Promise.all(this.#vaults.map((vault) => vault.start(test, settings)));
    const body = { secret_shares: 1, secret_threshold: 1 };
    const { keys, root_token } = await active.call('PUT', 'sys/init', { body });
    this.#rootToken = root_token;
    await active.unseal(keys[0]);
    await active.untilActive();
    await standby.unseal(keys[0]);
    await eventually('both Vaults are served', () => this.#checkServed());
    this.#term = await this.#readTerm();
  }

  /** The name of the server that has created the session of the active Vault. */
  get sessionNode() {
    return this.#term.node;
  }

  /** Checks twice a second that the first Vault is active, and that both are served. */
  watch() {
    this.#looking = (async () => {
      for (; !this.#isStopped; await delay(LOOK_MS)) {
        this.#lookCount += 1;
        await Promise.all([this.#vaults[0].call('GET', 'sys/health'), this.#checkServed()]).catch(
          ({ message }) => this.#faults.push(`${new Date().toISOString()} ${message}`),
        );
      }
    })();
  }

  /** Ends the watch and both Vaults. @returns a `summary`, and a list of `faults`. */
  async stop() {
    this.#isStopped = true;
    await this.#looking;
    const summary = `Vault is inactive or unserved in ${this.#faults.length} of ${this.#lookCount} samples`;
    await this.#checkSameTerm().catch(({ message }) => this.#faults.push(message));
    await Promise.all(this.#vaults.map((vault) => vault.kill()));
    return { mode: this.mode, summary, faults: this.#faults };
  }

  async #checkSameTerm() {
    assert.deepEqual(await this.#readTerm(), this.#term);
    const write = { token: this.#rootToken, body: { value: 'written' } };
    await this.#vaults[0].call('PUT', 'cubbyhole/last', write);
  }

  /** Each of these values changes if the active Vault loses its lock, however briefly. */
  async #readTerm() {
    const [server] = this.#servers.living;
    const [{ Session, LockIndex }] = await server.get(`/v1/kv/${this.#path}core/lock`);
    const [session] = await server.get(`/v1/session/info/${Session}`);
    const { active_time } = await this.#vaults[0].call('GET', 'sys/leader');
    return { id: Session, node: session.Node, lockIndex: LockIndex, activeSince: active_time };
  }

  async #checkServed() {
    const check = async (server) => {
      const entries = await server.get('/v1/health/service/vault?passing&stale').catch((error) => {
        if (this.#servers.living.includes(server)) throw error;
      });
      if (entries === undefined) return;
      for (const { host } of this.#vaults) {
        const isServed = entries.some(({ Service }) => Service.Address === host);
        assert(isServed, `${server.name} does not serve the Vault at ${host}`);
      }
    };
    await Promise.all(this.#servers.living.map(check));
  }
}
