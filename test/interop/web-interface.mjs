// Tests the web interface of real agents in Chromium. Run it after `npm run build`:
//   node test/interop/web-interface.mjs [--only TOUR] [--pictures FOLDER]
// Ends with 1 when a check fails, and prints SKIPPED when there is no Chromium.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { chromium } from 'playwright-core';
import { createClosedFederation } from './web-interface/closed-federation.mjs';
import * as closed from './web-interface/closed-steps.mjs';
import { createCluster, ROOT } from './web-interface/cluster.mjs';
import * as daily from './web-interface/daily-steps.mjs';
import * as forms from './web-interface/form-steps.mjs';
import * as instances from './web-interface/instance-steps.mjs';
import * as keys from './web-interface/key-steps.mjs';
import * as lost from './web-interface/lost-server-steps.mjs';
import * as outage from './web-interface/outage-steps.mjs';
import * as pages from './web-interface/page-steps.mjs';
import { steerRollouts } from './web-interface/rollout-steps.mjs';
import * as services from './web-interface/service-steps.mjs';
import { createShowcase, showHealthyFederation } from './web-interface/showcase.mjs';
import { Visitor } from './web-interface/visitor.mjs';

const CHROMIUM = process.env['CHROMIUM'] ?? '/usr/bin/chromium';

const closedSteps = [
  closed.makePolicy,
  closed.makeRole,
  forms.savePolicyTogether,
  forms.editDeletedRole,
  forms.editTokenAgainstOther,
  forms.mergeTokenEdits,
  forms.loseLogin,
  forms.keepDraftAtLogin,
  forms.checkHttpRules,
  closed.makeToken,
  closed.writeIntentions,
  closed.createKey,
  closed.rollOutKey,
  closed.useMenuOnPhone,
  closed.followConsulLink,
];

const keySteps = [
  keys.keepUnsavedEdit,
  keys.loseAnswer,
  keys.enterAtOnce,
  keys.deleteBinaryAndFolder,
  keys.undoGlobalChanges,
  keys.undoOlderChange,
  keys.meetReadOnlyKeys,
];

const serviceSteps = [
  services.findWrongPort,
  services.findStoppedProxy,
  services.readService,
  services.switchMaintenance,
  services.surveyFederation,
  services.readAsDeveloper,
  services.readWithoutNodes,
];

const instanceSteps = [
  instances.registerFleet,
  instances.findFailingCanary,
  instances.tellRowsApart,
  instances.searchLists,
  instances.showOddInstance,
  instances.readFailoverOnce,
  instances.followSidecar,
];

const outageSteps = [
  outage.findCause,
  outage.noticeCertificate,
  daily.editAgainstOther,
  daily.searchByKeyboard,
  daily.endSession,
  daily.allowConnection,
  daily.useNarrowToken,
  daily.visitOtherDatacenter,
  steerRollouts,
  outage.loseDatacenter,
  pages.checkLooks,
  outage.showMarkup,
  pages.hideTab,
  pages.showManyInstances,
  outage.loseNode,
  outage.loseMajority,
  outage.loseOwnAgent,
];

/** Each tour has its own agents. A step continues with the state that the steps before it left. */
const tours = {
  closed: {
    create: (directory) =>
      createClosedFederation(directory, { frankfurt: 1, oregon: 1, singapore: 1 }),
    steps: closedSteps,
  },
  keys: {
    create: (directory) => createClosedFederation(directory, { frankfurt: 1, oregon: 1 }),
    steps: keySteps,
  },
  services: { create: services.createWithClient, steps: serviceSteps },
  instances: { create: instances.createWithFailover, steps: instanceSteps },
  outages: { create: createCluster, steps: outageSteps },
  servers: { create: lost.createShrinkable, steps: [lost.loseServer, lost.loseLeader] },
  showcase: { create: createShowcase, steps: [showHealthyFederation] },
};

async function main() {
  const { values } = parseArgs({
    options: { only: { type: 'string' }, pictures: { type: 'string' } },
  });
  // The showcase has many agents, and serves only its picture.
  const names = Object.keys(tours).filter((name) => name !== 'showcase' || values.pictures);
  for (const name of values.only === undefined ? names : [values.only]) {
    assert(Object.hasOwn(tours, name), `--only takes one of ${Object.keys(tours).join(', ')}`);
    await takeTour(tours[name], values.pictures);
  }
}

async function takeTour({ create, steps }, pictureFolder) {
  const directory = await mkdtemp(join(tmpdir(), 'konsul-web-interface-'));
  const cluster = await create(directory);
  const browser = await chromium.launch({
    executablePath: CHROMIUM,
    args: ['--disable-background-networking', '--disable-component-update', '--disable-sync'],
  });
  let visitor;
  try {
    await cluster.start();
    visitor = await Visitor.open(browser, cluster.servers[0], pictureFolder);
    await visitor.sees('Access control is on, and you have no token.');
    await visitor.logIn(ROOT);
    for (const step of steps) {
      await step(visitor, cluster);
      console.log(`ok: ${step.name}`);
    }
    assert.deepEqual(visitor.complaints, []);
  } catch (error) {
    console.error(`The page showed:\n${await visitor?.page.locator('main').ariaSnapshot()}`);
    throw error;
  } finally {
    await browser.close();
    await cluster.stop();
    await rm(directory, { recursive: true, force: true });
  }
}

if (existsSync(CHROMIUM)) await main();
else console.log('SKIPPED: there is no Chromium');
