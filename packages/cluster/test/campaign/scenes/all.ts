import { changeAddress, lateName, wrongAddress } from './addresses.js';
import {
  blueGreen,
  drain,
  replaceEach,
  restartMajority,
  scaleDown,
  scaleToZero,
} from './deployments.js';
import { copyDisk, hangDisk, restoreAll, restoreOne } from './disks.js';
import { followAdvice, leaveRecover, recoverTwice } from './recoveries.js';

/**
 * A scene begins with a working group under load, and leaves every node of `sim.names` running. A seed
 * chooses among its `spares`, the numbers of members without a vote.
 */
export const SCENES = {
  'blue-green': { play: blueGreen, spares: [0] },
  'scale-down': { play: scaleDown, spares: [2, 3] },
  'scale-to-zero': { play: scaleToZero, spares: [0, 1, 3, 3] },
  'replace-by-kill': { play: replaceEach('kill'), spares: [0, 0, 1] },
  'replace-by-close': { play: replaceEach('close'), spares: [0, 0, 1] },
  'restart-majority': { play: restartMajority, spares: [0] },
  drain: { play: drain, spares: [0, 1] },
  'copy-disk': { play: copyDisk, spares: [0, 0, 1] },
  'restore-one': { play: restoreOne, spares: [0, 1] },
  'restore-all': { play: restoreAll, spares: [0] },
  'hung-follower': { play: hangDisk('follower'), spares: [0, 1] },
  'hung-leader': { play: hangDisk('leader'), spares: [0, 1] },
  'follow-advice': { play: followAdvice, spares: [0, 1, 1] },
  'leave-recover': { play: leaveRecover, spares: [0] },
  'recover-twice': { play: recoverTwice, spares: [0] },
  'late-name': { play: lateName, spares: [0, 1] },
  'change-address': { play: changeAddress, spares: [0, 1] },
  'wrong-address': { play: wrongAddress, spares: [0, 1] },
};
