import { sleep } from '@konsul/runtime/internal';
import type { SimulatedHost } from '@konsul/simulation';
import type { CliResult, FakeHost } from '../../../src/cli/testing/fake-host.js';
import { AgentError } from '../../../src/errors.js';
import type { SimulatedAgent } from '../../../src/testing/index.js';
import { hostAt } from '../../support/agent-commands.js';
import type { RunOptions } from '../run-script.js';

/** An operator's machine, which runs the commands of `konsul` on virtual time. */
export class Terminal {
  readonly files: FakeHost['files'] = {};
  readonly machine: SimulatedHost;
  readonly #onLine: RunOptions['onLine'];

  constructor(machine: SimulatedHost, onLine: RunOptions['onLine']) {
    this.machine = machine;
    this.#onLine = onLine;
  }

  async run(
    agent: Pick<SimulatedAgent, 'name' | 'request'>,
    line: string,
  ): Promise<{ readonly code: number; readonly output: string }> {
    const { code, stdout, stderr } = await this.#execute(agent, line);
    const output = `${agent.name}$ konsul ${line}\n${stdout}${stderr}exit code ${code}`;
    this.#onLine?.(output);
    return { code, output };
  }

  /**
   * Before its first request, a command loads its code and unpacks its file. That takes real time,
   * so the world waits for it, or a seed would not repeat.
   */
  #execute(agent: Pick<SimulatedAgent, 'request'>, line: string): Promise<CliResult> {
    const { clock } = this.machine;
    return new Promise((resolve, reject) => {
      const start = (onLoaded: () => void): void => {
        const request: SimulatedAgent['request'] = async (...call) => {
          onLoaded();
          await loaded;
          return await agent.request(...call).catch((error: Error) => {
            throw new AgentError('UNREACHABLE', error.message);
          });
        };
        const host = Object.assign(hostAt({ request }, clock.wallMs()), {
          files: this.files,
          nowMs: () => clock.nowMs(),
          pause: (durationMs: number) => sleep(clock, durationMs),
        });
        const running = host.run(...line.split(' '));
        running.finally(onLoaded).then(resolve, reject);
      };
      const loaded = this.machine.offload(() => new Promise<void>(start));
    });
  }
}
