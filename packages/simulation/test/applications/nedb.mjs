import Datastore from '@seald-io/nedb';
import { serveItems } from './serve-items.mjs';

const db = new Datastore({ filename: 'data/items.db' });
await db.loadDatabaseAsync();
serveItems({ add: (item) => db.insertAsync(item), list: () => db.findAsync({}) });
