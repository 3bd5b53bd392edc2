import { JSONFileSyncPreset } from 'lowdb/node';

export const db = JSONFileSyncPreset('db.json', { notes: [] });
