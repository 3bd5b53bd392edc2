// The instances of the test, and their processes. The `fate` of each is `stays`, `leaves` or `dies`.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { endProgram, eventually, startCommand } from '../../support/processes/agent-process.mjs';
import { BALANCER, INSTANCE_PREFIX, PORTS, SERVICE } from './balanced-servers.mjs';
import { springCommand } from './spring.mjs';

const NODE_PROGRAM = fileURLToPath(new URL('node-program.mjs', import.meta.url));
const FATES = ['stays', 'leaves', 'dies'];
const NODE_KINDS = [
  { library: 'client', isProbed: false },
  { library: 'npm', isProbed: false },
  { library: 'npm', isProbed: true },
];
/** Each costs a JVM, so these are not all combinations. */
const SPRING_INSTANCES = [
  { mode: 'HTTP', isProbed: false, fate: 'stays' },
  { mode: 'HTTP', isProbed: true, fate: 'dies' },
  { mode: 'TCP', isProbed: true, fate: 'stays' },
  { mode: 'TCP', isProbed: false, fate: 'leaves' },
].map((instance) => ({ library: 'spring', ...instance }));
const START_MS_MAX = 300_000;
const END_MS_MAX = 60_000;

export class Applications {
  #directory;
  #access;
  #plan;
  #processes = [];

  /**
   * @param plan - `copyCount` of each kind on Node, their `ttlMs`, and the jar `spring`, if any.
   *   `fates` are those of the instances on Node, by default all.
   */
  constructor(directory, access, plan) {
    this.#directory = directory;
    this.#access = access;
    this.#plan = { fates: FATES, ...plan };
    const onNode = Object.keys(PORTS)
      .flatMap((mode) =>
        this.#plan.fates.flatMap((fate) => NODE_KINDS.map((kind) => ({ mode, fate, ...kind }))),
      )
      .flatMap((instance) => Array(plan.copyCount).fill(instance));
    this.instances = [...onNode, ...(plan.spring ? SPRING_INSTANCES : [])].map((one, at) => ({
      id: [one.library, one.isProbed ? 'probed' : 'ttl', one.mode, one.fate, at + 1].join('-'),
      address: `${INSTANCE_PREFIX}${at + 1}`,
      balancerPort: PORTS[one.mode],
      ...one,
    }));
  }

  /** Resolves when all have registered. The JVMs start first, since they take all CPU. */
  async start() {
    const { spring, ttlMs, fates } = this.#plan;
    const onJava = this.instances.filter(({ library }) => library === 'spring');
    await Promise.all(
      onJava.map((instance) => {
        const command = springCommand(spring, instance, this.#access);
        return this.#start(instance.id, instance.fate, command, /Started Orders/);
      }),
    );
    await Promise.all(
      fates.map((fate) => {
        const instances = this.instances.filter(
          (it) => it.fate === fate && it.library !== 'spring',
        );
        const given = { name: SERVICE, host: BALANCER, ttlMs, instances, ...this.#access };
        const command = [process.execPath, NODE_PROGRAM, JSON.stringify(given)];
        return this.#start(`node-${fate}`, fate, command, /^registered$/m);
      }),
    );
  }

  /** Ends the processes of one fate. */
  async end(fate) {
    const signal = fate === 'leaves' ? 'SIGTERM' : 'SIGKILL';
    const chosen = this.#processes.filter((one) => one.fate === fate);
    await Promise.all(chosen.map(({ child }) => endProgram(child, signal, END_MS_MAX)));
  }

  async kill() {
    await Promise.all(this.#processes.map(({ child }) => endProgram(child, 'SIGKILL')));
  }

  async #start(name, fate, command, readyLine) {
    const logPath = join(this.#directory, `${name}.log`);
    // Inherit no other variables: `CONSUL_HTTP_ADDR` and proxies would redirect the program.
    const child = startCommand(command, logPath, { env: { PATH: process.env.PATH } });
    this.#processes.push({ fate, child });
    const isSettled = () =>
      child.exitCode !== null || readyLine.test(readFileSync(logPath, 'utf8'));
    await eventually(`${name} registers`, () => assert.equal(isSettled(), true), START_MS_MAX);
    assert.equal(child.exitCode, null, `${name} has ended; see ${logPath}`);
  }
}
