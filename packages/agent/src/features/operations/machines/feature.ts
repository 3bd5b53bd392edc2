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
} from './commands.js';
import {
  machineAllow,
  machineEnrol,
  machineList,
  machineListServices,
  machineReplaceSecret,
  machineRevoke,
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
    listServices,
  ],
  endpoints: [
    machineEnrol,
    machineStatus,
    machineList,
    machineRevoke,
    machineAllow,
    machineReplaceSecret,
    machineServices,
    machineListServices,
  ],
  routes: machineRoutes,
  server: machineServer,
});
