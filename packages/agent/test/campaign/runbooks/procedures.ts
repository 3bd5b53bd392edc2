// The procedures of `docs/guides/disasters.md`, with the commands that an operator types.
import type * as api from '@konsul/client/api';
import type { SimulatedHost } from '@konsul/simulation';
import {
  type FederationOptions,
  type SimulatedAgent,
  simulateFederation,
} from '../../../src/testing/index.js';
import type { RunOptions, RunResult } from '../run-script.js';
import { BrokenPromise } from '../story-run.js';
import type { Disaster } from './disaster.js';
import { PROMISES, Recovery } from './recovery.js';
import { Terminal } from './terminal.js';

const RUN_MS_MAX = 4 * 3_600_000;
/** How long an operator repeats `cluster reconcile`. */
const PATIENCE_MS = 120_000;
const SERF_ALIVE = 1;
const SURVIVOR_AS_PRIMARY = 'primary_datacenter = "dc2"';
const RESTORE = 'restore the backup of dc1';
const FEDERATE = 'datacenter federate';
const ADMIT = 'datacenter admit';

type Procedure = (recovery: Recovery, disaster: Disaster) => Promise<void>;

const PROCEDURES: Readonly<Record<Disaster['procedure'], Procedure>> = {
  async 'most-servers'(recovery, { datacenter, seed }) {
    // The runbook gives up the writes that the survivor has not received.
    await recovery.federation.sleep(1000);
    const lost = recovery.stop(recovery.serversOf(datacenter).filter((_, at) => at !== seed % 3));
    await untilOthersFailed(recovery, recovery.serverOf(datacenter));
    await recovery.step(datacenter, 'cluster recover -yes');
    await recovery.pause();
    await recovery.replace(lost);
    await untilAllVote(recovery, datacenter);
    await reconcile(recovery, datacenter);
    await recovery.expectLocalData(datacenter);
  },

  async 'all-servers'(recovery, { datacenter, clientCount, keepsAddresses }) {
    const client = clientCount > 0 ? recovery.federation.agent(datacenter) : undefined;
    if (client) await recovery.ask(client, 'PUT agent/service/register', { Name: 'web' });
    const lost = recovery.stop(recovery.serversOf(datacenter));
    if (datacenter === 'dc1') await promote(recovery);
    if (client) await untilOthersFailed(recovery, client);
    await recovery.pause();
    await recovery.replace(lost, { hcl: SURVIVOR_AS_PRIMARY });
    await refill(recovery);
    if (client === undefined) return;
    if (!keepsAddresses)
      await recovery.terminal.run(client, `join ${recovery.serverOf(datacenter).address}`);
    await recovery.until('running agents register their services again', async () =>
      (await recovery.ask(client, 'GET catalog/service/web'))?.text.includes(client.name),
    );
  },

  async 'primary-with-unchanged-files'(recovery, { promotes }) {
    const lost = recovery.stop(recovery.serversOf('dc1'));
    if (promotes) await promote(recovery);
    await recovery.pause();
    await recovery.replace(lost);
    await refill(recovery);
  },

  async 'lost-primary'(recovery) {
    recovery.stop(recovery.serversOf('dc1'));
    await promote(recovery);
    await removePrimary(recovery);
  },

  async 'returning-primary'(recovery) {
    const heal = recovery.cutOff('dc1');
    await recovery.changeGlobalData('dc1');
    const stopped = recovery.stop(recovery.serversOf('dc1'));
    heal();
    await promote(recovery);
    await recovery.pause();
    for (const { name } of stopped) recovery.federation.world.restart(name);
    await takeBackOldPrimary(recovery);
  },

  async 'two-primaries'(recovery) {
    const heal = recovery.cutOff('dc1');
    await promote(recovery);
    await recovery.changeGlobalData('dc1');
    await recovery.pause();
    heal();
    await takeBackOldPrimary(recovery);
  },

  async 'another-name'(recovery, { hasElections }) {
    const lost = recovery.stop(recovery.serversOf('dc1'));
    await promote(recovery);
    await recovery.pause();
    await recovery.replace(lost, { datacenter: 'dc4', hcl: SURVIVOR_AS_PRIMARY });
    await untilAllVote(recovery, 'dc4');
    await createAreas(recovery, 'dc4');
    await recovery.until(PROMISES.works, () =>
      recovery.ask(recovery.serverOf('dc2'), 'GET catalog/nodes?dc=dc4'),
    );
    if (hasElections) await removePrimary(recovery);
    await recovery.step('dc2', 'backup restore -recover -datacenter=dc4 -yes dc1.tgz');
    if (hasElections) await untilFailoverWorks(recovery, 'dc4');
    await recovery.step('dc2', 'datacenter federate -primary=dc4 -secondary=dc2 -yes');
    if (!hasElections) await removePrimary(recovery);
    await reconcile(recovery, 'dc4');
    await recovery.expectLocalData('dc4');
  },

  async 'cut-off'(recovery, { datacenter }) {
    const heal = recovery.cutOff(datacenter);
    await recovery.changeGlobalData('dc2');
    await recovery.pause();
    await recovery.pause();
    heal();
    await reconcile(recovery, datacenter);
  },
};

