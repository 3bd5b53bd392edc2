import { allCommands } from '../../src/cli/testing/all-commands.js';
import { FakeHost } from '../../src/cli/testing/fake-host.js';

/** The commands that change something or keep running, and those that read no data of an agent. */
const OTHERS =
  / (create|update|delete|remove|remove-peer|write|put|set|set-config|set-agent-token|clone|import|restore|register|deregister|join|leave|force-leave|rotate|transfer-leader|recover|reconcile|federate|promote|switch|undo|start|abort|continue|pause|bootstrap|mirror|save|inspect|reload|event|lock|login|logout|agent|demo|gateway|proxy|envoy|keygen|keyring|monitor|debug|validate|version)$|^konsul (secure|sync|migrate|completion) /;

/** The arguments of the commands that need some. `NAME` stands for the test's service or key. */
const ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  'catalog nodes': ['-detailed'],
  'catalog services': ['', '-tags'],
  'config list': ['-kind=service-intentions'],
  'config read': ['-kind=service-intentions -name NAME'],
  explain: ['', 'NAME'],
  'global history': ['global/NAME'],
  'intention check': ['NAME NAME'],
  'intention get': ['NAME NAME'],
  'intention match': ['NAME'],
  'kv get': ['-keys', '-recurse', '-recurse -detailed', 'NAME'],
  members: ['-detailed'],
  'service get': ['NAME'],
  watch: ['-type=checks', '-type=service -service NAME'],
};

/** Runs every command that reads from an agent. @returns the outputs by command line. */
export async function outputsOfReadingCommands(
  http: FakeHost['http'],
  { name, token }: { readonly name: string; readonly token: string },
): Promise<ReadonlyMap<string, string>> {
  const outputs = new Map<string, string>();
  for (const { name: full } of await allCommands()) {
    if (OTHERS.test(full)) continue;
    const command = full.slice('konsul '.length);
    for (const rest of ARGUMENTS[command] ?? ['']) {
      const line = `${command} ${rest}`.trim();
      const host = Object.assign(new FakeHost(), { http, isOutputTerminal: true });
      host.env = { KONSUL_HTTP_TOKEN: token };
      const words = line.split(' ').map((word) => word.replace('NAME', () => name));
      const { stdout, stderr } = await host.run(...words);
      outputs.set(line, stdout + stderr);
    }
  }
  return outputs;
}
