import { once } from 'node:events';
import { WebSocket, WebSocketServer } from 'ws';
import { answer, repeat } from './work.mjs';

if (process.argv[2] === 'server') {
  new WebSocketServer({ port: 80, perMessageDeflate: true }).on('connection', (socket) => {
    socket.on('error', console.error);
    socket.on('message', (text) => socket.send(JSON.stringify(answer(String(text)))));
  });
} else {
  let socket;
  await repeat(async (text) => {
    if (socket?.readyState !== WebSocket.OPEN) {
      socket = new WebSocket('ws://server').on('error', console.error);
      await once(socket, 'open');
    }
    socket.send(text);
    const [bytes] = await once(socket, 'message');
    return JSON.parse(bytes);
  });
}