export async function playDisaster(
  disaster: Disaster,
  onLine?: RunOptions['onLine'],
): Promise<RunResult> {
  const { seed, topology, datacenters, serverCount, clientCount, hasElections } = disaster;
  const options: FederationOptions = {
    seed,
    topology,
    datacenters,
    serverCount,
    clientCount,
    config: () => `global_data { automatic_failover = ${hasElections} }`,
    onLog: ({ name }, line) => onLine?.(`${name} ${line}`),
  };
  const federation = await simulateFederation(options);
  const machine = await new Promise<SimulatedHost>((resolve) => {
    federation.world.addNode('operator', resolve, { address: '10.0.0.2' });
  });
  const terminal = new Terminal(machine, onLine);
  const recovery = new Recovery(federation, { disaster, options, terminal });
  const work = async (): Promise<void> => {
    if (hasElections) await untilFailoverWorks(recovery, 'dc1');
    await recovery.prepare();
    await PROCEDURES[disaster.procedure](recovery, disaster);
    await reconcile(recovery, 'dc2');
    recovery.count(`procedures: ${disaster.procedure}`);
  };
  return await recovery.play(disaster, work, RUN_MS_MAX);
}

async function untilFailoverWorks(recovery: Recovery, datacenter: string): Promise<void> {
  const statusOf = async (name: string) => {
    const answer = await recovery.ask(
      recovery.serverOf('dc2'),
      `GET operator/federation?dc=${name}`,
    );
    return answer?.json<api.FederationStatus>();
  };
  await recovery.until('all datacenters get a vote', async () => {
    const { State, Primary = '' } = (await statusOf(datacenter)) ?? {};
    if (State !== 'open' && State !== 'level') return false;
    return (await statusOf(Primary))?.Election?.FailureTolerance === 1;
  });
}

/** "The primary is lost". */
async function promote(recovery: Recovery): Promise<void> {
  if (!recovery.disaster.hasElections) return await recovery.step('dc2', 'datacenter promote -yes');
  await recovery.until('another primary is elected', () => recovery.changeGlobalData('dc2'));
}

async function removePrimary(recovery: Recovery): Promise<void> {
  const { topology, datacenters } = recovery.disaster;
  await recovery.step('dc2', 'datacenter remove -yes dc1');
  if (topology === 'wan') {
    for (const name of recovery.federation.namesIn('dc1'))
      await recovery.step('dc2', `force-leave -wan -prune ${name}.dc1`);
  } else {
    for (const datacenter of datacenters.slice(1))
      await recovery.step(datacenter, 'operator area delete -peer-datacenter=dc1');
  }
}

/** "All servers of a datacenter are lost", from the start of the new servers on. */
async function refill(recovery: Recovery): Promise<void> {
  const { procedure, datacenter, hasBackup } = recovery.disaster;
  await untilAllVote(recovery, datacenter);
  if (hasBackup) await recovery.step(datacenter, `backup restore -recover -yes ${datacenter}.tgz`);
  else await createAreas(recovery, datacenter);
  if (procedure === 'primary-with-unchanged-files') await leaveOwnFederation(recovery);
  else await untilReconciled(recovery, datacenter);
  await recovery.expectRecovered();
  if (hasBackup) await recovery.expectLocalData(datacenter);
}

