// An operator with the directory of docs/guides/install-a-federation.md, and the machines of its inventory.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { basename } from 'node:path';
import { ROOT } from '../deploy/containers.mjs';
import { run } from '../publish/programs.mjs';

const GUIDE = fs.readFileSync(`${ROOT}docs/guides/install-a-federation.md`, 'utf8');
const HOST = /^ +(\S+): \{ ansible_host: (\S+), konsul_role: (\w+) \}$/gm;

/** The code blocks of one kind in a section of the guide, each with the text before it. */
export function blocksOf(heading, kind) {
  const section = GUIDE.split(/^## /m).find((part) => part.startsWith(`${heading}\n`));
  return [...section.matchAll(/(.*?)```(\w+)\n(.*?)```/gs)]
    .filter((match) => match[2] === kind)
    .map(([, before, , code]) => ({ before, code, lines: code.trim().split('\n') }));
}

export class Operator {
  /** The machines by name. Each also has its `role`. */
  machines = {};
  /** All that the playbook has printed. */
  printed = '';
  /** The bootstrap token, once `secure init` has printed it. */
  token;
  #boot;
  #variables;

  /** @param programs - the folders with `konsul` and `ansible-playbook`. */
  constructor({ work, key, boot }, programs) {
    this.directory = fs.mkdtempSync(`${work}/operator-`);
    this.#boot = boot;
    this.#variables = {
      PATH: [...programs, process.env.PATH].join(':'),
      LC_ALL: 'C.UTF-8',
      ANSIBLE_HOME: '/run/ansible',
      // In the home directory, runs would share SSH connections, and so reach each other's machines.
      ANSIBLE_SSH_CONTROL_PATH_DIR: '/run/ansible/cp',
      ANSIBLE_PRIVATE_KEY_FILE: key,
      ANSIBLE_HOST_KEY_CHECKING: 'false',
      ANSIBLE_SSH_COMMON_ARGS: '-F/dev/null -oUserKnownHostsFile=/dev/null',
    };
  }

  /** Types a command in the directory. @returns its output. */
  async type(line) {
    const command = line.replace('/path/to/konsul/', ROOT);
    const shell = ['sh', '-c', `exec ${command} 2>&1 </dev/null`];
    const output = await run(shell, this.directory, this.#variables);
    if (line.startsWith('ansible-playbook')) this.printed += output;
    this.token ??= /CONSUL_HTTP_TOKEN=([\w-]+)/.exec(output)?.[1];
    return output;
  }

  play(flags = '') {
    return this.type(`ansible-playbook konsul.yaml ${flags}`);
  }

  /** Runs the playbook, which must fail, and must neither restart an agent nor replace a package. */
  async assertRefused(message) {
    const before = [await this.starts(), await this.versions()];
    await assert.rejects(this.play(), message);
    assert.deepEqual([await this.starts(), await this.versions()], before);
  }

  /** Runs commands on a machine, with the bootstrap token. */
  typeAt(name, commands) {
    return this.machines[name].type(`export CONSUL_HTTP_TOKEN=${this.token}; ${commands}`);
  }

  read(name) {
    return fs.readFileSync(`${this.directory}/${name}`, 'utf8');
  }

  editInventory(change) {
    fs.writeFileSync(`${this.directory}/inventory.yaml`, change(this.read('inventory.yaml')));
  }

  usePackage(path) {
    fs.copyFileSync(path, `${this.directory}/${basename(path)}`);
    this.editInventory((text) => text.replace(/(?<=konsul_package: ).+/, basename(path)));
  }

  /** Boots the machines of the inventory that do not run yet. */
  async bootMachines() {
    const hosts = [...this.read('inventory.yaml').matchAll(HOST)];
    for (const [, name, address, role] of hosts) {
      this.machines[name] ??= Object.assign(await this.#boot(name, address), { role });
    }
  }

  /** @returns the output of commands on each machine, by its name. */
  async askAll(commands) {
    const ask = async (machine) => [machine.name, (await machine.type(commands)).trim()];
    return Object.fromEntries(await Promise.all(Object.values(this.machines).map(ask)));
  }

  /** When each agent has started, in microseconds of a clock that the machines share. */
  starts() {
    return this.askAll('systemctl show --value -p ExecMainStartTimestampMonotonic konsul');
  }

  /** The version of each machine's package. */
  versions() {
    return this.askAll('dpkg-query --show konsul | cut -f 2');
  }

  /** Neither the playbook's output nor a machine's journal may have a secret of the security files. */
  async assertNoSecretIsShown() {
    const shown = this.printed + Object.values(await this.askAll('journalctl --output=cat')).join();
    const names = fs.globSync('konsul-*-server.json', { cwd: this.directory });
    const secrets = names
      .flatMap((name) => Object.entries(JSON.parse(this.read(name))))
      .filter(([field]) => /(key|token|secret)$/.test(field));
    assert(secrets.length > names.length);
    for (const [field, value] of secrets) {
      // The first lines of all private keys are alike.
      assert(!shown.includes(value.split('\n')[2] ?? value), `${field} is shown`);
    }
  }
}
