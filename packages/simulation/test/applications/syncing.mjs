import { open, readFile, rename, writeFile } from 'node:fs/promises';
import { serveItems } from './serve-items.mjs';

const { items } = JSON.parse(await readFile('db.json', 'utf8'));
let lastWrite = Promise.resolve();

async function write() {
  await writeFile('db.tmp', JSON.stringify({ items }), { flush: true });
  await rename('db.tmp', 'db.json');
  const directory = await open('.');
  await directory.sync();
  await directory.close();
}

serveItems({
  add(item) {
    items.push(item);
    lastWrite = lastWrite.then(write);
    return lastWrite;
  },
  list: () => items,
});