/** An empty dc1 that names itself may have bootstrapped a federation. `reconcile` must name the fix. */
async function leaveOwnFederation(recovery: Recovery): Promise<void> {
  const { hasBackup, promotes, keepsAddresses } = recovery.disaster;
  // The members dial the old addresses, so a backup needs no further step there.
  const fixes = hasBackup ? (keepsAddresses ? [] : [RESTORE]) : [FEDERATE, ADMIT];
  for (;;) {
    const fix = await untilReconciled(recovery, 'dc1', fixes);
    if (fix === undefined) return;
    fixes.splice(fixes.indexOf(fix), 1);
    recovery.count(`advice of reconcile: ${fix}`);
    if (fix === RESTORE) await recovery.step('dc1', 'backup restore -recover -yes dc1.tgz');
    else if (fix === ADMIT) await admitNewPrimary(recovery);
    else {
      if (!promotes) await promote(recovery);
      const primary = (await recovery.statusOf('dc2'))?.Primary;
      await recovery.step('dc1', `datacenter federate -primary=${primary} -yes`);
    }
  }
}

async function admitNewPrimary(recovery: Recovery): Promise<void> {
  const answer = await recovery.ask(recovery.serverOf('dc1'), 'GET operator/clusters');
  const own = answer?.json<api.DatacenterCluster[]>().find(({ Local }) => Local);
  for (const member of recovery.disaster.datacenters.slice(1))
    await recovery.step(member, `datacenter admit -yes dc1 ${own?.ID}`);
}

/** "The old primary returns", and "Move the primary on purpose". */
async function takeBackOldPrimary(recovery: Recovery): Promise<void> {
  await untilReconciled(recovery, 'dc1');
  await recovery.step('dc1', 'datacenter set-aside -write-back -yes');
  await recovery.step('dc1', 'datacenter set-aside -forget -yes');
  await recovery.step('dc2', 'datacenter switch -yes dc1');
}

async function reconcile(recovery: Recovery, datacenter: string): Promise<void> {
  await untilReconciled(recovery, datacenter);
  await recovery.expectRecovered();
}

/** @returns the first of `fixes` that a failure of the command names; undefined after its success. */
async function untilReconciled(
  recovery: Recovery,
  datacenter: string,
  fixes: readonly string[] = [],
): Promise<string | undefined> {
  await recovery.pause();
  const server = recovery.serverOf(datacenter);
  for (const endMs = recovery.nowMs + PATIENCE_MS; ; await recovery.federation.sleep(5000)) {
    const { code, output } = await recovery.terminal.run(server, 'cluster reconcile -yes');
    if (code === 0) return undefined;
    const fix = fixes.find((words) => output.includes(words));
    if (fix !== undefined) return fix;
    if (recovery.nowMs > endMs) throw new BrokenPromise(PROMISES.works, output);
  }
}

/** Links a datacenter that has no areas, since they were part of its data. */
async function createAreas(recovery: Recovery, datacenter: string): Promise<void> {
  const { topology, datacenters } = recovery.disaster;
  if (topology === 'wan') return;
  await recovery.pause();
  const create = (at: string, peer: string) =>
    recovery.until(PROMISES.works, () =>
      recovery.ask(recovery.serverOf(at), 'POST operator/area', {
        PeerDatacenter: peer,
        RetryJoin: recovery.serversOf(peer).map(({ address }) => address),
        RelayTo: topology === 'hub' && at === 'dc1' ? ['*'] : [],
      }),
    );
  const peers = topology === 'hub' && datacenter !== 'dc1' ? ['dc1'] : datacenters;
  for (const peer of peers.filter((name) => name !== recovery.disaster.datacenter)) {
    await create(datacenter, peer);
    if (!datacenters.includes(datacenter)) await create(peer, datacenter);
  }
}

async function untilOthersFailed(recovery: Recovery, agent: SimulatedAgent): Promise<void> {
  await recovery.until('lost servers are listed as failed', async () => {
    const members = (await recovery.ask(agent, 'GET agent/members'))?.json<api.AgentMember[]>();
    return members?.filter(({ Status }) => Status === SERF_ALIVE).length === 1;
  });
}

async function untilAllVote(recovery: Recovery, datacenter: string): Promise<void> {
  await recovery.until('new servers become voters', async () => {
    const line = 'GET operator/raft/configuration';
    const answer = await recovery.ask(recovery.serverOf(datacenter), line);
    const voters = answer?.json<api.RaftConfiguration>().Servers.filter(({ Voter }) => Voter);
    return voters?.length === recovery.disaster.serverCount;
  });
}
