import { MENDED, NEW_FIELD } from '../programs.js';
import { changeAddress, lateName, wrongAddress } from './addresses.js';
import {
  changeProgram,
  damageCopy,
  failSnapshots,
  migration,
  newForm,
  newFormAndApply,
  randomApply,
  sameOutcomes,
  timedSnapshot,
} from './changes.js';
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

const storages = ['memory', 'disk'];

/**
 * A scene begins with a working group under load, and leaves every node of `sim.names` running. A seed
 * chooses among its `spares`, the numbers of members without a vote, and among its `storages`.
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
  'new-field': { play: changeProgram(NEW_FIELD), spares: [0, 0, 1], storages },
  'mended-apply': { play: changeProgram(MENDED), spares: [0, 0, 1], storages },
  'random-apply': { play: randomApply, spares: [0, 0, 1], storages },
  'same-outcomes': { play: sameOutcomes, spares: [0, 0, 1], storages: ['disk'] },
  migration: { play: migration, spares: [0, 0, 1], storages: ['disk'] },
  'damaged-follower': { play: damageCopy('follower'), spares: [0, 1], storages },
  'damaged-leader': { play: damageCopy('leader'), spares: [0, 1], storages },
  'failed-snapshots': { play: failSnapshots, spares: [0] },
  'new-form': { play: newForm, spares: [0, 0, 1], storages: ['memory', 'memory', 'disk'] },
  'new-form-and-apply': { play: newFormAndApply, spares: [0, 0, 1], storages },
  'timed-snapshot': { play: timedSnapshot, spares: [0, 0, 1] },
};
