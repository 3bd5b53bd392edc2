import { syncBuiltinESMExports } from 'node:module';
import { guardRealDisk } from '../files/lasting-patches.js';
import { patchFiles } from '../files/patch-files.js';
import type { SimulatedDns } from '../simulated-dns.js';
import type { Boot, ResolvingHost } from '../simulated-node.js';
import { refuseOption } from '../simulation-error.js';
import type { WorldNodes } from '../world-nodes.js';
import { boundHost } from './bound-host.js';
import { patchCertificates } from './certificates.js';
import { patchDefaults } from './defaults.js';
import { patchFakeTimers } from './fake-timers.js';
import { patchFetch } from './fetch.js';
import { patchHttp } from './http.js';
import { patchMachineLoad } from './machine-load.js';
import { patchMeasuredTime } from './measured-time.js';
import { patchNames } from './names.js';
import { NodeProcess, type ProcessWorld } from './node-process.js';
import { Patches } from './patches.js';
import { patchRandomness } from './randomness.js';
import { nextTurn, RealTurns } from './real-turns.js';
import { patchRefusals } from './refusals.js';
import { watchResources } from './resources.js';
import { saveSharedSettings } from './shared-settings.js';
import { patchStackTraces } from './stack-traces.js';
import { patchStandardOutput } from './standard-output.js';
import { patchTcp } from './tcp.js';
import { patchThreadPool } from './thread-pool.js';
import { patchTime } from './time.js';
import { patchTimeline } from './timeline.js';
import { patchTimers } from './timers.js';
import { patchTlsSessions } from './tls-sessions.js';
import { patchUdp } from './udp.js';
import { patchUncaught } from './uncaught.js';

const PARTS = [
  patchFakeTimers,
  patchFetch,
  patchTimers,
  patchTime,
  patchMeasuredTime,
  patchTimeline,
  patchMachineLoad,
  patchStackTraces,
  patchRandomness,
  patchNames,
  patchTcp,
  patchUdp,
  patchHttp,
  patchCertificates,
  patchTlsSessions,
  patchDefaults,
  patchThreadPool,
  patchUncaught,
  patchFiles,
  patchRefusals,
  patchStandardOutput,
];

/** All open worlds share one set of patches. */
let openCount = 0;
let uninstall: (() => void) | undefined;
/** Open worlds share Node's settings, so these are put back when the last one closes. */
let restoreSettings: (() => void) | undefined;

/**
 * Makes Node's own functions follow the nodes of one world until `close`. It cannot end with a run: between
 * two runs, a test can resume a node's code, which would then reach the real network.
 */
export class Interception implements ProcessWorld {
  readonly turns: RealTurns = new RealTurns();
  readonly #nodes: WorldNodes;
  readonly #dns: SimulatedDns;
  /** Each node's processes, the latest one last. */
  readonly #processes = new Map<string, NodeProcess[]>();
  readonly #endGuard: () => void;
  #isClosed = false;

  constructor(nodes: WorldNodes, dns: SimulatedDns) {
    this.#nodes = nodes;
    this.#dns = dns;
    this.#endGuard = guardRealDisk(this);
    if (openCount === 0) uninstall = install();
    openCount += 1;
    restoreSettings ??= saveSharedSettings();
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** Returns a `boot` that runs in a new process at each start. */
  wrap(boot: Boot<ResolvingHost>): Boot<ResolvingHost> {
    const processes: NodeProcess[] = [];
    return (host) => {
      if (this.#isClosed) refuseOption('the world is closed');
      const node: NodeProcess = new NodeProcess({
        host,
        isAlive: () => processes.at(-1) === node && this.#nodes.get(host.name).isRunning,
        world: this,
      });
      processes.push(node);
      this.#processes.set(host.name, processes);
      // A boot such as `() => app.listen(80)` returns something other than a promise.
      return Promise.resolve(node.run(() => boot(boundHost(node))));
    };
  }

  runIn<Value>(name: string, work: () => Value): Value {
    return (this.#processes.get(name)?.at(-1) ?? refuseOption('the world is closed')).run(work);
  }

  async close(): Promise<void> {
    if (this.#isClosed) return;
    this.#isClosed = true;
    for (const node of [...this.#processes.values()].flat()) {
      // A session of HTTP/2 ends before its socket.
      for (const cleanup of [...node.cleanups].reverse()) node.run(cleanup);
    }
    this.#processes.clear();
    // Native code reports cancelled writes in the next turn, and the nodes' callbacks must not reach the real machine.
    await nextTurn();
    openCount -= 1;
    this.#endGuard();
    if (openCount === 0) uninstall?.();
  }

  /** A name of the world's DNS, or else of a node. URLs give their hosts in lower case. */
  resolve(host: string, asker: string): readonly string[] | undefined {
    const listed = this.#dns.resolve(host, asker);
    if (listed !== undefined) return listed;
    for (const [address, name] of this.#nodes.nameOfAddress) {
      if (address === host || name.toLowerCase() === host.toLowerCase()) return [address];
    }
    return undefined;
  }

  nameOf(address: string): string | undefined {
    return this.#nodes.nameOfAddress.get(address);
  }
}

function install(): () => void {
  const patches = new Patches();
  for (const patch of PARTS) patch(patches);
  syncBuiltinESMExports();
  const hook = watchResources();
  return () => {
    hook.disable();
    patches.restore();
    restoreSettings?.();
    restoreSettings = undefined;
    syncBuiltinESMExports();
  };
}
