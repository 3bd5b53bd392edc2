import { gunzipSync } from 'node:zlib';
import { TarReader } from '../../src/features/operations/snapshots/tar.js';
import { stateSchema } from '../../src/features/state-machine.js';
import { SnapshotReader } from '../../src/store/snapshot-reader.js';
import type { State } from '../../src/store/state.js';

/** The state in a backup. It is read synchronously, so that a simulation cannot move on meanwhile. */
export function stateOfBackup(archive: Uint8Array): State {
  const reader = new SnapshotReader(stateSchema);
  const tar = new TarReader((name) => (bytes) => name === 'state.bin' && reader.push(bytes));
  tar.push(gunzipSync(archive));
  tar.finish();
  const state = reader.finish();
  if ('message' in state) throw new Error(state.message);
  return state;
}
