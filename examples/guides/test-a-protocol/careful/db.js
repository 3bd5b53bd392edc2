import { closeSync, fsyncSync, openSync, renameSync, writeFileSync } from 'node:fs';
import { JSONFileSyncPreset } from 'lowdb/node';

export const db = JSONFileSyncPreset('db.json', { notes: [] });

db.adapter.write = (data) => {
  writeFileSync('db.tmp', JSON.stringify(data), { flush: true });
  renameSync('db.tmp', 'db.json');
  const directory = openSync('.');
  fsyncSync(directory);
  closeSync(directory);
};
