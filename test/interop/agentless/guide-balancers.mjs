// Both of the guide's configurations of HAProxy, in a network namespace that stands for the
// balancer's machine. Only the paths of their files and their ports differ from the guide.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { endProgram, eventually, startCommand } from '../../support/processes/agent-process.mjs';
import { emptyNetwork, ip } from '../../support/processes/separate-network.mjs';
import { readGuide } from '../peers/guide.mjs';
import { BALANCER, PORTS } from './balanced-servers.mjs';

const GATEWAY = '10.8.0.2';
const { guideFile } = readGuide('services-without-an-agent.md');

export class GuideBalancers {
  #directory;
  #processes = [];

  /** @param directory - has the files `konsul.pem` and `konsul-ca.pem` of the guide. */
  constructor(directory) {
    this.#directory = directory;
  }

  async start(haproxy) {
    const { id, entry } = await emptyNetwork();
    ip(`link add balancer type veth peer name eth0 netns ${id}`);
    ip(`address add ${GATEWAY}/24 dev balancer`);
    ip('link set balancer up');
    ip(`address add ${BALANCER}/24 dev eth0`, entry);
    ip('link set eth0 up', entry);
    ip(`route add 10.0.0.0/8 via ${GATEWAY}`, entry);
    this.#processes = Object.entries(PORTS).map(([mode, port]) => {
      const name = `haproxy-${mode.toLowerCase()}.cfg`;
      const path = join(this.#directory, name);
      const values = { '/etc/haproxy': this.#directory, 'bind :8501': `bind :${port}` };
      writeFileSync(path, guideFile(name, values));
      const logPath = `${path}.log`;
      return { logPath, child: startCommand([...entry, haproxy, '-db', '-f', path], logPath) };
    });
  }

  /** Waits until both have found a server of the guide, such as `s1`, to be `UP` or `DOWN`. */
  until(server, state) {
    const changes = new RegExp(`(?<=Server konsul/${server} is )(UP|DOWN)`, 'g');
    return eventually(`HAProxy has ${server} as ${state}`, () => {
      for (const { logPath } of this.#processes) {
        // HAProxy begins with all servers up, and logs only changes.
        assert.equal(readFileSync(logPath, 'utf8').match(changes)?.at(-1) ?? 'UP', state);
      }
    });
  }

  async stop() {
    await Promise.all(this.#processes.map(({ child }) => endProgram(child, 'SIGKILL')));
  }
}
