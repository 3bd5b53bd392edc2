// A datacenter in a network of its own, in which the commands of a guide run with their default addresses.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { endProgram, ownCheckout, startCommand } from '../../support/processes/agent-process.mjs';
import { emptyNetwork, ip } from '../../support/processes/separate-network.mjs';
import { shellIn, typeUntilOk } from './guide.mjs';

class GuideSite {
  #directory;
  #server;

  constructor(number, directory, network, shell) {
    this.#directory = directory;
    this.name = `dc${number}`;
    this.network = network;
    this.shell = shell;
    this.serverHost = `10.0.${number}.1`;
    this.clientHost = `10.0.${number}.2`;
    /** The guide gives dc2 the address 203.0.113.7. */
    this.publicHost = `203.0.113.${5 + number}`;
  }

  set token(secret) {
    this.shell.env.CONSUL_HTTP_TOKEN = secret;
  }

  type(line) {
    return this.shell.type(line);
  }

  typeUntilOk(line) {
    return typeUntilOk(this.shell, line);
  }

  /** Starts a command that keeps running. */
  start(logName, line) {
    const log = join(this.#directory, `${this.name}-${logName}.log`);
    const options = { cwd: this.#directory, env: this.shell.env };
    return startCommand([...this.network.entry, 'bash', '-c', `exec ${line}`], log, options);
  }

  startAgent(node, flags, settings) {
    const name = `${this.name}-${node}`;
    writeFileSync(join(this.#directory, `${name}.hcl`), settings.join('\n'));
    const files = `-config-file=${name}.hcl -data-dir=${name}`;
    return this.start(
      node,
      `konsul agent -datacenter=${this.name} -node=${node} ${files} ${flags}`,
    );
  }

  /** Starts or restarts the only server, with these lines of configuration. */
  async startServer(node, settings) {
    if (this.#server !== undefined) await endProgram(this.#server);
    const flags = `-server -bootstrap-expect=1 -bind=${this.serverHost}`;
    this.#server = this.startAgent(node, flags, settings);
  }
}

/**
 * Creates dc1 and dc2, which end with this process.
 * @param {number} [onlyPort] - if set, a site answers the other's agents only from this TCP port.
 */
export async function createGuideSites(directory, onlyPort) {
  const sites = [];
  for (const number of [1, 2]) {
    const network = await emptyNetwork();
    const shell = await shellIn(directory, ownCheckout, network.entry);
    sites.push(new GuideSite(number, directory, network, shell));
  }
  const [one, two] = sites;
  ip(`link add wide type veth peer name wide netns ${two.network.id}`, one.network.entry);
  for (const site of sites) {
    const other = site === one ? two : one;
    const selector = onlyPort === undefined ? 'from all' : `ipproto tcp sport ${onlyPort}`;
    for (const words of [
      `address add ${site.publicHost}/24 dev wide`,
      `address add ${site.serverHost} dev lo`,
      `address add ${site.clientHost} dev lo`,
      'link set wide up',
      `route add ${other.serverHost} via ${other.publicHost} table 100`,
      `rule add ${selector} lookup 100`,
    ])
      ip(words, site.network.entry);
  }
  return sites;
}
