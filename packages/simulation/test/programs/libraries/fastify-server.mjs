import Fastify from 'fastify';
import { answer } from './work.mjs';

const app = Fastify({ logger: true });
app.post('/', async (request) => answer(request.body));
await app.listen({ port: 80, host: '0.0.0.0' });
