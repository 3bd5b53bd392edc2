import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

/** Serves `POST /items` and `GET /items` as json-server does. `add` returns when the item counts as saved. */
export function serveItems({ add, list }) {
  createServer(async (request, response) => {
    if (request.method === 'GET') return response.end(JSON.stringify(await list()));
    const item = await json(request).catch(() => undefined);
    if (item === undefined) return response.destroy();
    await add(item);
    return response.writeHead(201).end();
  }).listen(3000);
}
