import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import { startTestAgent } from '@konsul/agent/testing';
import { registerServiceResolver } from '@konsul/discovery/grpc';

// An agent, and an instance of the service "greeter" on this machine.
const konsul = await startTestAgent();
const encode = (text: string): Buffer => Buffer.from(text);
const greet: grpc.handleUnaryCall<string, string> = (call, done) =>
  done(null, `hi ${call.request}`);
const server = new grpc.Server();
server.register('/Greeter/Greet', greet, encode, String, 'unary');
const listen = promisify(server.bindAsync.bind(server));
const Port = await listen('127.0.0.1:0', grpc.ServerCredentials.createInsecure());
await konsul.client.call('PUT /v1/agent/service/register', { body: { Name: 'greeter', Port } });

// A generated client takes the same target.
const stop = registerServiceResolver(grpc, { agent: konsul.address });
const target = 'konsul:greeter.service.global.consul';
const client = new grpc.Client(target, grpc.credentials.createInsecure(), {
  'grpc.enable_http_proxy': 0,
});
const answer = await new Promise((resolve, reject) => {
  client.makeUnaryRequest('/Greeter/Greet', encode, String, 'Ada', (error, text) =>
    error ? reject(error) : resolve(text),
  );
});
console.log(answer);
if (answer !== 'hi Ada') throw new Error('the instance must answer');

client.close();
await stop();
server.forceShutdown();
await konsul.stop();
