import type { SimulatedHost } from '@konsul/simulation';
import type { CliResult, FakeHost } from '../../src/cli/testing/fake-host.js';
import type { SimulatedFederation } from '../../src/testing/index.js';
import { hostAt } from '../support/agent-commands.js';

const operators = new WeakMap<SimulatedFederation, Promise<SimulatedHost>>();

/**
 * Runs a command line at an agent, beside the backup `dc1.tgz`. Virtual time stands still while the
 * command unpacks an archive, which takes real time.
 *
 * @param prepare - returns functions that replace those of the host.
 */
export async function withBackup(
  federation: SimulatedFederation,
  { at, bytes, line }: { readonly at: string; readonly bytes: Uint8Array; readonly line: string },
  prepare?: (host: FakeHost) => Partial<FakeHost> & { ask?: () => Promise<string> },
): Promise<CliResult> {
  const { world } = federation;
  const started =
    operators.get(federation) ??
    new Promise<SimulatedHost>((resolve) => void world.addNode('operator', resolve));
  operators.set(federation, started);
  const operator = await started;
  let release = (): void => undefined;
  const hold = (): void => {
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    void operator.offload(() => released);
  };
  const host = hostAt(federation.agent(at), world.clock.wallMs());
  const { http } = host;
  host.env = { KONSUL_HTTP_TOKEN: federation.token };
  host.files = { 'dc1.tgz': bytes };
  host.http = async (request) => {
    release();
    const answer = await http(request);
    if (request.method === 'GET' && request.url.pathname === '/v1/snapshot') hold();
    return answer;
  };
  const { stdout } = host;
  // The preview is printed before a question, whose answer may need the agents.
  host.stdout = (text) => {
    release();
    stdout(text);
  };
  Object.assign(host, { pause: federation.sleep }, prepare?.(host));
  hold();
  return await host.run(...line.split(' ')).finally(() => release());
}
