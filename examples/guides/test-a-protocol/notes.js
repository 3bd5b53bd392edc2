import express from 'express';
import { db } from './db.js';

const app = express();
app.post('/notes', express.text(), (request, response) => {
  db.update(({ notes }) => notes.push(request.body));
  console.log(`saved "${request.body}"`);
  response.sendStatus(201);
});
app.get('/notes', (_request, response) => response.json(db.data.notes));
app.listen(8080);
