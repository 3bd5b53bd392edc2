import { promisify } from 'node:util';
import grpc from '@grpc/grpc-js';
import { answer, repeat } from './work.mjs';

const serialize = (value) => Buffer.from(JSON.stringify(value));
const service = {
  ask: {
    path: '/test.Test/Ask',
    requestSerialize: serialize,
    requestDeserialize: JSON.parse,
    responseSerialize: serialize,
    responseDeserialize: JSON.parse,
  },
};

if (process.argv[2] === 'server') {
  const server = new grpc.Server();
  server.addService(service, { ask: (call, done) => done(null, answer(call.request)) });
  await promisify(server.bindAsync).call(
    server,
    '0.0.0.0:80',
    grpc.ServerCredentials.createInsecure(),
  );
} else {
  const Client = grpc.makeGenericClientConstructor(service);
  const client = new Client('server:80', grpc.credentials.createInsecure());
  await repeat(promisify(client.ask).bind(client));
}
