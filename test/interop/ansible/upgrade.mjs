// Upgrades a federation of the last release, whose areas were made by commands, under writes.
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { callApi, step } from '../peers/peer-test.mjs';
import { until } from '../serf-processes.mjs';
import { blocksOf } from './operator.mjs';

const SPOKES = ['east', 'west'];
const SETTINGS = 'client_addr = "0.0.0.0"\n';
const WRITE_PAUSE_MS = 100;
const DROP_IN = '/etc/systemd/system/konsul.service.d/fail.conf';

export async function checkUpgrade(operator, { released, next, version }, isFull) {
  await step('the last release runs', () => installRelease(operator, released));
  operator.usePackage(next);
  // The running agent has not read this file, and would not start with it.
  const open = 'tls { internal_rpc { verify_incoming = false } }\n';
  operator.machines['west-1'].write('/etc/konsul.d/open.hcl', open);
  if (isFull) {
    await step('a file that the new release refuses stops the run', () =>
      operator.assertRefused(/\[west-1\].*is not secured/),
    );
  }
  operator.machines['west-1'].write('/etc/konsul.d/konsul.env', 'KONSUL_INSECURE="true"\n');
  await letFirstServerLead(operator);
  const writers = [
    new Writer(operator, 'hub-web', 'local'),
    new Writer(operator, 'east-web', 'local'),
    new Writer(operator, 'west-web', 'global'),
  ];
  if (isFull) await step('a server that fails stops the run', () => failFirstServer(operator));
  await step('all agents are upgraded in order', () => upgrade(operator, version));
  await step('no acknowledged write is lost', async () => {
    await Promise.all(writers.map((writer) => writer.stop()));
    return (await Promise.all(writers.map((writer) => writer.check()))).join('; ');
  });
  await step('no secret is shown', () => operator.assertNoSecretIsShown());
}

async function installRelease(operator, deb) {
  const [[copy], [init]] = blocksOf('Install', 'sh').map(({ lines }) => lines);
  await operator.type(copy);
  operator.usePackage(deb);
  await operator.bootMachines();
  for (const machine of Object.values(operator.machines)) {
    machine.write('/etc/konsul.d/test.hcl', SETTINGS);
  }
  await operator.type(`dpkg-deb --extract ${deb} release`);
  await operator.type(`release/usr/bin/${init}`);
  await operator.play('--skip-tags areas');
  const create = 'konsul operator area create -peer-datacenter';
  for (const spoke of SPOKES) {
    await typeUntilOk(operator, 'hub-1', `${create}=${spoke} -relay-to='*'`);
    await typeUntilOk(operator, `${spoke}-1`, `${create}=hub -retry-join=10.0.0.11`);
  }
  for (const name of ['hub', ...SPOKES]) {
    await typeUntilOk(operator, `${name}-web`, `konsul kv put global/${name} linked`);
  }
}

/** The inventory's order would then restart the leader first. */
async function letFirstServerLead(operator) {
  const servers = Object.values((await autopilotState(operator)).Servers);
  const { ID, Status } = servers.find(({ Name }) => Name === 'hub-1');
  if (Status === 'leader') return;
  await operator.typeAt('hub-1', `konsul operator raft transfer-leader -id=${ID}`);
}

function typeUntilOk(operator, name, command) {
  const attempt = () => operator.typeAt(name, command).catch(() => delay(1000));
  return until(`${command} at ${name}`, attempt, 180_000);
}

async function autopilotState(operator) {
  return JSON.parse(await operator.typeAt('hub-1', 'konsul operator autopilot state -format=json'));
}

async function failFirstServer(operator) {
  const machine = operator.machines['hub-2'];
  const { 'hub-2': _, ...others } = await operator.starts();
  machine.write(DROP_IN, '[Service]\nExecStartPre=/bin/false\n');
  await assert.rejects(operator.play(), /\[hub-2\].*Unable to restart/);
  assert.partialDeepStrictEqual(await operator.starts(), others);
  await machine.type(`systemctl stop konsul; rm ${DROP_IN}; systemctl daemon-reload`);
}

async function upgrade(operator, version) {
  const output = await operator.play('--diff -vvv');
  const starts = await operator.starts();
  const order = Object.keys(starts).sort((one, other) => starts[one] - starts[other]);
  assert.deepEqual(order.slice(0, 5), ['hub-2', 'hub-3', 'hub-1', 'east-1', 'west-1']);
  assert.match(output, /^TASK \[Hand the leadership(?:(?!^TASK).)*^changed: \[hub-1\]/ms);

  const [, lastStart] = await timesOf(operator.machines['west-1']);
  for (const machine of Object.values(operator.machines)) {
    const members = await operator.typeAt(machine.name, 'konsul members');
    const own = new RegExp(`^${machine.name} +\\S+ +alive +${machine.role} +${version} `, 'm');
    assert.match(members, own);
    if (machine.role === 'server') assert((await timesOf(machine))[0] > lastStart, machine.name);
  }
  for (const name of ['hub-2', 'east-1', 'west-1']) {
    await operator.machines[name].type('konsul snapshot inspect /var/backups/konsul-before-*.snap');
  }
}

/** When a server's areas were written, and when its agent has started. */
async function timesOf(machine) {
  const output = await machine.type('stat -c %.3Y /etc/konsul.d/areas.hcl /run/konsul');
  return output.trim().split('\n').map(Number);
}

function call(operator, name, method, path, body) {
  const url = `http://${operator.machines[name].address}:8500/v1/${path}`;
  return callApi(method, url, { body, headers: { 'X-Consul-Token': operator.token } });
}

/** Writes one new key after another through a client agent. */
class Writer {
  #acknowledged = [];
  #failedCount = 0;
  #isStopped = false;
  #operator;
  #name;
  #prefix;
  #writing;

  constructor(operator, name, prefix) {
    this.#operator = operator;
    this.#name = name;
    this.#prefix = `${prefix}/written/`;
    this.#writing = this.#write();
  }

  async #write() {
    for (let count = 0; !this.#isStopped; count += 1) {
      const key = this.#prefix + count;
      await call(this.#operator, this.#name, 'PUT', `kv/${key}`, count).then(
        () => this.#acknowledged.push(key),
        () => (this.#failedCount += 1),
      );
      await delay(WRITE_PAUSE_MS);
    }
  }

  stop() {
    this.#isStopped = true;
    return this.#writing;
  }

  /** Global keys must also have reached another spoke. @returns the counts, as a line. */
  async check() {
    assert(this.#acknowledged.length > 0);
    const readers = this.#prefix.startsWith('global/') ? ['hub-web', 'east-web'] : [];
    for (const name of [this.#name, ...readers]) {
      await until(`the keys of ${this.#name} at ${name}`, async () => {
        const keys = new Set(await call(this.#operator, name, 'GET', `kv/${this.#prefix}?keys`));
        return this.#acknowledged.every((key) => keys.has(key));
      });
    }
    return `${this.#name} ${this.#acknowledged.length} kept, ${this.#failedCount} refused`;
  }
}
