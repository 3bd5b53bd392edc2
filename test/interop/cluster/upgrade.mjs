// Rolling deployments under load to this checkout and back, from the last release or the commit in `FROM`.

import { join } from 'node:path';
import { builtRelease, LAST_RELEASE } from '../../support/processes/build-release.mjs';
import { isInOwnNetwork } from '../../support/processes/separate-network.mjs';
import { step } from '../peers/peer-test.mjs';
import { Deployment, SLOTS } from './deployment.mjs';
import { ledgerTest } from './ledgers.mjs';

const revision = process.env.FROM ?? LAST_RELEASE;
// The build needs the registry, so it comes before the test's own network.
const release = await builtRelease(revision, console.log);
const releasedProgram = join(release, 'test/interop/cluster/member-program.mjs');

async function test(parts) {
  const deployment = new Deployment(parts, 4);
  const [older, newer] = [releasedProgram, deployment.program];
  const rollTo = async (program, between = () => undefined) => {
    deployment.program = program;
    for (const slot of SLOTS) {
      await deployment.close(slot);
      await between(slot);
      await deployment.start(slot);
      await parts.ledgers.working(deployment.pids);
    }
  };
  const replaceMachine = (slot) => {
    deployment.loseDisk(slot);
    return deployment.move(slot);
  };

  deployment.program = older;
  await step(`three members of ${revision} start`, () => deployment.startAll());
  await step('an upgrade on the same disks', () => rollTo(newer));
  await step('a rollback on the same disks', () => rollTo(older));
  await step('an upgrade on new machines', () => rollTo(newer, replaceMachine));
  await step('a rollback on the disks that this checkout has made', () => rollTo(older));
  await step(`beside ${revision}, a wrong address is reported`, async () => {
    await deployment.close(0);
    deployment.program = newer;
    deployment.machines[0].advertise = '10.92.0.250';
    deployment.spawn(0);
    await parts.ledgers.said(deployment.pids[0], 'waiting', /none reaches .* Set advertise/);
    await deployment.kill(0);
    deployment.machines[0].advertise = undefined;
    await deployment.start(0);
  });
  await step('nothing is lost or doubled, and all end', () =>
    deployment.finish(/^call: .*10\.92\.0\.250/),
  );
}

if (isInOwnNetwork()) await ledgerTest('upgrade', test);
