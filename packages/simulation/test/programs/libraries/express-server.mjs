import express from 'express';
import { answer } from './work.mjs';

const app = express().use(express.text());
app.post('/', (request, response) => response.json(answer(request.body))).listen(80);
