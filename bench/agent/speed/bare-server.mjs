// A bare `node:http` server that sends recorded responses by their URL.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';

const { file, port } = JSON.parse(process.argv[2] ?? '');
const responses = new Map(JSON.parse(readFileSync(file, 'utf8')));

createServer({ keepAliveTimeout: 120_000 }, (request, response) => {
  const { head, body } = responses.get(request.url);
  response.writeHead(200, head);
  response.end(body, 'latin1');
}).listen(port, '127.0.0.1', () => console.log(JSON.stringify({ ev: 'up', pid: process.pid })));

// Exit when the bench sends its stop command, or when the bench ends and stdin closes.
process.stdin.on('data', () => process.exit()).on('end', () => process.exit());
