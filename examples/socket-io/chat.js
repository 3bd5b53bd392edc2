import { createServer } from 'node:http';
import { startCluster } from '@konsul/cluster'; // cluster
import { clusterAdapter } from '@konsul/cluster/socket.io'; // cluster
import { Server } from 'socket.io';

const { CLUSTER_NAME: name = 'chat', CLUSTER_PORT: port, CLUSTER_SECRET, PEERS } = process.env; // cluster
const { HOST = '127.0.0.1', PORT } = process.env;

const cluster = await startCluster({ name, port, peers: PEERS, secret: CLUSTER_SECRET }); // cluster
const server = createServer();
const io = new Server(server, { adapter: clusterAdapter(cluster) }); // cluster

io.on('connection', (socket) => {
  const { user, room } = socket.handshake.auth;
  socket.data.user = user;
  socket.join(`room ${room}`);
  const others = socket.to(`room ${room}`);
  /** Answers a client's question; with null if a server or a client has stayed silent. */
  const answer = (event, find) =>
    socket.on(event, async (reply) => {
      if (typeof reply === 'function') reply(await find().catch(() => null));
    });

  socket.on('say', (message) => others.emit('said', user, message));
  socket.on('shout', (message) => io.emit('said', user, message));
  answer('who', async () => (await others.fetchSockets()).map(({ data }) => data.user));
  answer('poll', () => others.timeout(5000).emitWithAck('vote'));
});
server.listen(Number(PORT), HOST, () => console.log(`listening at port ${PORT}`));

process.once('SIGTERM', () => io.close().then(() => cluster.close())); // cluster
