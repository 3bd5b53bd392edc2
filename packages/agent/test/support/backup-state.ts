import { gunzipSync } from 'node:zlib';
import { readTar } from '../../src/features/operations/snapshots/tar.js';
import { stateSchema } from '../../src/features/state-machine.js';
import { SnapshotReader } from '../../src/store/snapshot-reader.js';
import type { State } from '../../src/store/state.js';

/** The state in a backup. It is read synchronously, so that a simulation cannot move on meanwhile. */
export function stateOfBackup(archive: Uint8Array): State {
  const reader = new SnapshotReader(stateSchema);
  for (const { name, bytes } of readTar(gunzipSync(archive))) {
    if (name === 'state.bin') reader.push(bytes);
  }
  const state = reader.finish();
  if ('message' in state) throw new Error(state.message);
  return state;
}
