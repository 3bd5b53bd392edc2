import { JSONFilePreset } from 'lowdb/node';
import { serveItems } from './serve-items.mjs';

const db = await JSONFilePreset('db.json', { items: [] });
serveItems({
  add: (item) => db.update(({ items }) => items.push(item)),
  list: () => db.data.items,
});
