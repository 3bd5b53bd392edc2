import { defineFeature, type Feature } from '../../feature.js';
import {
  askMachines,
  barName,
  changeEnrolment,
  confirmMachine,
  enrolMachine,
  liftBar,
  listServices,
  releaseName,
  rotateSecret,
} from './commands.js';
import {
  machineAllow,
  machineCheckRoots,
  machineEnrol,
  machineList,
  machineListServices,
  machineReplaceSecret,
  machineRevoke,
  machineRotateSecret,
  machineServices,
  machineStatus,
} from './endpoints.js';
import { machineRoutes } from './routes.js';
import { machineServer } from './server/machine-server.js';
import { enrolmentTable, listingTable, machineTable } from './table.js';

/** The identities of client agents: their enrolment, their names and their revocation. */
export const machines: Feature = defineFeature({
  tables: [machineTable, enrolmentTable, listingTable],
  commands: [
    enrolMachine,
    releaseName,
    askMachines,
    confirmMachine,
    barName,
    liftBar,
    changeEnrolment,
    rotateSecret,
    listServices,
  ],
  endpoints: [
    machineEnrol,
    machineStatus,
    machineList,
    machineRevoke,
    machineAllow,
    machineReplaceSecret,
    machineRotateSecret,
    machineCheckRoots,
    machineServices,
    machineListServices,
  ],
  routes: machineRoutes,
  server: machineServer,
});
